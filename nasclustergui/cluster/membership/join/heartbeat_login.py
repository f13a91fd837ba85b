"""Test the heartbeat's etcd login from the node, then build the plan that uses it. Runs in worker threads.

The heartbeat is the systemd service that keeps a node's registration in etcd alive.
"""

import secrets
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from nasclustergui.cluster.membership.join.checks import missing_certificate_finding
from nasclustergui.cluster.membership.join.client_certificate import (
    ClientCertificate,
    issue_certificate_for,
)
from nasclustergui.cluster.membership.join.firewall import must_open_etcd_first
from nasclustergui.cluster.membership.join.model import JoinFacts, JoinReport
from nasclustergui.cluster.membership.join.plans import (
    etcd_user_steps,
    needs_heartbeat_login,
    plan_heartbeat,
    plan_join,
)
from nasclustergui.cluster.power.ups.read_new_nodes import read_ups_extension
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.local.toml_files import read_text
from nasclustergui.machines.files import replace_file_command
from nasclustergui.machines.heartbeat.commands import probe_login_error, requires_user
from nasclustergui.machines.heartbeat.files import CA_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.registration import heartbeat_user


def verify_login(
    session: Session,
    facts: JoinFacts,
    login: HeartbeatLogin,
    job: Job,
    issued_certificate: ClientCertificate | None = None,
) -> None:
    """Test the etcd login from the node. Raises InvalidInput (field "login") with etcd's message."""
    if facts.consul_store_facts:
        return  # a new token cannot be tested before it exists; the plan waits for the registration
    if facts.certificate_required and not login.cert:
        finding = missing_certificate_finding()
        raise InvalidInput(f"{facts.name}: {finding.text}.", field="login", hint=finding.hint)
    if login == facts.heartbeat_login and facts.heartbeat_login_error == "":
        return
    to_send = {}
    if facts.needs_ca_certificate and login.ca == CA_PATH:
        to_send["ca"] = ca_to_send(session, facts)
    if issued_certificate is not None:
        to_send |= {"cert": issued_certificate.certificate, "key": issued_certificate.key}
    if to_send and session.profile.read_only:
        return  # read-only profile: do not write even a temporary file; the plan cannot run anyway
    user_is_new = bool(etcd_user_steps(facts, login))
    trial_login = replace(login, user="", password=None, keep_password=False) if user_is_new else login

    node = session.nodes[facts.name]
    with _temporary_files(node, to_send, job) as paths:
        trial_login = replace(
            trial_login,
            ca=paths.get("ca", trial_login.ca),
            cert=paths.get("cert", trial_login.cert),
            key=paths.get("key", trial_login.key),
        )
        login_error = probe_login_error(node, facts.etcd_endpoints, login=trial_login, name=facts.name, job=job)
    if user_is_new and requires_user(login_error):
        return
    if not login_error:
        return
    text = _("etcd rejected the heartbeat's login: {message}.").format(message=login_error.rstrip("."))
    hint = (
        _("Check the user name and password.")
        if requires_user(login_error)
        else _("Check the certificate paths on the node.")
    )
    raise InvalidInput(text, field="login", hint=hint)


@contextmanager
def _temporary_files(node: Node, contents: Mapping[str, str], job: Job) -> Iterator[dict[str, str]]:
    """Write root-only files to the node and remove them afterwards. Yields their paths by name."""
    if not contents:
        yield {}
        return
    folder = f"/run/nascluster-login-{secrets.token_hex(8)}"
    paths = {name: f"{folder}/{name}" for name in contents}
    try:
        for name, content in contents.items():
            write = replace_file_command(paths[name], content, mode="600")
            run_checked(node, replace(write, include_in_recording=False), job)
        yield paths
    finally:
        with suppress(NasError):  # uses a new job in case this one was cancelled; /run is also emptied at boot
            node.run(Command(("rm", "-rf", "--", folder), include_in_recording=False), Job("clean up", unlisted=True))


def generate_dedicated_login(facts: JoinFacts) -> HeartbeatLogin:
    """Return a login with a dedicated etcd user for this node's heartbeat and a random password."""
    return replace(
        facts.heartbeat_login,
        user=heartbeat_user(facts.name),
        password=Secret(secrets.token_urlsafe(24)),
        keep_password=False,
    )


def check_login_and_plan_join(session: Session, report: JoinReport, login: HeartbeatLogin, job: Job) -> Plan:
    """Test the etcd login and return the join plan. Raises InvalidInput."""
    from nasclustergui.cluster.administrators.read import read_key_admission  # Slow to import.

    issued_certificate = issue_certificate_for(login, report.facts.name, session.profile.etcd, session.credentials)
    can_test_login = not report.blocking_findings_with(login) and not must_open_etcd_first(report.facts)
    if can_test_login and (needs_heartbeat_login(report.facts) or issued_certificate):
        verify_login(session, report.facts, login, job, issued_certificate=issued_certificate)
    if not report.blocking_findings_with(login):
        ups = read_ups_extension(session, [report.facts.name], job)
        keys = read_key_admission(session, [report.facts.name], job)
        listing = (record_step(NodeEvent.ADDED, report.facts.name),)
        report = replace(report, facts=replace(report.facts, ups=ups, administrator_keys=keys, node_list_steps=listing))
    stamp = time.strftime("%Y%m%d-%H%M%S")
    return plan_join(
        report,
        login,
        cluster=session.profile.name,
        timestamp=stamp,
        ca_pem=ca_to_send(session, report.facts),
        issued_certificate=issued_certificate,
    )


def check_login_and_plan_heartbeat(session: Session, report: JoinReport, login: HeartbeatLogin, job: Job) -> Plan:
    """Test the etcd login and return the plan that installs or updates the heartbeat. Raises InvalidInput."""
    issued_certificate = issue_certificate_for(login, report.facts.name, session.profile.etcd, session.credentials)
    verify_login(session, report.facts, login, job, issued_certificate=issued_certificate)
    return plan_heartbeat(
        report.facts,
        login,
        cluster=session.profile.name,
        ca_pem=ca_to_send(session, report.facts),
        issued_certificate=issued_certificate,
    )


def ca_to_send(session: Session, facts: JoinFacts) -> str:
    """Return this workstation's copy of etcd's CA certificate if the node lacks it. Raises InvalidInput."""
    return read_text(Path(session.profile.etcd.ca)) if facts.needs_ca_certificate else ""
