"""The parser for `balancer …`. It is built on every command-line run, so it must stay cheap to import.

A handler is named as "module:function". `runs_plan=True` marks a command that builds a plan and can change the cluster.
"""

import argparse
from functools import partial

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.console.path_arguments import set_local_when
from nasclustergui.core.i18n import _

PRESETS = ("web", "api", "smb", "nfs")


def add(parser: argparse.ArgumentParser) -> None:
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"), __name__, add_common_options
    )
    name = {"name": _("the name of the load balancer")}
    commands.add_command(
        "list", _("list the load balancers and how many of their servers are up"), "run:list_balancers"
    )
    commands.add_command("show", _("show a load balancer and its servers"), "run:show", name)
    create = commands.add_command(
        "create", _("create a load balancer on all HAProxy nodes"), "run:create", name, runs_plan=True
    )
    text = _("start from the settings for a web UI, an API, SMB or NFS")
    create.add_argument("--preset", choices=PRESETS, default="", help=text)
    _add_spec_options(create)
    _add_spec_options(
        commands.add_command(
            "set",
            _("change the given settings and keep the rest"),
            "run:change",
            name,
            runs_plan=True,
        )
    )
    commands.add_command(
        "delete", _("delete a load balancer; its clients are no longer served"), "run:delete", name, runs_plan=True
    )
    _add_server_commands(commands, name | {"server": _("the name of the backend server")})
    _add_follow_commands(commands, name)
    _add_version_commands(commands)
    _add_config_commands(commands)
    _add_service_commands(commands)
    _add_vip_commands(commands)


def _add_follow_commands(commands: CommandGroup, name: dict[str, str]) -> None:
    text = _("send clients only to the healthy instances of a registered service")
    arguments = name | {"service": _("the name of the service")}
    follow = commands.add_command("follow", text, "following:follow", arguments, runs_plan=True)
    text = _("where the service is registered (default: the cluster's key-value store)")
    follow.add_argument("--store", choices=("consul", "etcd"), help=text)
    commands.add_command(
        "unfollow",
        _("stop following a registered service and use only the servers in haproxy.cfg"),
        "following:unfollow",
        name,
        runs_plan=True,
    )


def _add_spec_options(parser: argparse.ArgumentParser) -> None:
    """Add the options for a load balancer's settings.

    An omitted option is None, which keeps the preset, current or default value.
    """
    group = parser.add_argument_group(_("load balancer settings"))
    text = _("listen address, such as 10.0.0.100:8080 or :443; can be repeated")
    group.add_argument("--bind", dest="binds", action="append", metavar="ADDRESS", help=text)
    text = _("backend server, such as node1=10.0.0.11:8080; can be repeated")
    group.add_argument("--server", dest="servers", action="append", metavar="SERVER", help=text)
    group.add_argument(
        "--mode", choices=("http", "tcp"), help=_("http inspects requests, tcp forwards connections unchanged")
    )
    group.add_argument(
        "--path", metavar="PATH", help=_("handle only requests below this path, such as /api; requires --frontend")
    )
    group.add_argument("--frontend", metavar="NAME", help=_("the frontend that routes requests for the path"))
    group.add_argument("--balance", metavar="ALGORITHM", help=_("balancing algorithm, such as leastconn"))
    group.add_argument("--check", metavar="CHECK", help=_("health check: tcp, or an HTTP path such as /health"))
    group.add_argument(
        "--expect", metavar="STATUS", help=_("expected HTTP status of the health check, such as 200-399")
    )
    group.add_argument("--certificate", metavar="FILE", help=_("enable TLS with this PEM file on the HAProxy nodes"))
    set_local_when(parser, "certificate", lambda _options: False)
    group.add_argument("--redirect", action=argparse.BooleanOptionalAction, help=_("redirect http to https"))
    text = _("keep each client on the same server, by source address or cookie")
    group.add_argument("--sticky", choices=("source", "cookie", "no"), help=text)
    text = _("timeout, such as client=30s; can be repeated")
    group.add_argument("--timeout", dest="timeouts", action="append", metavar="TIMEOUT", help=text)
    text = _("comment to write above the section in haproxy.cfg")
    group.add_argument("--comment", metavar="TEXT", help=text)


