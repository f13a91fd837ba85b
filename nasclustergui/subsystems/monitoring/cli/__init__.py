"""The parser of the `monitoring` commands. Keep imports light: it is built at every start of the command line."""

import argparse
import re
from functools import partial

from nasclustergui.console.commands import CommandGroup, add_common_options, duration_in_seconds, non_negative_int
from nasclustergui.console.server_commands import add_server_commands
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import ServerKind
from nasclustergui.subsystems.monitoring.cli.grafana import add_grafana_commands
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import ReceiverKind, SeverityFilter


def duration_or_zero(text: str) -> float:
    """Parse a duration, also accepting "0" and "0s"."""
    return 0.0 if re.fullmatch(r"0+(\.0*)?[smhdw]?", text) else duration_in_seconds(text)


def add(parser: argparse.ArgumentParser) -> None:
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"), __name__, add_common_options
    )
    for name, text in {
        "node": _("list the monitoring components on each node"),
        "target": _("list the scrape targets and their errors"),
        "alert": _("list pending and firing alerts"),
    }.items():
        commands.add_list_command(name, text, "run:show_list", listing=f"{name}s")
    query = commands.add_command(
        "query", _("run a PromQL query"), "run:query", {"query": _("a PromQL expression, such as up")}
    )
    query.add_argument(
        "--since",
        type=duration_in_seconds,
        metavar="TIME",
        help=_("query this time range, such as 2h (default: only the latest values)"),
    )
    query.add_argument(
        "--points",
        type=non_negative_int,
        default=60,
        metavar="N",
        help=_("approximate number of values per series (default: 60)"),
    )
    folder = {"folder": _("the output folder; created if necessary")}
    commands.add_command("dashboards", _("export Grafana dashboards"), "run:dashboards", folder)
    add_grafana_commands(commands)
    add_server_commands(commands, ServerKind.PROMETHEUS)
    _add_rule_commands(commands)
    _add_silence_commands(commands)
    _add_receiver_commands(commands)
    _add_report_commands(commands)
    _add_heartbeat_commands(commands)
    _add_setup_commands(commands)


def _add_rule_commands(commands: CommandGroup) -> None:
    name = {"name": _("the name of the rule")}
    rules = commands.subgroup("rule", _("manage alert rules"))
    commands.add_list_command("rule", _("list the alert rules"), "run:show_list", listing="rules")
    rules.add_show_command(_("show an alert rule"), "run:show_list").set_defaults(listing="rules")
    subcommand = rules.add_command
    _add_rule_options(subcommand("create", _("add a rule"), "run:save_rule", name, runs_plan=True))
    text = _("change the given settings and keep the rest")
    _add_rule_options(subcommand("set", text, "run:save_rule", name, runs_plan=True))
    preview = subcommand("preview", _("show when an existing or new rule would have fired"), "run:preview_rule", name)
    preview.add_argument(
        "--days", type=non_negative_int, default=7, metavar="N", help=_("check the last N days (default: 7)")
    )
    _add_rule_options(preview)
    text = _("delete a rule, or reset a built-in rule to its defaults")
    subcommand("delete", text, "run:remove_rule", name, runs_plan=True)


