"""The commands `node preflight`, `add`, `join`, `undo-join` and `heartbeat …`.

The heartbeat is a systemd service on each node that keeps the node's registration in etcd or Consul alive.
"""

from argparse import Namespace
from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.membership.join import heartbeat_login, preflight
from nasclustergui.cluster.membership.join.client_certificate import CertificateAuthority, with_issued_certificate
from nasclustergui.cluster.membership.join.model import JoinFinding, JoinReport, check_title
from nasclustergui.cluster.membership.join.plans import describe_missing_parts, plan_remove_heartbeat, plan_undo_join
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.host_keys import confirm_host_key
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_message, print_table
from nasclustergui.console.terminal import (
    ask_secret,
    is_interactive,
    print_json,
    print_line,
    print_stderr,
    read_password_file,
)
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import HostKeyUnknown, InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, with_node
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.core.store_kind import StoreKind, require_cluster_store_kind
from nasclustergui.core.units import DASH, short_time
from nasclustergui.keyvalue.nodes.model import NodeRecords, Registration
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.machines.heartbeat.commands import read_heartbeats
from nasclustergui.machines.heartbeat.files import bundled_version
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatStatus
from nasclustergui.remote.ssh.host_keys import fingerprint_command
from nasclustergui.session.session import Session

PLACEHOLDER_NAME = "new-node"
Registrations = Mapping[str, Registration] | None  # None if they could not be read


def run_preflight(session: Session, options: Namespace) -> Exit:
    """Print the result of every preflight check. Return FAILED if anything blocks the join."""
    known = next((node for node in session.profile.nodes if options.host in (node.name, node.host)), None)
    if known is not None:
        inspect = partial(preflight.inspect_node, session, known.name)
        report = _with_host_keys(session, known, options, lambda: run_without_progress("preflight", inspect))
    else:
        report = _inspect_candidate(session, _node_from_options(options, options.name or PLACEHOLDER_NAME), options)
        hostname = report.facts.machine.hostname.partition(".")[0] if report.facts.machine else ""
        if not options.name and hostname:
            report = _inspect_candidate(session, _node_from_options(options, hostname), options)
    if options.json:
        print_json(_report_data(report))
    else:
        _print_report(report)
    return Exit.FAILED if report.blocking_findings or report.facts.machine is None else Exit.OK


def add(session: Session, options: Namespace) -> Exit:
    """Check the machine, print the results, and add it to the profile. With --install, set it up as well."""
    node = _node_from_options(options, options.name)
    if options.install:
        from nasclustergui.cluster.membership.add.cli import install  # Imports the whole setup.

        return install(session, node, options)
    if options.disks or options.no_disks or options.password_file or options.script:
        text = _("--disk, --no-disks, --password-file and --script need --install.")
        raise InvalidInput(text, field="install")
    change = partial(with_node, node=node)
    validate_profile(change(session.profile))
    report = _inspect_candidate(session, node, options)
    if not options.json:
        _print_report(report)
    has_wrong_key = _unknown_host_key(report) is not None and bool(options.fingerprints)
    if report.facts.machine is None and (has_wrong_key or not options.unchecked):
        first = report.findings[0]
        raise InvalidInput(f"{node.name}: {first.text}.", field="host", hint=first.hint)
    if duplicate := report.facts.duplicate_of:  # the profile alone cannot detect a second address of the same machine
        text = _("{host} is already in the profile as {node}.").format(host=node.host, node=duplicate)
        raise InvalidInput(text, field="host", hint=_("Check the address. A machine can only be added once."))
    if options.dry_run or session.file is None:
        return Exit.OK
    edit_profile_file(session.file, change)
    message = _("{node} was added to the profile. Next: nasclustergui node join {node}").format(node=node.name)
    return print_message(options, {"added": node.name, **_report_data(report)}, message)


def join(session: Session, options: Namespace) -> Exit:
    report = _inspect_node(session, options)
    login = _heartbeat_login(report, options)
    if report.blocking_findings_with(login) and not options.json:
        _print_report(report)
    return _prepare_and_run(
        partial(heartbeat_login.check_login_and_plan_join, session, report, login), session, options
    )


def undo_join(session: Session, options: Namespace) -> Exit:
    return run_plan_command(
        session, plan_undo_join(_inspect_node(session, options).facts, session.profile.name), options
    )


def install_heartbeat(session: Session, options: Namespace) -> Exit:
    """Install or update the heartbeat service."""
    report = _inspect_node(session, options)
    return _prepare_and_run(
        partial(heartbeat_login.check_login_and_plan_heartbeat, session, report, _heartbeat_login(report, options)),
        session,
        options,
    )


def _prepare_and_run(prepare: Callable[[Job], Plan], session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, run_without_progress("plan", prepare), options)


def remove_heartbeat(session: Session, options: Namespace) -> Exit:
    return run_plan_command(
        session, plan_remove_heartbeat(_inspect_node(session, options).facts, session.profile.name), options
    )