def _add_server_commands(commands: CommandGroup, names: dict[str, str]) -> None:
    change = partial(commands.add_command, runs_plan=True)
    add = change(
        "add-server",
        _("add a backend server"),
        "run:add_server",
        names | {"address": _("address and port, such as 10.0.0.11:8080")},
    )
    add.add_argument("--weight", type=int, metavar="N", help=_("weight, relative to the other servers"))
    add.add_argument("--backup", action="store_true", help=_("use this server only if all others are down"))
    change("remove-server", _("remove a backend server"), "run:remove_server", names)
    change("drain", _("drain a server: it keeps its sessions, but gets no new clients"), "run:set_server_state", names)
    change("maint", _("put a server into maintenance: no traffic and no health checks"), "run:set_server_state", names)
    change("ready", _("enable a server after drain or maintenance"), "run:set_server_state", names)
    weight = change("weight", _("set the weight of a server"), "run:set_weight", names)
    weight.add_argument("weight", type=int, metavar="N", help=_("0 to 256, relative to the other servers"))


def _add_version_commands(commands: CommandGroup) -> None:
    change = partial(commands.add_command, runs_plan=True)
    change("confirm", _("confirm the pending configuration"), "run:confirm")
    change("rollback", _("roll back the pending configuration"), "run:rollback")
    commands.add_list_command("version", _("list the previous configurations"), "run:versions")
    version = {"version": _("a version from “balancer version list”")}
    change("restore", _("restore a previous configuration, pending confirmation"), "run:restore", version)
    drift = change(
        "drift",
        _("show configuration drift between HAProxy nodes, and between files and running processes"),
        "run:drift",
    )
    drift.add_argument(
        "--from",
        dest="source",
        metavar="NODE",
        default="",
        help=_("copy this node's configuration to all HAProxy nodes"),
    )


def _add_config_commands(commands: CommandGroup) -> None:
    config = commands.subgroup("config", _("show, check or replace the whole HAProxy configuration"))
    text = _("print the configuration with secrets masked")
    show = config.add_command("show", text, "configuration:show")
    show.add_argument(
        "--node", metavar="NODE", default="", help=_("print this node's configuration if the nodes differ")
    )
    show.add_argument("--reveal", action="store_true", help=_("print it byte for byte, including secrets, for editing"))
    file = {"file": _("the new configuration; - for standard input")}
    config.add_command("check", _("validate a file with HAProxy on all nodes"), "configuration:check", file)
    config.add_command(
        "apply", _("load a file on all nodes, pending confirmation"), "configuration:apply", file, runs_plan=True
    )


def _add_service_commands(commands: CommandGroup) -> None:
    node = {"node": _("an HAProxy node")}
    commands.add_command("start", _("start HAProxy on a node"), "run:start", node, runs_plan=True)
    commands.add_command("stop", _("stop HAProxy on a node"), "run:stop", node, runs_plan=True)
    commands.add_list_command(
        "frontend",
        _("show the sessions, limits and requests of each frontend"),
        "statistics:frontends",
    )
    commands.add_list_command(
        "queue",
        _("show the queues, retries and downtime of load balancers and servers"),
        "statistics:queues",
    )
    commands.add_list_command(
        "certificate",
        _("list the TLS certificates in use and their expiry dates"),
        "statistics:certificates",
    )


def _add_vip_commands(commands: CommandGroup) -> None:
    vips = commands.subgroup("vip", _("manage virtual IPs"))
    name = {"name": _("the name of the virtual IP")}
    vips.add_command("list", _("list the virtual IPs and the nodes that hold them"), "run:list_vips")
    vips.add_show_command(_("show a virtual IP"), "run:list_vips")
    change = partial(vips.add_command, runs_plan=True)
    set_vip = change(
        "set",
        _("create or change a virtual IP"),
        "run:set_vip",
        name | {"address": _("address with prefix length, such as 10.0.0.100/24")},
    )
    set_vip.add_argument("nodes", nargs="+", metavar="NODE", help=_("the nodes that may hold it, preferred node first"))
    text = _("VRRP router ID, 1 to 255 (default: the current or an unused one)")
    set_vip.add_argument("--router-id", type=int, default=0, metavar="N", help=text)
    change("delete", _("delete a virtual IP from all nodes"), "run:delete_vip", name)
    text = _("simulate a failure of the node that holds the virtual IP and measure the outage")
    change("test-failover", text, "run:failover_test", name)
    target = {"node": _("the target node")}
    change("move", _("move a virtual IP to another node"), "run:move_vip", name | target)
