"""The `share domain` commands."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import ask_secret, print_line, print_stderr, read_password_file
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_configured_state, read_state
from nasclustergui.subsystems.share.domain import columns, plans
from nasclustergui.subsystems.share.domain.read import read_domain_facts, search_accounts
from nasclustergui.subsystems.share.domain.status import read_domain_status
from nasclustergui.subsystems.share.domain.validation import parse_realm
from nasclustergui.subsystems.share.model.domain import DEFAULT_USER, DomainFacts, DomainJoinSpec, DomainLogin
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.tables.columns import build_text_rows


def join(session: Session, options: Namespace) -> Exit:
    realm = parse_realm(options.domain)
    state = read_state(session)
    facts = _read_facts(session, state, realm)
    plans.require_joinable(state, facts, reuses_account=options.reuse_account)  # Before the password is asked for
    spec = DomainJoinSpec(
        login=read_login(options),
        organizational_unit=options.ou,
        id_range=options.id_range,
        updates_dns=not options.no_dns_update,
        reuses_account=options.reuse_account,
    )
    return run_plan_command(session, plans.plan_join_domain(state, facts, spec, session.profile.name), options)


def leave(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    facts = _read_facts(session, state, plans.require_clustered_members(state)[0].domain)
    login = None if options.keep_account else read_login(options)
    return run_plan_command(session, plans.plan_leave_domain(state, facts, login, session.profile.name), options)


def update_dns(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plans.plan_update_dns(read_state(session), session.profile.name), options)


def show_status(session: Session, options: Namespace) -> Exit:
    read = partial(read_domain_status, session.nodes, read_configured_state(session))
    status = run_query(session, _("Checking the nodes…"), read)
    summary = columns.status_summary(status)
    problems = columns.problem_lines(status)
    if status.nodes and not options.json:
        print_line(summary)
    print_result(options, to_json_data(status), build_text_rows(columns.status_columns(), status.nodes), summary)
    if not options.json:
        for line in problems:
            print_stderr(line)
    return Exit.FAILED if problems else Exit.OK


def search(session: Session, options: Namespace) -> Exit:
    read = partial(search_accounts, session.nodes, read_configured_state(session), options.text)
    accounts = run_query(session, _("Searching…"), read)
    rows = build_text_rows(columns.account_columns(), accounts)
    return print_result(options, to_json_data(accounts), rows, _("No user or group was found."))


def _read_facts(session: Session, state: ShareState, realm: str) -> DomainFacts:
    return run_query(session, _("Checking the nodes…"), partial(read_domain_facts, session.nodes, state, realm))


def read_login(options: Namespace) -> DomainLogin:
    user = options.domain_user or DEFAULT_USER
    if options.password_file:
        return DomainLogin(user, read_password_file(options.password_file))
    if options.dry_run:
        return DomainLogin(user, Secret("unused-in-a-dry-run"))
    answer = ask_secret(LoginPrompt(PromptKind.PASSWORD, _("Domain password of {user}").format(user=user), user))
    if answer is None:
        hint = _("Use --password-file with a file that only you can read, or - for standard input.")
        raise InvalidInput(_("Enter the password."), field="password-file", hint=hint)
    return DomainLogin(user, answer.secret)
