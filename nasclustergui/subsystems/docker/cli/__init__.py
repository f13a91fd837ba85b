"""The parser for `docker …`, modelled on Docker's own commands. It is built on every command-line run."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options, non_negative_int
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.docker.cli import stack_parser
from nasclustergui.subsystems.docker.flags import FORM_FLAGS


def add(parser: argparse.ArgumentParser) -> None:
    commands = CommandGroup(
        parser.add_subparsers(dest="kind", required=True, metavar="COMMAND"), __name__, add_common_options
    )
    _add_list_commands(commands)
    commands.add_nested_command(
        group="service",
        name="show",
        help_text=_("show a service's settings, its tasks and their errors"),
        handler="run:show",
        positionals=_positional_help("service"),
    )
    for line, text in _simple_commands().items():
        kind, action, *options = line.split()
        group_help = _("manage the swarm: init, join, leave …")  # the only group without a `list` command
        commands.add_nested_command(
            group=kind,
            name=action,
            help_text=text,
            handler="run:change",
            positionals=_positional_help(*options, action=action),
            runs_plan=True,
            group_help=group_help,
        )
    _add_commands_with_options(commands)
    _add_access_commands(commands)
    stack_parser.add_commands(commands)


def _add_list_commands(commands: CommandGroup) -> None:
    """Add a group of commands for each kind of object, starting with its `list` and `show` commands."""
    groups = {
        "service": (_("manage services: create, set, scale, roll back …"), _("list the services")),
        "stack": (_("manage stacks from Compose files: deploy, diff …"), _("list the stacks")),
        "node": (_("manage swarm nodes: drain, promote, label …"), _("list the swarm nodes")),
        "container": (
            _("manage the containers on each node: start, stop, convert to a service …"),
            _("list the containers"),
        ),
        "network": (_("manage swarm networks"), _("list the networks")),
        "secret": (_("manage swarm secrets"), _("list the secrets")),
        "config": (_("manage swarm configs"), _("list the configs")),
        "volume": (_("manage the volumes on each node"), _("list the Docker volumes")),
    }
    for kind, (group_text, text) in groups.items():
        commands.add_nested_command(kind, "list", text, "run:list_objects", group_help=group_text)
    for kind, text in {
        "stack": _("show a stack"),
        "node": _("show a swarm node"),
        "container": _("show a container"),
        "network": _("show a network"),
        "secret": _("show a secret, without its value"),
        "config": _("show a config, without its content"),
        "volume": _("show a Docker volume"),
    }.items():
        commands.subgroup(kind).add_show_command(text, "run:list_objects")


def _positional_help(*options: str, action: str = "") -> dict[str, str]:
    """Return the help of each positional argument. The `action` "create" takes a name that does not exist yet."""
    name = _("the name of the new object") if action == "create" else _("the name, as shown by “list”")
    file = _("a file, or “-” for standard input")
    return {option: file if option == "file" else name for option in options}


def _simple_commands() -> dict[str, str]:
    """Return the commands that take only positional arguments, as "GROUP COMMAND ARGUMENT…" → help text."""
    return {
        "service rollback service": _("roll back the last change of a service"),
        "service restart service": _("replace a service's tasks, keeping its settings and image"),
        "service pull service": _("update a service to the registry's current image for its tag"),
        "service delete service": _("stop and delete a service"),
        "node promote node": _("promote a node to manager"),
        "node demote node": _("demote a node to worker"),
        "node drain node": _("move a node's tasks to other nodes and assign it no new ones"),
        "node pause node": _("keep a node's tasks, but assign it no new ones"),
        "node activate node": _("assign tasks to a node again"),
        "swarm leave node": _("remove a node from the swarm; its tasks move to other nodes"),
        "swarm rotate-tokens": _("rotate the join tokens; the old ones become invalid"),
        "swarm force-new-cluster node": _("force a new cluster from this manager after a permanent loss of quorum"),
        "container start name": _("start a container"),
        "container stop name": _("stop a container"),
        "container restart name": _("restart a container"),
        "container delete name": _("delete a container and the files written inside it"),
        "network create name": _("create a network for services and containers"),
        "network delete name": _("delete a network"),
        "secret create name file": _("create a secret from a file"),
        "secret delete name": _("delete a secret"),
        "config create name file": _("create a config from a file"),
        "config delete name": _("delete a config"),
        "volume delete name": _("delete a volume and its data"),
    }


def _add_commands_with_options(commands: CommandGroup) -> None:
    services = commands.subgroup("service")
    for action, text in {
        "create": _("create a service"),
        "set": _("change the given settings and keep the rest"),
    }.items():
        _add_spec_options(
            services.add_command(
                action,
                text,
                "run:create_or_update_service",
                _positional_help("service", action=action),
                runs_plan=True,
            )
        )
    text = _("convert a container to a swarm service; the container is stopped and kept")
    _add_spec_options(
        commands.add_nested_command(
            group="container",
            name="convert",
            help_text=text,
            handler="run:convert_container",
            positionals=_positional_help("name"),
            runs_plan=True,
        )
    )
    scale = services.add_command(
        "scale", _("set the number of replicas"), "run:change", _positional_help("service"), runs_plan=True
    )
    scale.add_argument("replicas", type=int, metavar="N", help=_("the number of replicas"))
    rebalance = services.add_command(
        "rebalance",
        _("rebalance tasks evenly across the nodes"),
        "run:change",
        runs_plan=True,
    )
    rebalance.add_argument("services", nargs="*", metavar="SERVICE", help=_("the services to rebalance (default: all)"))
    label = commands.add_nested_command(
        group="node",
        name="label",
        help_text=_("set node labels, which placement constraints can refer to"),
        handler="run:label",
        positionals=_positional_help("node"),
        runs_plan=True,
    )
    label.add_argument("labels", nargs="+", metavar="LABEL", help=_("a label such as disk=ssd; “disk=” removes it"))
    swarm = commands.subgroup("swarm")
    init = swarm.add_command(
        "init",
        _("create a swarm with this node as its manager"),
        "run:change",
        {"node": _("a node of the profile")},
        runs_plan=True,
    )
    init.add_argument("--address", metavar="ADDRESS", default="", help=_("the address to advertise to the other nodes"))
    join = swarm.add_command("join", _("join nodes to the swarm"), "run:change", runs_plan=True)
    join.add_argument("nodes", nargs="+", metavar="NODE", help=_("node names from the profile"))
    join.add_argument("--manager", action="store_true", help=_("join as managers instead of workers"))
    logs = commands.add_command("logs", _("show container logs, with the node of each line"), "run:logs")
    logs.add_argument("services", nargs="*", metavar="SERVICE", help=_("show the logs of all tasks of these services"))
    logs.add_argument(
        "--container", metavar="NAME", default="", help=_("show the log of a container instead, such as node1/web")
    )
    logs.add_argument("--follow", action="store_true", help=_("keep printing new entries"))
    logs.add_argument(
        "--tail",
        type=non_negative_int,
        default=500,
        metavar="N",
        help=_("show the last N lines of each log (default: 500)"),
    )


def _add_access_commands(commands: CommandGroup) -> None:
    """Add the commands that need a secret. Secrets are never options, since those appear in the process list."""
    registry = {"registry": _("HOST or HOST:PORT; docker.io for Docker Hub")}
    text = _("log the managers in to a registry, so that services can use private images")
    login = commands.add_nested_command(
        group="registry",
        name="login",
        help_text=text,
        handler="access:login",
        positionals=registry,
        runs_plan=True,
        group_help=_("manage access to image registries"),
    )
    login.add_argument("--username", required=True, metavar="NAME", help=_("the registry user name"))
    text = _("log in on this node instead of the managers; can be repeated")
    login.add_argument("--node", dest="nodes", action="append", default=[], metavar="NODE", help=text)
    text = _("read the password from this file instead of the terminal or standard input")
    login.add_argument("--password-file", dest="secret_file", default="", metavar="FILE", help=text)

    unlock = commands.add_nested_command(
        "swarm", "unlock", _("unlock locked managers with the unlock key"), "access:unlock", runs_plan=True
    )
    unlock.add_argument("nodes", nargs="*", metavar="NODE", help=_("the managers to unlock (default: all)"))
    text = _("read the key from this file instead of the terminal or standard input")
    unlock.add_argument("--key-file", dest="secret_file", default="", metavar="FILE", help=text)

    commands.add_nested_command(
        group="container",
        name="shell",
        help_text=_("open a shell in a container"),
        handler="access:shell",
        positionals=_positional_help("name"),
    )


def _add_spec_options(parser: argparse.ArgumentParser) -> None:
    """Add Docker's own service flags. An omitted flag is None, which keeps the default or current value."""
    group = parser.add_argument_group(_("service settings"))
    single_help = _("for example {example}")
    repeated_help = _("for example {example}; can be repeated, and replaces the existing list")
    for name, flag in FORM_FLAGS.items():
        if name == "name":  # a positional argument
            continue
        action, text = ("append", repeated_help) if flag.is_repeatable else ("store", single_help)
        text = text.format(example=flag.example).replace("%", "%%")
        # The prefix in `dest` keeps these apart from the command's other options.
        group.add_argument(f"--{name}", action=action, dest=f"service_flag_{name}", metavar="VALUE", help=text)
