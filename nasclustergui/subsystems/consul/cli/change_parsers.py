"""The parsers of the `consul` commands that change services, members, sessions and servers."""

from functools import partial

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.services.options import add_definition_options, add_nodes_option
from nasclustergui.subsystems.consul.cli.options import add_datacenter_option


def add_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_command, runs_plan=True)
    node = {"node": _("the node's name in the profile or in Consul")}
    add_definition_options(add("register", _("register a service with the nodes' agents"), "cli.changes:register"))
    service = {"service": _("the service's name or an instance ID")}
    add_nodes_option(add("deregister", _("deregister a service"), "cli.changes:deregister", service))
    _add_maintenance_commands(commands, node)
    add("force-leave", _("remove an agent that has failed or left"), "cli.changes:force_leave", node)
    session = {"session": _("the session's ID, or its first 8 characters")}
    destroy = commands.add_nested_command(
        group="session",
        name="delete",
        help_text=_("end a session and free its locks"),
        handler="cli.changes:destroy_session",
        positionals=session,
        runs_plan=True,
    )
    add_datacenter_option(destroy)
    _add_snapshot_commands(commands)
    recover = add("recover", _("recover from lost quorum by starting the stopped servers"), "cli.changes:recover")
    rebuild = _("remove the missing servers from the Raft configuration and rebuild the quorum from the running ones")
    recover.add_argument("--rebuild", action="store_true", help=rebuild)
    _add_request_command(commands)


def _add_maintenance_commands(commands: CommandGroup, node: dict[str, str]) -> None:
    group_text = _("withdraw a node or an instance from service discovery")
    add = partial(commands.add_nested_command, "maintenance", runs_plan=True, group_help=group_text)
    enable = add("enable", _("start maintenance mode"), "cli.changes:enable_maintenance", node)
    enable.add_argument("--reason", default="", help=_("a note for other administrators"))
    disable = add("disable", _("end maintenance mode"), "cli.changes:disable_maintenance", node)
    for parser in (enable, disable):
        parser.add_argument("--service", metavar="ID", default="", help=_("only this instance, not the whole node"))


def _add_snapshot_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_nested_command, "snapshot", group_help=_("save, verify and restore snapshots"))
    file = {"file": _("a file on this workstation")}
    save = add("save", _("save a datacenter's state"), "snapshots.cli:save", file, runs_plan=True)
    save.add_argument("--stale", action="store_true", help=_("if there is no leader, save a server's last known state"))
    add("inspect", _("verify a snapshot and show when it was taken"), "snapshots.cli:inspect", file)
    restore = add("restore", _("replace a datacenter's state"), "snapshots.cli:restore", file, runs_plan=True)
    restore.add_argument("--sha256", default="", help=_("the checksum that the file must have"))
    backup = restore.add_mutually_exclusive_group()
    backup_text = _("where to save the current state first (default: in the home directory)")
    backup.add_argument("--backup", metavar="FILE", default="", help=backup_text)
    backup.add_argument("--no-backup", action="store_true", help=_("do not save the current state first"))
    for parser in (save, restore):
        add_datacenter_option(parser)


def _add_request_command(commands: CommandGroup) -> None:
    text = _("send one request of an exported plan to Consul's HTTP API")
    add = commands.add_command("request", text, "cli.request:send", runs_plan=True).add_argument
    add("method", metavar="METHOD", choices=("PUT", "DELETE"), help=_("PUT or DELETE"))
    add("path", metavar="PATH", help=_("the endpoint, without percent-encoding"))
    add("parameters", metavar="NAME=VALUE", nargs="*", help=_("a query parameter"))
    add("--agent", metavar="NODE", default="", help=_("the node whose agent receives it (default: any)"))
    add("--data", metavar="JSON", default="null", help=_("the request's body"))
