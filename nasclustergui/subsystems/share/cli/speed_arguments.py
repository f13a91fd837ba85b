"""The arguments of `share benchmark` and `share tune`."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, whole_number
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.workloads import WorkloadProfile
from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings


def add_commands(commands: CommandGroup) -> None:
    share = {"name": _("an SMB share, or an NFS export as /NAME")}
    text = _("measure a share as an SMB and NFS client")
    _add_benchmark_settings(commands.add_command("benchmark", text, "benchmark.cli:benchmark", share, runs_plan=True))
    text = _("tune a share and its volume for a workload, and measure before and after")
    tune = commands.add_command("tune", text, "tuning.cli:tune", share, runs_plan=True)
    workloads = [profile.value for profile in WorkloadProfile]
    tune.add_argument("workload", choices=workloads, help=_("what the share is mostly used for"))
    tune.add_argument("--no-benchmark", action="store_true", help=_("change the settings without measuring"))
    _add_benchmark_settings(tune)


def _add_benchmark_settings(parser: ArgumentParser) -> None:
    defaults = ShareBenchmarkSettings()
    parser.add_argument("--node", default="", help=_("the node to measure on (default: the first healthy one)"))
    for flag, metavar, default, text in (
        ("--size", "MIB", defaults.file_size_mib, _("the size of the large file (default: {default})")),
        ("--files", "N", defaults.small_files, _("the number of small files (default: {default})")),
        ("--entries", "N", defaults.entries, _("the number of files in the listed folder (default: {default})")),
    ):
        parser.add_argument(
            flag, type=whole_number, metavar=metavar, default=default, help=text.format(default=default)
        )