def _add_rule_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that describe a rule. Omitted options are None, meaning unchanged."""
    group = parser.add_argument_group(_("rule settings"))
    source = group.add_mutually_exclusive_group()
    source.add_argument("--metric", choices=tuple(node_metrics()), help=_("the node metric to check"))
    source.add_argument("--query", metavar="PROMQL", help=_("check a PromQL expression instead of a metric"))
    limit = group.add_mutually_exclusive_group()
    limit.add_argument("--above", type=float, metavar="VALUE", help=_("fire above this threshold"))
    limit.add_argument("--below", type=float, metavar="VALUE", help=_("fire below this threshold"))
    group.add_argument(
        "--clear", type=float, metavar="VALUE", help=_("resolve only when the value crosses this clear threshold")
    )
    text = _("how long the condition must hold, such as 5m")
    group.add_argument("--for", dest="seconds", type=duration_or_zero, metavar="TIME", help=text)
    group.add_argument("--severity", choices=("info", "warning", "critical"), help=_("the severity of the alert"))
    group.add_argument(
        "--node", dest="nodes", action="append", metavar="NODE", help=_("apply only to this node; can be repeated")
    )
    group.add_argument("--enabled", action=argparse.BooleanOptionalAction, help=_("enable or disable the rule"))
    group.add_argument("--note", metavar="TEXT", help=_("an explanation to include in notifications"))


def _add_silence_commands(commands: CommandGroup) -> None:
    silences = commands.subgroup("silence", _("suppress notifications temporarily"))
    commands.add_list_command("silence", _("list silences and acknowledgements"), "run:show_list", listing="silences")
    silences.add_show_command(_("show a silence"), "run:show_list", "ID").set_defaults(listing="silences")
    subcommand = partial(silences.add_command, runs_plan=True)
    add = subcommand("create", _("silence some or all problems"), "run:add_silence")
    text = _("a rule name or a prefix of problem keys, such as gluster/data/")
    add.add_argument("about", nargs="*", metavar="PROBLEM", help=text)
    add.add_argument(
        "--node",
        dest="nodes",
        action="append",
        default=[],
        metavar="NODE",
        help=_("silence only problems of this node"),
    )
    add.add_argument(
        "--for",
        dest="seconds",
        type=duration_in_seconds,
        required=True,
        metavar="TIME",
        help=_("the duration, such as 2h"),
    )
    text = _("start after this delay, such as 30m")
    add.add_argument("--in", dest="later", type=duration_or_zero, default=0.0, metavar="TIME", help=text)
    add.add_argument("--reason", required=True, metavar="TEXT", help=_("text shown to other administrators"))
    text = _("end a silence or an acknowledgement")
    silence = {"id": _("the ID shown by “monitoring silence list”")}
    subcommand("delete", text, "run:end_silence", silence)
    arguments = {"problem": _("the problem's key, as shown by “status --json”")}
    ack = commands.add_command("ack", _("acknowledge a problem"), "run:acknowledge", arguments, runs_plan=True)
    ack.add_argument("--note", default="", metavar="TEXT", help=_("text shown to other administrators"))


def _add_receiver_commands(commands: CommandGroup) -> None:
    receivers = commands.subgroup("receiver", _("configure where notifications are sent"))
    commands.add_list_command("receiver", _("list the receivers of notifications"), "run:list_receivers")
    receivers.add_show_command(_("show a named receiver"), "run:list_receivers")
    text = _("set the email and webhook receivers")
    _add_receiver_options(receivers.add_command("set", text, "run:set_receivers", runs_plan=True))
    _add_named_receiver_commands(commands)
    text = _("set up all that notifications need: Prometheus, smartd and the receivers; then send a test")
    notify = commands.add_command("notify", text, "run:set_up_notifications", runs_plan=True)
    _add_receiver_options(notify)
    _add_standby_options(notify)
    commands.add_command(
        "test", _("send a test notification to all receivers"), "run:send_test_notification", runs_plan=True
    )


def _add_named_receiver_commands(commands: CommandGroup) -> None:
    subcommand = partial(commands.add_nested_command, "receiver", runs_plan=True)
    name = {"name": _("the name of the receiver")}
    add = subcommand("create", _("add a receiver for all alerts or for one severity"), "receivers:add", name)
    add.add_argument("--type", required=True, choices=tuple(map(str, ReceiverKind)), help=_("the service to notify"))
    change = subcommand("change", _("change the given settings and keep the rest"), "receivers:change", name)
    for parser in (add, change):
        text = _("the alerts to send (default for a new receiver: all)")
        parser.add_argument("--severity", choices=tuple(map(str, SeverityFilter)), help=text)
        text = _("email addresses separated by commas, or the ID of a Telegram chat")
        parser.add_argument("--to", metavar="RECIPIENT", help=text)
        text = _("read the URL from the first line of this file (- for standard input)")
        parser.add_argument("--url-file", metavar="FILE", help=text)
        text = _("read the token for Telegram, ntfy or a webhook in the same way; “” removes it")
        parser.add_argument("--token-file", metavar="FILE", help=text)
    subcommand("delete", _("remove a receiver and its secrets"), "receivers:remove", name)
    nodes = {"source": _("the node to copy the secrets from"), "target": _("the node to copy the secrets to")}
    text = _("copy the receivers' secrets to another node; the setup does this when needed")
    copy = subcommand("copy-secrets", text, "receivers:copy_secrets", nodes)
    text = _("the node that holds the spare copy instead of running Alertmanager")
    copy.add_argument("--spare", choices=("source", "target"), help=text)


def _add_report_commands(commands: CommandGroup) -> None:
    report = commands.subgroup("report", _("print or send the weekly report"), default_handler="report:show")
    report.add_command("show", _("print the report as of now (the default)"), "report:show")
    report.add_command("send", _("send the report now"), "report:send", runs_plan=True)
    report.add_command("enable", _("send the report every Monday"), "report:enable", runs_plan=True)
    report.add_command("disable", _("stop sending the report"), "report:disable", runs_plan=True)


def _add_heartbeat_commands(commands: CommandGroup) -> None:
    heartbeat = commands.subgroup("heartbeat", _("call a URL regularly, so that a service notices a dead cluster"))
    heartbeat.add_command("show", _("show the heartbeat URL without its secret part"), "report:show_heartbeat")
    text = _("set the heartbeat URL, and call it once")
    setter = heartbeat.add_command("set", text, "report:set_heartbeat", runs_plan=True)
    text = _("read the URL from the first line of this file (- for standard input)")
    setter.add_argument("--url-file", required=True, metavar="FILE", help=text)
    heartbeat.add_command("delete", _("stop calling the heartbeat URL"), "report:remove_heartbeat", runs_plan=True)


def _add_standby_options(parser: argparse.ArgumentParser) -> None:
    standby = parser.add_mutually_exclusive_group()
    text = _("a second node that evaluates the rules and sends notifications (default: unchanged)")
    standby.add_argument("--standby", metavar="NODE", help=text)
    standby.add_argument("--no-standby", dest="standby", action="store_const", const="", help=_("use no standby node"))


def _add_receiver_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that describe the receivers. Omitted options are None, meaning unchanged."""
    text = _("an email recipient; can be repeated; “” removes all")
    parser.add_argument("--mail", action="append", metavar="ADDRESS", help=text)
    text = _("a webhook URL; can be repeated; “” removes all")
    parser.add_argument("--hook", action="append", metavar="URL", help=text)
    text = _(
        "like --hook, but read the URL from the first line of this file (- for standard input), which keeps "
        "it out of the process list"
    )
    parser.add_argument("--hook-file", action="append", metavar="FILE", help=text)
    for name, text in {
        "server": _("the SMTP server, such as mail.example.org:587"),
        "sender": _("the sender address"),
        "user": _("the SMTP user"),
    }.items():
        parser.add_argument(f"--{name}", metavar=name.upper(), help=text)
    text = _("read the SMTP password from the first line of this file (- for standard input; default: unchanged)")
    parser.add_argument("--password-file", metavar="FILE", default="", help=text)
    parser.add_argument("--tls", action=argparse.BooleanOptionalAction, help=_("require TLS for email"))


def _add_setup_commands(commands: CommandGroup) -> None:
    setup = commands.add_command(
        "setup", _("set up Prometheus on all nodes, or add what is missing"), "run:setup", runs_plan=True
    )
    setup.add_argument(
        "central_node",
        nargs="?",
        default="",
        metavar="NODE",
        help=_("the node that runs the central Prometheus server"),
    )
    _add_standby_options(setup)
    setup.add_argument("--days", type=non_negative_int, metavar="N", help=_("retention time in days (default: 15)"))
    text = _("retention size per node, such as 20G; 0 for no limit")
    setup.add_argument("--retention-size", metavar="SIZE", help=text)
    text = _("IP addresses or networks that may query Prometheus besides the nodes, separated by commas")
    setup.add_argument("--allow", metavar="ADDRESSES", help=text)
    commands.add_command(
        "sync-targets",
        _("sync the scrape targets with the cluster's current nodes"),
        "run:sync_targets",
        runs_plan=True,
    )
    commands.add_command(
        "remove", _("remove the Prometheus setup that the application manages"), "run:remove", runs_plan=True
    )
