"""The `share import` commands."""

from argparse import Namespace
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import ask_secret, print_json, print_line, print_stderr, read_password_file
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.core.secret import Secret
from nasclustergui.local.files import read_credential_file
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.cli.state import read_configured_state
from nasclustergui.subsystems.share.file_import import columns, plans
from nasclustergui.subsystems.share.file_import.model import (
    SYSTEM_FOLDERS,
    FileImport,
    ImportCredential,
    ImportCredentials,
    ImportFacts,
    ImportPermissions,
    ImportRunKind,
    ImportSource,
    ImportSourceKind,
    ImportSpec,
)
from nasclustergui.subsystems.share.file_import.probe import probe_source
from nasclustergui.subsystems.share.file_import.read import read_import_facts, read_report, read_reported_deletions
from nasclustergui.subsystems.share.file_import.repair import plan_repair_import
from nasclustergui.subsystems.share.file_import.texts import (
    finding_notes,
    run_notes,
    run_text,
    summary_rows,
    survey_notes,
)
from nasclustergui.subsystems.share.file_import.validation import (
    address_without_smb_user,
    default_permissions,
    parse_source,
    source_address,
)
from nasclustergui.ui.tables.columns import build_text_rows


def list_imports(session: Session, options: Namespace) -> Exit:
    facts = _read_facts(session)
    table = build_text_rows(columns.import_columns(), facts.imports)
    print_result(options, list(map(_import_json, facts.imports)), table, _("No imports were found."))
    if facts.errors:
        print_stderr(facts.unread_text)
    return Exit.UNREACHABLE if facts.errors else Exit.OK


def show(session: Session, options: Namespace) -> Exit:
    facts = _read_facts(session)
    item = facts.require(options.name)
    if facts.errors and item.finished_at is not None:
        print_stderr(facts.unread_text)
    if options.json:
        print_json(_import_json(item))
        return Exit.OK
    for name, value in summary_rows(item):
        print_line(f"{name}: {value}")
    print_line()
    for note in (*run_notes(item), *finding_notes(item.last_run), *survey_notes(item.settings, item.survey)):
        print_line(join_sentences(note.title, note.text))
    if item.survey and item.survey.accounts:
        print_line()
        print_table(build_text_rows(columns.account_columns(), columns.account_rows(item.survey.accounts)))
    return Exit.OK


def report(session: Session, options: Namespace) -> Exit:
    item = _read_facts(session).require(options.name)
    run = item.run_of(ImportRunKind(options.of)) if options.of else item.last_run
    if run is None or run.ended_at is None:
        raise NotFound(_("There is no report, because no such run has ended."), hint=run_text(run) if run else "")
    findings = run_query(session, _("Read the imports"), partial(read_report, session.nodes[item.node], item, run.kind))
    if options.json:
        print_json({"run": to_json_data(run), "findings": list(map(to_json_data, findings))})
        return Exit.OK
    print_line(run_text(run))
    if findings:
        print_table(build_text_rows(columns.finding_columns(), findings))
    return Exit.OK


def create(session: Session, options: Namespace) -> Exit:
    source = parse_source(options.source, options.source_user)
    if source.kind is ImportSourceKind.SMB and not source.user:
        raise InvalidInput(_("An SMB source needs a user."), hint=_("Add --source-user."), field="user")
    state = read_configured_state(session)
    share = state.require_share(options.name)
    spec = _with_options(
        ImportSpec(share.name, source, default_permissions(share, source), excludes=SYSTEM_FOLDERS), options
    )
    credentials = _read_credentials(options)
    prompt = LoginPrompt(PromptKind.PASSWORD, _("Password for the source"), source_address(source))
    if source.kind is ImportSourceKind.SMB and not options.password_file and (answer := ask_secret(prompt)):
        credentials[ImportCredential.PASSWORD] = answer.secret
    facts = _read_facts(session)
    build = partial(
        plans.plan_create_import,
        state,
        facts,
        spec,
        credentials,
        session.profile.name,
        node=options.node,
        wait=options.wait,
    )
    return _run_check_plan(session, _plan_after_probe(session, build, spec, credentials, options), options)


def edit(session: Session, options: Namespace) -> Exit:
    state = read_configured_state(session)
    facts = _read_facts(session)
    stored = facts.require(options.name).settings
    spec = _with_options(stored, options)
    credentials = _read_credentials(options)
    build = partial(plans.plan_edit_import, state, facts, spec, credentials, session.profile.name, wait=options.wait)
    is_same_login = spec.source == stored.source and not credentials
    plan = build() if is_same_login else _plan_after_probe(session, build, spec, credentials, options)
    return _run_check_plan(session, plan, options)


