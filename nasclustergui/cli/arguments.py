"""The argument parser for the window's options and all commands."""

import argparse
from collections.abc import Container, Mapping, Sequence
from importlib import import_module

from nasclustergui import __version__
from nasclustergui.cluster.nodes.cli.parser import add_node_commands
from nasclustergui.console.commands import (
    CommandGroup,
    add_common_options,
    add_global_options,
    add_positional_words,
    non_negative_int,
    non_negative_seconds,
)
from nasclustergui.console.parser import CommandParser, JsonParser, arguments_before_double_dash
from nasclustergui.core.i18n import _
from nasclustergui.core.settings import THEMES
from nasclustergui.recording import DEMO_RECORDING_NAME, OPTIONAL_PARTS, RECORDING_SUFFIX
from nasclustergui.registry import registry_entries

# The commands that earlier releases wrote into exported scripts under another name. Each key ends with the first
# option that those scripts pass.
_EXPORTED_COMMANDS: dict[tuple[str, ...], tuple[str, ...]] = {
    ("consul", "checks", "--failing"): ("consul", "check", "list", "--failing"),
    ("etcd", "del-prefix", "--cluster"): ("etcd", "delete-prefix", "--cluster"),
}


def language_option(argv: Sequence[str]) -> str | None:
    """Return the value of --language, which is needed to translate the parser's own texts."""
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--language", nargs="?")
    language: str | None = parser.parse_known_args(arguments_before_double_dash(argv))[0].language
    return language


def expand_recording_argument(argv: Sequence[str]) -> Sequence[str]:
    """Treat a recording file as first argument, as passed by a double click, like `--recording FILE`."""
    return ("--recording", *argv) if argv and argv[0].lower().endswith(RECORDING_SUFFIX) else argv


def update_exported_command(argv: Sequence[str]) -> Sequence[str]:
    """Give a line from an earlier release's exported script the command's current name."""
    start = tuple(argv[:3])
    return (*_EXPORTED_COMMANDS.get(start, start), *argv[3:])


