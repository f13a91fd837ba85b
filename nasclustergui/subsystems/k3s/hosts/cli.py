"""Handlers of the `k3s` commands for certificates and snapshots."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_date
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.hosts.model import HostSurvey
from nasclustergui.subsystems.k3s.hosts.plans import plan_renew_certificates, plan_snapshot
from nasclustergui.subsystems.k3s.hosts.read import survey_hosts
from nasclustergui.subsystems.k3s.subsystem import K3S


def certificates(session: Session, options: Namespace) -> Exit:
    survey = _survey(session)
    for error in survey.errors.values():
        print_stderr(error)
    nodes = [
        {"node": host.profile_node, "expires_at": host.cert_expires_at, "authority_expires_at": host.ca_expires_at}
        for host in survey.hosts
    ]
    rows = [
        (host.profile_node, _date(host.cert_expires_at), _date(host.ca_expires_at) if host.is_server else "")
        for host in survey.hosts
    ]
    header = (_("Node"), _("Valid until"), _("CA valid until"))
    print_result(options, {"nodes": nodes, "errors": survey.errors}, [header, *rows])
    return Exit.FAILED if survey.errors else Exit.OK


def renew_certificates(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_renew_certificates(_survey(session), session.profile.name), options)


def snapshot(session: Session, options: Namespace) -> Exit:
    plan = plan_snapshot(_survey(session), options.node, options.folder, session.profile.name)
    return run_plan_command(session, plan, options)


def _survey(session: Session) -> HostSurvey:
    return run_query(
        session, _("Checking the nodes…"), partial(survey_hosts, session.require_manager(K3S).cluster.nodes)
    )


def _date(expires_at: float | None) -> str:
    return format_date(expires_at) if expires_at else _("Unknown")