def check(session: Session, options: Namespace) -> Exit:
    return _run_check_plan(session, _plan_run(session, options, ImportRunKind.CHECK), options)


def copy(session: Session, options: Namespace) -> Exit:
    if not options.delete:
        return run_plan_command(session, _plan_run(session, options, ImportRunKind.COPY), options)
    state = read_configured_state(session)
    facts = _read_facts(session)
    item = facts.require(options.name)
    read = partial(read_reported_deletions, session.nodes[item.node], item)
    plan = plans.plan_run_import(
        state,
        facts,
        options.name,
        ImportRunKind.COPY,
        session.profile.name,
        deletions=run_query(session, _("Read the imports"), read),
        only_reported=options.only_reported,
        wait=options.wait,
    )
    return run_plan_command(session, plan, options)


def verify(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, _plan_run(session, options, ImportRunKind.VERIFY), options)


def cancel(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_cancel_import(_read_facts(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def finish(session: Session, options: Namespace) -> Exit:
    plan = plans.plan_finish_import(_read_facts(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def repair(session: Session, options: Namespace) -> Exit:
    plan = plan_repair_import(read_configured_state(session), options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def _read_facts(session: Session) -> ImportFacts:
    return run_query(session, _("Read the imports"), partial(read_import_facts, session.nodes))


def _plan_run(session: Session, options: Namespace, kind: ImportRunKind) -> Plan:
    state = read_configured_state(session)
    return plans.plan_run_import(
        state, _read_facts(session), options.name, kind, session.profile.name, wait=options.wait
    )


def _plan_after_probe(
    session: Session, build: Callable[..., Plan], spec: ImportSpec, credentials: ImportCredentials, options: Namespace
) -> Plan:
    """Validate the settings, and then try the source from the plan's node. A script may be meant for later."""
    plan = build()
    probe = partial(probe_source, session.nodes[plan.steps[-1].node], spec, credentials)
    if options.script or run_query(session, _("Try the source"), probe):
        return plan
    return build(is_source_untried=True)


def _run_check_plan(session: Session, plan: Plan, options: Namespace) -> Exit:
    """Run the plan, and then show what the check has found."""
    status = run_plan_command(session, plan, options)
    if status is Exit.OK and options.wait and not (options.json or options.dry_run or options.script):
        print_line()
        return show(session, options)
    return status


def _with_options(spec: ImportSpec, options: Namespace) -> ImportSpec:
    permissions = ImportPermissions(options.permissions or spec.permissions)
    kept_map = spec.account_map if permissions is spec.permissions else {}
    kept_map = {name: target for name, target in kept_map.items() if name not in options.reset_map}
    is_wider = spec.allows_wider_access if options.allow_wider_access is None else options.allow_wider_access
    return replace(
        spec,
        source=_source_with_options(spec.source, options),
        folder=spec.folder if options.folder is None else options.folder,
        permissions=permissions,
        account_map={**kept_map, **dict(options.map)},
        excludes=_excludes_with_options(spec.excludes, options),
        allows_wider_access=is_wider,
        encoding=options.encoding or spec.encoding,
        limit_kib=spec.limit_kib if options.bwlimit is None else options.bwlimit,
    )


def _excludes_with_options(stored: tuple[str, ...], options: Namespace) -> tuple[str, ...]:
    """--exclude replaces the patterns other than those of the system folders."""
    patterns = options.exclude or [pattern for pattern in stored if pattern not in SYSTEM_FOLDERS]
    if options.exclude_system_folders is None:
        system_folders = [pattern for pattern in stored if pattern in SYSTEM_FOLDERS]
    else:
        system_folders = list(SYSTEM_FOLDERS if options.exclude_system_folders else ())
    wanted = tuple(dict.fromkeys(filter(None, (*patterns, *system_folders))))
    return stored if set(wanted) == set(stored) else wanted


def _source_with_options(stored: ImportSource, options: Namespace) -> ImportSource:
    if not (options.source or options.source_user):
        return stored
    stored_user = stored.user if stored.kind is ImportSourceKind.SMB else ""
    return parse_source(options.source or address_without_smb_user(stored), options.source_user or stored_user)


def _read_credentials(options: Namespace) -> dict[ImportCredential, Secret]:
    files = {ImportCredential.SSH_KEY: options.ssh_key, ImportCredential.KNOWN_HOSTS: options.known_hosts}
    credentials = {name: read_credential_file(path, field=name) for name, path in files.items() if path}
    if options.password_file:
        credentials[ImportCredential.PASSWORD] = read_password_file(options.password_file)
    return credentials


def _import_json(item: FileImport) -> dict[str, Any]:
    return {**to_json_data(item), "is_running": item.is_running, "is_verified": item.is_verified}