def build_parser(json: bool = False, argv: Container[str] | None = None) -> CommandParser:
    """Build the parser. `options.command` is the first word of the command, or None for the window.

    Args:
        json: Report usage errors as JSON.
        argv: The arguments to be parsed. Subsystems that they do not name are skipped for speed.
    """
    parser_class = JsonParser if json else CommandParser
    parser = parser_class(
        prog="nasclustergui",
        description=_("Manage a cluster of NAS machines. Without a command, opens the window."),
        epilog=_(
            "“nasclustergui help” lists the manual's topics. For exit statuses, see “nasclustergui help command-line”."
        ),
    )
    help_text = _("show the version and exit")
    parser.add_argument("--version", action="version", version=f"%(prog)s {__version__}", help=help_text)
    add_global_options(parser, cluster="", language="")
    window = parser.add_argument_group(_("window options"))
    window.add_argument("--theme", choices=THEMES, default="", help=_("override the theme in the settings"))
    window.add_argument("--smoke", action="store_true", help=_("open the window, read the cluster once, and exit"))
    window.add_argument("--page", default="", help=argparse.SUPPRESS)
    window.add_argument("--shot", metavar="FILE", default="", help=_("with --smoke: save a screenshot of the window"))
    _add_recording_options(parser)
    commands = parser.add_subparsers(dest="command", title=_("commands"), metavar="COMMAND")
    status = commands.add_parser("status", help=_("show the status of the whole cluster"))
    add_common_options(status, runs_plan=False)
    check_help = _("print nothing if healthy, otherwise one line; exit like a monitoring plugin with 0, 1, 2 or 3")
    status.add_argument("--check", action="store_true", help=check_help)
    timeout_help = _("with --check: exit with 3 if the cluster cannot be read within this time (default: 30)")
    status.add_argument("--timeout", type=non_negative_seconds, metavar="SECONDS", help=timeout_help)
    # Internal: the window runs this to show each cluster's health in its list of clusters.
    status.add_argument("--health-probe", action="store_true", help=argparse.SUPPRESS)
    alerts = commands.add_parser("alerts", help=_("list the current problems, most severe first"))
    alerts.set_defaults(handler="nasclustergui.cli.status:list_alerts")
    add_common_options(alerts, runs_plan=False)
    _add_timeline_arguments(commands.add_parser("timeline", help=_("list past events, oldest first")))
    _add_probe_arguments(
        commands.add_parser("probe", help=_("check every share, volume and service as a client would"))
    )
    _add_access_arguments(commands.add_parser("access", help=_("show who reaches which data, and the listening ports")))
    _add_usage_arguments(commands.add_parser("usage", help=_("show what fills a volume or share")))
    for entry in registry_entries():
        if entry.cli_help:
            service = commands.add_parser(entry.subsystem_id, help=entry.cli_help)
            if argv is None or entry.subsystem_id in argv:
                import_module(f"{entry.package}.cli").add(service)
    node_parser = commands.add_parser("node", help=_("manage nodes: list, add, promote, drain, logs …"))
    if argv is None or "node" in argv:
        parsers = node_parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
        add_node_commands(CommandGroup(parsers, "nasclustergui", add_common_options))
    cluster = commands.add_parser("cluster", help=_("shut down, start, back up or restore the whole cluster"))
    if argv is None or "cluster" in argv:
        import_module("nasclustergui.cluster.parser").add_commands(cluster)
    storage = commands.add_parser("storage", help=_("show disks and usable space, add space, or replace a disk"))
    if argv is None or "storage" in argv:
        import_module("nasclustergui.cluster.storage.parser").add_commands(storage)
    failover = commands.add_parser("failover-volume", help=_("manage failover volumes for fast shares"))
    if argv is None or "failover-volume" in argv:
        import_module("nasclustergui.subsystems.share.failover.arguments").add_commands(failover)
    restore = commands.add_parser("restore", help=_("browse snapshots and backups, and restore files from them"))
    if argv is None or "restore" in argv:
        import_module("nasclustergui.cluster.file_server.restore.parser").add_commands(restore)
    certificates = commands.add_parser("certificates", help=_("list, renew and issue etcd's certificates"))
    if argv is None or "certificates" in argv:
        import_module("nasclustergui.subsystems.etcd.certificates.cli.parser").add_commands(certificates)
    services = commands.add_parser("services", help=_("list, register and deregister services in Consul or etcd"))
    if argv is None or "services" in argv:
        import_module("nasclustergui.cluster.services.cli.parser").add_commands(services)
    _add_service_arguments(commands.add_parser("add-service", help=_("install and set up a service on the cluster")))
    store = commands.add_parser(
        "store", help=_("copy the cluster's key-value data between etcd and Consul, and switch over")
    )
    if argv is None or "store" in argv:
        import_module("nasclustergui.cluster.store_switch.parser").add_commands(store)
    _add_setup_arguments(commands.add_parser("setup", help=_("set up a cluster on freshly installed machines")))
    _add_drift_arguments(commands.add_parser("drift", help=_("show, enforce, adopt or ignore configuration drift")))
    _add_discovery_arguments(
        commands.add_parser(
            "discovery", help=_("list cluster services that run on the nodes but that the application does not check")
        )
    )
    _add_incident_arguments(commands.add_parser("incident", help=_("export an incident bundle to share with others")))
    _add_audit_commands(commands.add_parser("audit", help=_("show or verify the audit log")))
    _add_profile_commands(commands.add_parser("profile", help=_("manage the cluster profiles on this workstation")))
    _add_completion_arguments(commands.add_parser("completion", help=_("print a script for tab completion in a shell")))
    manual = commands.add_parser("help", help=_("list the topics of the manual, or print one"))
    manual.add_argument("topic", nargs="?", metavar="TOPIC", default="", help=_("for example quotas"))
    add_common_options(manual, runs_plan=False)
    global_options = {
        option: str(action.metavar or "") if action.nargs is None else ""
        for action in parser._actions
        for option in action.option_strings
    }
    for subparser in commands.choices.values():
        _allow_global_options(subparser, global_options)
    parser.command_sections = _command_sections()
    parser.build_complete_parser = build_parser
    return parser


def _command_sections() -> dict[str, tuple[str, ...]]:
    """Return the commands under each heading of the help."""
    return {
        _("status and history"): ("status", "alerts", "timeline", "probe", "drift", "discovery", "audit", "incident"),
        _("nodes and cluster"): ("node", "cluster", "setup", "add-service"),
        _("storage, shares and backups"): (
            *("storage", "gluster", "ceph", "drbd", "failover-volume"),
            *("share", "usage", "access", "backup", "restore"),
        ),
        _("applications"): ("balancer", "docker", "k3s", "scaling"),
        _("key-value stores"): ("etcd", "consul", "services", "store", "certificates"),
        _("metrics and logs"): ("monitoring", "logs"),
        _("this workstation"): ("profile", "completion", "help"),
    }


