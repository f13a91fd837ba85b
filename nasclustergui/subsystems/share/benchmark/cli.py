"""The command `share benchmark`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.benchmark.plans import plan_benchmark_share
from nasclustergui.subsystems.share.cli.state import read_state
from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings


def benchmark(session: Session, options: Namespace) -> Exit:
    plan = plan_benchmark_share(read_state(session), options.name, given_settings(options), session.profile)
    return run_plan_command(session, plan, options)


def given_settings(options: Namespace) -> ShareBenchmarkSettings:
    return ShareBenchmarkSettings(
        node=options.node, file_size_mib=options.size, small_files=options.files, entries=options.entries
    )
