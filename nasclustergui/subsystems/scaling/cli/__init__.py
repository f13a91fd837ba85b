"""The parser of the `scaling` commands."""

import argparse

from nasclustergui.console.commands import (
    CommandGroup,
    add_common_options,
    non_negative_int,
    non_negative_number,
    non_negative_seconds,
)
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.scaling.schedule import SCHEDULE_EXAMPLE


def add(parser: argparse.ArgumentParser) -> None:
    """Add the commands. "run:NAME" names a handler in the `run` module."""
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"), __name__, add_common_options
    )
    service = {"service": _("the name of the Swarm service")}
    commands.add_command("list", _("list the policies and their status"), "run:show_list")
    commands.add_show_command(_("show a policy and its status"), "run:show_list", "SERVICE")
    text = _("create or change a policy; a new one starts in observe mode")
    _add_policy_options(commands.add_command("set", text, "run:save_policy", service, runs_plan=True))
    preview = commands.add_command(
        "preview",
        _("show what a policy would have done in the last days"),
        "run:preview_policy",
        service,
    )
    preview.add_argument(
        "--days", type=non_negative_number, default=1.0, metavar="N", help=_("check the last N days (default: 1)")
    )
    _add_policy_options(preview)
    commands.add_command(
        "delete", _("delete a policy; the service keeps its replicas"), "run:delete_policy", service, runs_plan=True
    )
    commands.add_command("pause", _("pause all scaling"), "run:pause", runs_plan=True)
    commands.add_command("resume", _("resume scaling after a pause"), "run:resume", runs_plan=True)
    commands.add_list_command(
        "decision", _("list the scaling decisions and their reasons"), "run:show_list", listing="decisions"
    )
    commands.subgroup("engine", _("list, install or remove the scaling engines"))
    commands.add_list_command(
        "engine", _("list the scaling engines and show the leader"), "run:show_list", listing="engines"
    )
    for name, text in {
        "install": _("install or update the scaling engine on the given nodes (default: all swarm nodes)"),
        "remove": _("remove the scaling engine from the given nodes (default: all)"),
    }.items():
        nodes = commands.add_nested_command("engine", name, text, "run:install_or_remove_engine", runs_plan=True)
        nodes.add_argument("nodes", nargs="*", metavar="NODE", help=_("node names from the profile"))


def _add_policy_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that describe a policy. Omitted options keep their current values."""
    group = parser.add_argument_group(_("policy settings"))
    group.add_argument(
        "--metric",
        choices=("cpu", "memory", "query"),
        help=_("the metric; cpu and memory are in percent of the tasks' limit"),
    )
    group.add_argument(
        "--query", metavar="PROMQL", help=_("a PromQL query that returns a single number, for --metric query")
    )
    for name, text in {"high": _("scale up above this value"), "low": _("scale down below this value")}.items():
        group.add_argument(f"--{name}", type=float, metavar="VALUE", help=text)
    for name, text in {
        "seconds": _("how long a threshold must be crossed"),
        "cooldown": _("minimum time between two changes"),
    }.items():
        group.add_argument(f"--{name}", type=non_negative_seconds, metavar="SECONDS", help=text)
    for name, text in {
        "minimum": _("minimum number of replicas"),
        "maximum": _("maximum number of replicas"),
        "step": _("replicas to add or remove at a time"),
    }.items():
        group.add_argument(f"--{name}", type=non_negative_int, metavar="N", help=text)
    text = _("scheduled replica limits, such as “{example}”; can be repeated").format(example=SCHEDULE_EXAMPLE)
    group.add_argument("--hours", action="append", metavar="TEXT", help=text)
    group.add_argument("--mode", choices=("observe", "scale", "off"), help=_("the mode of the policy"))