def _add_recording_options(parser: argparse.ArgumentParser) -> None:
    """Add the recording options. They must precede the command, which may have options of the same name."""
    recorded = parser.add_argument_group(_("use a recording instead of a cluster"))
    exclusive = recorded.add_mutually_exclusive_group()
    exclusive.add_argument(
        "--recording", metavar="FILE", default="", help=_("read a .nasrec file, or a folder of them")
    )
    demo = _("use the demo recording")
    exclusive.add_argument("--demo", action="store_const", dest="recording", const=DEMO_RECORDING_NAME, help=demo)
    recorded.add_argument(
        "--at",
        metavar="TIME",
        default="",
        help=_("show this time, such as 03:12 or “2026-03-12 03:12” (default: the end)"),
    )


def _allow_global_options(parser: CommandParser, global_options: Mapping[str, str]) -> None:
    """Also accept the global options between the words of a command: `SERVICE --cluster lab show NAME`."""
    parser.leading_options = global_options
    if parser.commands is not None:
        add_global_options(parser)
        for subparser in parser.commands.choices.values():
            _allow_global_options(subparser, global_options)


def _add_timeline_arguments(parser: argparse.ArgumentParser) -> None:
    since = _("start time, such as 2h, today or “2026-11-23 14:30” (default: 3d)")
    parser.add_argument("--since", default="3d", metavar="TIME", help=since)
    parser.add_argument("--until", default="", metavar="TIME", help=_("end time, in the same formats"))
    parser.add_argument("--node", default="", metavar="NODE", help=_("show only events that name this node"))
    parser.add_argument("--severity", choices=("warning", "critical"), help=_("minimum severity"))
    parser.set_defaults(handler="nasclustergui.cli.timeline:show_timeline")
    add_common_options(parser, runs_plan=False)


def _add_completion_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("shell", choices=("bash", "zsh", "fish", "powershell"), help=_("the shell"))
    parser.epilog = _("To install the script, see “nasclustergui help command-line”.")
    parser.set_defaults(handler="nasclustergui.cli.completion:print_script", needs_cluster=False)
    add_common_options(parser, runs_plan=False)


def _add_setup_arguments(parser: argparse.ArgumentParser) -> None:
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("file", nargs="?", metavar="FILE", help=_("the cluster description, a TOML file"))
    source.add_argument("--example", action="store_true", help=_("print an example cluster description"))
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--check", action="store_true", help=_("only check the machines and their disks"))
    wipe = _("only wipe this used disk of the description; everything on it is lost")
    mode.add_argument("--wipe", metavar="NODE:DISK", help=wipe)
    trust = _("accept the host key with this verified fingerprint; may be repeated")
    parser.add_argument("--trust", action="append", metavar="FINGERPRINT", default=[], help=trust)
    password = _("read the SSH and sudo password from this file, or from standard input for -")
    parser.add_argument("--password-file", metavar="FILE", default="", help=password)
    add_common_options(parser, runs_plan=True)


def _add_access_arguments(parser: argparse.ArgumentParser) -> None:
    views = ("shares", "people", "ports")
    parser.add_argument("view", nargs="?", choices=views, default="shares", help=_("what to list (default: shares)"))
    parser.add_argument("only", nargs="?", metavar="NAME", default="", help=_("only this share, person or node"))
    parser.add_argument("--csv", action="store_true", help=_("print the result as CSV for a spreadsheet"))
    add_common_options(parser, runs_plan=False)
    parser.set_defaults(handler="nasclustergui.cluster.file_server.access.cli:show_access")


def _add_usage_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("name", metavar="NAME", help=_("a volume or an SMB share; share/NAME if both have this name"))
    parser.add_argument("folder", nargs="?", metavar="FOLDER", default="", help=_("only this folder within it"))
    parser.add_argument("--last", action="store_true", help=_("show the result of the last scan instead of scanning"))
    top = _("the number of entries of each kind (default: 10)")
    parser.add_argument("--top", type=non_negative_int, default=10, metavar="N", help=top)
    add_common_options(parser, runs_plan=False)
    parser.set_defaults(handler="nasclustergui.cluster.file_server.usage.cli:show_usage")


def _add_probe_arguments(parser: argparse.ArgumentParser) -> None:
    forget = _("first forget which services were reached before, such as after closing a firewall on purpose")
    parser.add_argument("--forget-reached", action="store_true", help=forget)
    parser.add_argument("--json", action="store_true", help=_("print the result as JSON"))
    parser.set_defaults(handler="nasclustergui.cluster.probes.cli:probe")
    commands = CommandGroup(
        parser.add_subparsers(metavar="COMMAND"), "nasclustergui.cluster.probes", add_common_options
    )
    setup_help = _("enable round trips, and create the accounts and reserved places that they need")
    commands.add_command("setup", setup_help, "cli:setup", runs_plan=True)
    commands.add_command("remove", _("disable round trips, and remove what they used"), "cli:remove", runs_plan=True)