def heartbeat_status(session: Session, options: Namespace) -> Exit:
    names = [preflight.require_profile_node(session, options.name).name] if options.name else list(session.nodes)

    def read(job: Job) -> tuple[dict[str, HeartbeatStatus | NasError], NodeRecords]:
        return read_heartbeats(session.nodes, names, job), session.managers()[store].read(job).node_records

    store = require_cluster_store_kind(session.profile)
    by_node, records = run_without_progress("heartbeats", read)
    reason = records.error
    registrations = None if reason else {item.name: item for item in records.registrations}
    if options.json:
        print_json([_heartbeat_data(name, by_node[name], registrations, reason) for name in names])
        return Exit.FAILED if reason else Exit.OK
    head = (_("Node"), _("Service"), _("Version"), _("Since"), _("Registered"), _("Last heartbeat"), _("Note"))
    print_table([head, *(_heartbeat_row(name, by_node[name], registrations, store) for name in names)])
    if reason:
        print_stderr(f"{reason} {records.hint}".strip())
    return Exit.FAILED if reason else Exit.OK


def _node_from_options(options: Namespace, name: str) -> NodeProfile:
    return NodeProfile(
        name=name,
        host=options.host,
        user=options.user,
        port=options.port,
        rack=options.rack,
        role=options.role,
        jump=options.jump,
    )


def _inspect_candidate(session: Session, node: NodeProfile, options: Namespace) -> JoinReport:
    credentials = StoreOrPromptCredentials(SecretStore(), ask_secret)
    inspect = partial(preflight.inspect_candidate, session, node, credentials)
    return _with_host_keys(session, node, options, lambda: run_without_progress("preflight", inspect))


def _with_host_keys(
    session: Session, node: NodeProfile, options: Namespace, inspect: Callable[[], JoinReport]
) -> JoinReport:
    """Repeat the inspection after each accepted host key, since jump hosts have keys too."""
    accepted: set[str] = set()
    while True:
        report = inspect()
        unknown = _unknown_host_key(report)
        if unknown is None or unknown.host in accepted:
            return report
        if not confirm_host_key(unknown, options.fingerprints):
            advice = _host_key_advice(unknown, options.fingerprints)
            findings = (replace(item, hint=advice) if item.error is unknown else item for item in report.findings)
            return replace(report, findings=tuple(findings))
        preflight.accept_host_key(session, node, unknown)
        accepted.add(unknown.host)


def _unknown_host_key(report: JoinReport) -> HostKeyUnknown | None:
    return next((item.error for item in report.findings if isinstance(item.error, HostKeyUnknown)), None)


def _host_key_advice(unknown: HostKeyUnknown, given_fingerprints: Collection[str]) -> str:
    advice = _(
        "Compare {fingerprint} with the output of “{command}” on the machine's own console. "
        "If they match, repeat this command with --fingerprint {fingerprint}."
    ).format(fingerprint=unknown.fingerprint, command=fingerprint_command(unknown.key_type))
    return (
        join_sentences(_("The host key matches none of the given fingerprints."), advice)
        if given_fingerprints
        else advice
    )


def _inspect_node(session: Session, options: Namespace) -> JoinReport:
    return preflight.require_inspected(
        run_without_progress("inspect", partial(preflight.inspect_node, session, options.name))
    )


def _heartbeat_login(report: JoinReport, options: Namespace) -> HeartbeatLogin:
    if options.token_file and report.facts.consul is None:
        raise InvalidInput(_("The cluster profile lists no Consul agents."), field="token-file")
    token = read_password_file(options.token_file) if options.token_file else None
    if not report.facts.consul_store_facts:
        return replace(_etcd_login(report, options), token=token)
    etcd_options = ("etcd_user", "own_user", "password_file", "ca", "cert", "key", "ca_cert", "ca_key")
    if any(getattr(options, name) for name in etcd_options):
        raise InvalidInput(_("The etcd login options do not apply, because the cluster's key-value store is Consul."))
    return HeartbeatLogin(token=token)


def _etcd_login(report: JoinReport, options: Namespace) -> HeartbeatLogin:
    """Return the heartbeat's login, with a newly issued certificate if the options name a CA or one is stored."""
    if not options.ca_cert and not options.ca_key:
        login = _login_on_node(report, options)
        stored = report.facts.stored_ca
        lacks_certificate = report.facts.certificate_required and not login.cert
        return with_issued_certificate(login, stored) if stored and lacks_certificate else login
    if options.cert or options.key:
        raise InvalidInput(
            _("Specify either a certificate with its key or a CA with its key, not both."), field="certificates"
        )
    authority = CertificateAuthority(options.ca_cert, options.ca_key)
    return with_issued_certificate(_login_on_node(report, options), authority)


