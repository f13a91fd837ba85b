"""The handler of `ceph enable-metrics`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.cli.show import read_state
from nasclustergui.subsystems.ceph.metrics.plans import plan_enable_metrics


def enable_metrics(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_enable_metrics(read_state(session), session.profile.name), options)