def _add_drift_arguments(parser: argparse.ArgumentParser) -> None:
    exclusive = parser.add_mutually_exclusive_group()
    actions = {
        "enforce": _("apply the desired value to the node"),
        "adopt": _("make the node's value the desired one"),
        "ignore": _("ignore the drift; other administrators see who did so and why"),
        "stop-ignoring": _("report an ignored drift again"),
    }
    for option, help_text in actions.items():
        exclusive.add_argument(f"--{option}", metavar="ID", default="", help=help_text)
    parser.add_argument("--reason", metavar="TEXT", default="", help=_("with --ignore: the reason"))
    parser.set_defaults(handler="nasclustergui.cluster.drift.cli:drift")
    add_common_options(parser, runs_plan=True)


def _add_service_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "service", metavar="SERVICE", help=_("the service, such as ceph, docker, etcd, haproxy or keepalived")
    )
    nodes = _("the nodes to install the service on; --dry-run shows the default")
    parser.add_argument("nodes", nargs="*", metavar="NODE", default=[], help=nodes)
    parser.add_argument(
        "--binary", metavar="FILE", default="", help=_("for k3s: the path of the k3s binary on this workstation")
    )
    parser.add_argument("--sha256", metavar="CHECKSUM", default="", help=_("the published checksum of that file"))
    parser.set_defaults(handler="nasclustergui.cluster.add_service.cli:add_service")
    add_common_options(parser, runs_plan=True)


def _add_discovery_arguments(parser: argparse.ArgumentParser) -> None:
    exclusive = parser.add_mutually_exclusive_group()
    dismiss = _("dismiss the warning about an unchecked service: ceph/node1, or ceph for all nodes; may be repeated")
    exclusive.add_argument("--dismiss", action="append", metavar="KEY", default=[], help=dismiss)
    exclusive.add_argument(
        "--restore", action="append", metavar="KEY", default=[], help=_("restore a dismissed warning")
    )
    parser.add_argument("--reason", metavar="TEXT", default="", help=_("with --dismiss: the reason"))
    parser.set_defaults(handler="nasclustergui.cluster.discovery.cli.unchecked:discovery")
    add_common_options(parser, runs_plan=True)


def _add_profile_discover_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("host", metavar="HOST", help=_("any node of the cluster, such as nas1 or admin@10.0.0.1:22"))
    parser.add_argument("--save", action="store_true", help=_("save the profile; with --cluster, extend that profile"))
    parser.add_argument("--name", default="", help=_("the name of the new profile"))
    trust = _("accept the host key with this verified fingerprint; may be repeated")
    parser.add_argument("--trust", action="append", metavar="FINGERPRINT", default=[], help=trust)
    parser.add_argument("--identity", action="append", metavar="FILE", default=[], help=_("use this private SSH key"))
    parser.add_argument(
        "--known-hosts", metavar="FILE", default="", help=_("use this file instead of ~/.ssh/known_hosts")
    )
    parser.add_argument("--ssh-config", metavar="FILE", help=_("use this file instead of ~/.ssh/config"))
    parser.add_argument("--etcd-ca", metavar="FILE", default="", help=_("etcd's CA certificate on this workstation"))
    parser.add_argument("--etcd-cert", metavar="FILE", default="", help=_("a client certificate for etcd"))
    parser.add_argument("--etcd-key", metavar="FILE", default="", help=_("the private key of that certificate"))
    add_common_options(parser, runs_plan=False)


def _add_incident_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("file", metavar="FILE", help=_("the file to create, such as friday.nasrec"))
    parser.add_argument(
        "--from",
        dest="since",
        metavar="TIME",
        default="",
        help=_("start of the time range, such as 03:12 (default: an hour before its end)"),
    )
    parser.add_argument(
        "--to", dest="until", metavar="TIME", default="", help=_("end of the time range, such as 04:00 (default: now)")
    )
    without_help = _("leave out this part; may be repeated")
    parser.add_argument("--without", action="append", choices=OPTIONAL_PARTS, default=[], help=without_help)
    parser.add_argument("--anonymize", action="store_true", help=_("anonymize names and addresses"))
    replace_help = _("also replace this word, such as a customer's name; may be repeated")
    parser.add_argument("--replace", action="append", metavar="WORD", default=[], help=replace_help)
    parser.set_defaults(handler="nasclustergui.cluster.incident.cli:export_bundle")
    add_common_options(parser, runs_plan=False)


