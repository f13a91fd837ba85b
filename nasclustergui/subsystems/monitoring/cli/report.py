"""Handlers of `monitoring report` and `monitoring heartbeat`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_message
from nasclustergui.console.terminal import read_password_file
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.alerts.routines import report_recipients
from nasclustergui.subsystems.monitoring.cli.run import plan_and_run, read_state
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.report import plans
from nasclustergui.subsystems.monitoring.report.model import Report
from nasclustergui.subsystems.monitoring.subsystem import MONITORING


def _read_report(session: Session, state: MonitoringState) -> Report:
    return run_query(session, _("Make the report"), partial(session.require_manager(MONITORING).read_report, state))


def show(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    report = _read_report(session, state)
    data = to_json_data(report) | {"weekly": None, "recipients": None}
    paragraphs = [report.subject, report.text.rstrip()]
    if not state.store_error:
        data |= {"weekly": state.receivers.weekly_report, "recipients": report_recipients(state.receivers)}
        paragraphs.append(plans.report_schedule_text(state.receivers))
    return print_message(options, data, "\n\n".join(paragraphs))


def send(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    plans.require_recipients(state)
    return plan_and_run(session, options, plans.plan_send_report, state, _read_report(session, state))


def enable(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, plans.plan_set_weekly_report, read_state(session), True)


def disable(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, plans.plan_set_weekly_report, read_state(session), False)


def show_heartbeat(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if state.store_error:
        raise ServiceDown(_("The cluster-wide settings cannot be read."))
    url = state.receivers.heartbeat_url
    return print_message(options, {"url": url or None}, url or _("No heartbeat URL is set."))


def set_heartbeat(session: Session, options: Namespace) -> Exit:
    url = read_password_file(options.url_file).strip()
    if not url:
        raise InvalidInput(_("Enter the whole URL, beginning with https:// or http://."), field="url")
    return plan_and_run(session, options, plans.plan_set_heartbeat_url, read_state(session), Secret(url))


def remove_heartbeat(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, plans.plan_set_heartbeat_url, read_state(session), "")
