"""Handlers of the `monitoring receiver` commands for named receivers."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.terminal import read_password_file
from nasclustergui.core.command import Secret
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.alerts import receiver_plans
from nasclustergui.subsystems.monitoring.alerts.secret_files import SpareCopy
from nasclustergui.subsystems.monitoring.cli.run import plan_and_run, read_state
from nasclustergui.subsystems.monitoring.model import NamedReceiver, ReceiverKind, SeverityFilter


def add(session: Session, options: Namespace) -> Exit:
    receiver = _apply_options(NamedReceiver(options.name, ReceiverKind(options.type)), options)
    return plan_and_run(session, options, receiver_plans.plan_add_receiver, read_state(session), receiver)


def change(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    receiver = _apply_options(receiver_plans.require_receiver(state, options.name), options)
    return plan_and_run(session, options, receiver_plans.plan_change_receiver, state, receiver)


def remove(session: Session, options: Namespace) -> Exit:
    return plan_and_run(session, options, receiver_plans.plan_remove_receiver, read_state(session), options.name)


def copy_secrets(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    planner = partial(receiver_plans.plan_copy_secrets, spare=SpareCopy(options.spare) if options.spare else None)
    return plan_and_run(session, options, planner, state, options.source, options.target)


def _apply_options(receiver: NamedReceiver, options: Namespace) -> NamedReceiver:
    return receiver._replace(
        severity=SeverityFilter(options.severity or receiver.severity),
        recipient=receiver.recipient if options.to is None else options.to.strip(),
        url=_read_secret(options.url_file, current=receiver.url),
        token=_read_secret(options.token_file, current=receiver.token),
    )


def _read_secret(file: str | None, current: str) -> str:
    if file is None:
        return current
    text = read_password_file(file).strip() if file else ""
    return Secret(text) if text else ""