def _add_audit_commands(parser: argparse.ArgumentParser) -> None:
    subcommands = parser.add_subparsers(dest="operation", required=True, metavar="COMMAND")
    verify = subcommands.add_parser("verify", help=_("check that no line has been altered"))
    text = _("show the newest entries")
    entries = subcommands.add_parser("list", help=text, description=text)
    entries.add_argument("-n", "--number", type=int, default=20, metavar="N", help=_("number of entries (default: 20)"))
    for action in (verify, entries):
        action.add_argument("--file", default="", help=_("read this file instead of the current user's audit log"))
        add_common_options(action, runs_plan=False)


def _add_profile_commands(parser: argparse.ArgumentParser) -> None:
    subcommands = parser.add_subparsers(dest="operation", required=True, metavar="COMMAND")
    discover = subcommands.add_parser("discover", help=_("discover a cluster's nodes and services from one address"))
    _add_profile_discover_arguments(discover)
    check = subcommands.add_parser("check", help=_("validate a profile"))
    check.add_argument("file", metavar="FILE", help=_("the profile, a TOML file"))
    route = subcommands.add_parser("route", help=_("show how a host is reached: jump hosts, user and keys"))
    route.add_argument("hosts", nargs="+", metavar="HOST", help=_("a node of the profile, or an ssh destination"))
    trust = subcommands.add_parser("trust", help=_("verify and accept the nodes' host keys, or replace changed ones"))
    fingerprint_help = _("a verified fingerprint, such as SHA256:…; without one you are prompted")
    trust.add_argument("fingerprints", nargs="*", metavar="FINGERPRINT", help=fingerprint_help)
    endpoint = subcommands.add_parser("endpoint", help=_("add or remove an etcd endpoint"))
    add_positional_words(endpoint, ("add|remove", _("the action")), ("URL", _("for example https://10.0.0.1:2379")))
    store = subcommands.add_parser("store", help=_("select the cluster's key-value store, without copying any keys"))
    add_positional_words(store, ("etcd|consul", _("the key-value store")))
    round_trips = subcommands.add_parser(
        "round-trips", help=_("turn round trips on or off, without changing the cluster")
    )
    add_positional_words(round_trips, ("on|off", _("the setting")))
    role = subcommands.add_parser("role", help=_("set a node's role in the profile"))
    roles_help = _("worker: storage and containers; manager: also an etcd member; edge: containers only")
    add_positional_words(role, ("NODE", _("the node's name in the profile")), ("manager|worker|edge", roles_help))
    node = subcommands.add_parser("node", help=_("remove a node that has left the cluster from the profile"))
    add_positional_words(node, ("remove", _("the action")), ("NODE", _("the node's name in the profile")))
    old = ("OLD", _("the node's name in the profile"))
    addition = subcommands.add_parser("add-node", help=_("add a node to the profile, without checking it"))
    add_positional_words(
        addition,
        ("NEW", _("the name for the node")),
        ("HOST", _("the machine's address")),
        ("RACK", _("its rack, which may be empty")),
    )
    copy = subcommands.add_parser("copy-node", help=_("add a node to the profile, with the settings of another"))
    add_positional_words(copy, old, ("NEW", _("the name for the node")), ("HOST", _("the machine's address")))
    swap = subcommands.add_parser("replace-node", help=_("put a node in the place of another in the profile"))
    add_positional_words(swap, old, ("NEW", _("the node that takes its place")))
    for name, help_text in (
        ("node-address", _("replace a node's address in the profile only")),
        ("node-name", _("rename a node in the profile only")),
    ):
        change = subcommands.add_parser(name, help=help_text)
        add_positional_words(change, ("OLD", _("the previous value")), ("NEW", _("the new value")))
    balancer = subcommands.add_parser("balancer", help=_("list a node as an HAProxy node in the profile"))
    add_positional_words(balancer, ("add", _("the action")), ("NODE", _("the node's name in the profile")))
    for service, name in {"ceph": "Ceph", "consul": "Consul", "drbd": "DRBD", "k3s": "K3s", "share": "SMB/NFS"}.items():
        section = subcommands.add_parser(
            service, help=_("list a node for {service} in the profile").format(service=name)
        )
        verbs = "add|remove" if service == "share" else "add"
        add_positional_words(section, (verbs, _("the action")), ("NODE", _("the node's name in the profile")))
    subcommands.add_parser(
        "merge", help=_("read a profile from standard input and save it, or add its nodes to the stored profile")
    )
    subcommands.add_parser("list", help=_("list all profiles"))
    for subcommand in subcommands.choices.values():
        if subcommand is not discover:
            add_common_options(subcommand, runs_plan=False)
