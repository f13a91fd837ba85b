"""The commands `gluster volume benchmark` and `gluster volume benchmark-results`."""

from argparse import Namespace

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result, print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import AlreadyInEffect, NotFound
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.benchmark import text
from nasclustergui.subsystems.gluster.benchmark.analysis import previous_run, workload_results
from nasclustergui.subsystems.gluster.benchmark.checks import participating_nodes
from nasclustergui.subsystems.gluster.benchmark.columns import workload_result_columns
from nasclustergui.subsystems.gluster.benchmark.history import BenchmarkHistory, load_history
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkRun, BenchmarkSettings
from nasclustergui.subsystems.gluster.benchmark.plans import plan_benchmark
from nasclustergui.subsystems.gluster.benchmark.read import read_fio_status
from nasclustergui.subsystems.gluster.cli.pool import (
    read_pool_and_volume,
    read_pool_without_status,
    require_volume,
    run_query,
)
from nasclustergui.ui.tables.columns import build_text_rows


def benchmark(session: Session, options: Namespace) -> Exit:
    numbers = {"file_size_mib": options.size, "workload_seconds": options.seconds, "port": options.port}
    given = {name: value for name, value in numbers.items() if value is not None}
    settings = BenchmarkSettings(nodes=tuple(options.node), brick=options.brick, **given)
    state, volume = read_pool_and_volume(session, options)
    earlier_runs = load_history(volume.uuid).runs
    if options.ensure and any(run.settings == settings and run.options == volume.options for run in earlier_runs):
        message = _("{volume} has already been benchmarked with these settings and options.")
        raise AlreadyInEffect(message.format(volume=volume.name))
    fio = run_query(session, read_fio_status, participating_nodes(volume, settings, state))
    status = run_plan_command(session, plan_benchmark(volume, settings, fio, state, session.profile), options)
    for run in load_history(volume.uuid).runs:
        if run not in earlier_runs and not options.json:
            print_line()
            _print_run(run, previous_run(run, earlier_runs))
    return status


def results(session: Session, options: Namespace) -> Exit:
    history = load_history(require_volume(read_pool_without_status(session), options.name).uuid)
    for note in text.unreadable_file_notes(history):
        print_stderr(note)
    if options.number is None and options.compare is None:
        return _list_runs(history, options)
    run = _numbered_run(history, len(history.runs) if options.number is None else options.number)
    earlier = previous_run(run, history.runs) if options.compare is None else _numbered_run(history, options.compare)
    if options.json:
        print_json(text.run_json(run, earlier))
    else:
        _print_run(run, earlier)
    return Exit.OK


def _list_runs(history: BenchmarkHistory, options: Namespace) -> Exit:
    numbered = list(enumerate(history.runs, start=1))
    data = [{"number": number, **text.run_json(run, previous_run(run, history.runs))} for number, run in numbered]
    header = ("#", pgettext("benchmark", "Run"), _("Result"))
    rows = [(str(number), text.run_label(run), text.summary(run)) for number, run in numbered]
    return print_result(options, data, [header, *rows], empty_text=_("No benchmark results yet"))


def _numbered_run(history: BenchmarkHistory, number: int) -> BenchmarkRun:
    if not 1 <= number <= len(history.runs):
        raise NotFound(_("There is no benchmark run {number}.").format(number=number))
    return history.runs[number - 1]


def _print_run(run: BenchmarkRun, earlier: BenchmarkRun | None) -> None:
    print_table(build_text_rows(workload_result_columns(), workload_results(run, earlier)))
    if earlier is not None:
        print_line(_("Compared with: {run}").format(run=text.run_label(earlier)))
    for note in text.notes(run, earlier):
        print_line(note)
