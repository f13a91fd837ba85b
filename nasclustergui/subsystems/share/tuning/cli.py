"""The command `share tune`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.benchmark.cli import given_settings
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.tuning.plans import TuningSpec, plan_tune_share, tunable_volume


def tune(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    read_options = partial(session.read_volume_options, tunable_volume(state, options.name))
    volume_options = run_query(session, _("Read the volume's options"), read_options)
    benchmark = None if options.no_benchmark else given_settings(options)
    spec = TuningSpec(options.name, WorkloadProfile(options.workload), benchmark)
    return run_plan_command(session, plan_tune_share(state, spec, volume_options, session.profile), options)