def _login_on_node(report: JoinReport, options: Namespace) -> HeartbeatLogin:
    """Return the login detected on the node, overridden by the options."""
    detected = report.facts.heartbeat_login
    files = {name: value for name in ("ca", "cert", "key") if (value := getattr(options, name)) is not None}
    login = replace(detected, **files)
    user = options.etcd_user
    if options.own_user:
        if report.facts.etcd_users_and_roles is None:
            reason = _("The profile's etcd user is not allowed to create users.")
            raise InvalidInput(reason, field="own-user", hint=_("Use --etcd-user instead."))
        return replace(heartbeat_login.generate_dedicated_login(report.facts), **files)
    if user is None:
        login_works = report.facts.heartbeat_login_error == "" and not detected.keep_password
        return replace(login, user="") if login_works else login
    if not user:
        return replace(login, user="", password=None, keep_password=False)
    if not options.password_file and detected.keep_password and user == detected.user and not is_interactive():
        return login
    return replace(login, user=user, password=_password(user, options), keep_password=False)


def _password(user: str, options: Namespace) -> Secret:
    if options.password_file:
        return read_password_file(options.password_file)
    text = _("Password of the etcd user {user}").format(user=user)
    answer = ask_secret(LoginPrompt(PromptKind.ETCD_PASSWORD, text, user))
    if answer is None:
        text = _("Cannot prompt for the password of the etcd user {user}.").format(user=user)
        raise InvalidInput(text, field="etcd-user", hint=_("Add --password-file with a file that only you can read."))
    return answer.secret


def _print_report(report: JoinReport) -> None:
    for finding in report.findings:
        print_line(f"{_finding_label(finding):<9} {check_title(finding.check, report.facts.store)}: {finding.text}")
        hint = finding.planned_fix or finding.hint
        if hint:
            print_line(f"{'':<9}   {hint}")
    missing_now = describe_missing_parts(report.facts)
    if missing_now and report.facts.machine is not None:
        print_stderr(_("Join incomplete: {parts}").format(parts=", ".join(missing_now)))


def _finding_label(finding: JoinFinding) -> str:
    if finding.is_blocking:
        return _("BLOCKS")
    if finding.planned_fix:
        return _("auto-fix")
    labels = {Severity.OK: _("ok"), Severity.INFO: _("note"), Severity.UNKNOWN: _("untested")}
    return labels.get(finding.severity, _("warning"))


def _report_data(report: JoinReport) -> dict[str, Any]:
    return {
        "node": report.facts.name,
        "address": report.facts.address or None,
        "role": report.facts.role,
        "missing": list(describe_missing_parts(report.facts)) if report.facts.machine else None,
        "blocked": bool(report.blocking_findings) or report.facts.machine is None,
        "findings": [
            {
                "severity": finding.severity.name.lower(),
                "hint": finding.hint,
                "check": finding.check,
                "blocks": finding.is_blocking,
                **pick_by_json_names(finding, "text fix"),
            }
            for finding in report.findings
        ],
    }


def _heartbeat_row(
    name: str, heartbeat: HeartbeatStatus | NasError, registrations: Registrations, store: StoreKind
) -> tuple[str, ...]:
    registration = registrations.get(name) if registrations is not None else None
    if registration:
        registered = f"{registration.role} {registration.status}"
    else:
        registered = DASH if registrations is None else _("no")
    last_heartbeat = registration.last_heartbeat if registration else DASH
    if isinstance(heartbeat, NasError):
        return (name, DASH, DASH, DASH, registered, last_heartbeat, str(heartbeat))
    if heartbeat.version is None:
        status_text = _("not installed")
    else:
        status_text = _("running") if heartbeat.running else heartbeat.active_state
    remark = (
        _("outdated (version {n} available)").format(n=bundled_version(heartbeat.store))
        if heartbeat.is_outdated
        else ""
    )
    if registration and heartbeat.version is None:
        remark = _("registered by another service")
    elif heartbeat.installed and heartbeat.store is not store:
        remark = _("Still uses {store}").format(store=heartbeat.store.label)
    since = short_time(heartbeat.started_at) if heartbeat.started_at and heartbeat.running else DASH
    version_text = DASH if heartbeat.version is None else str(heartbeat.version)
    return (name, status_text, version_text, since, registered, last_heartbeat, remark)


def _heartbeat_data(
    name: str, heartbeat: HeartbeatStatus | NasError, registrations: Registrations, reason: str
) -> dict[str, Any]:
    registration = registrations.get(name) if registrations is not None else None
    field_names = "role status last_heartbeat"
    data: dict[str, Any] = {
        "node": name,
        "registered": None if registrations is None else registration is not None,
        "registered_error": reason or None,
        **(pick_by_json_names(registration, field_names) if registration else dict.fromkeys(field_names.split())),
    }
    if isinstance(heartbeat, NasError):
        return {**data, "error": str(heartbeat)}
    return {
        **data,
        "installed": heartbeat.version is not None,
        **pick_by_json_names(heartbeat, "version current running since restarts endpoints"),
        "user": heartbeat.settings.get("ETCDCTL_USER") or None,
        "error": None,
    }
