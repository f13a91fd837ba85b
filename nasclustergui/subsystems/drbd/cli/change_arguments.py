"""The arguments of the commands that change a resource."""

from argparse import ArgumentParser, ArgumentTypeError

from nasclustergui.console.commands import CommandGroup, non_negative_int
from nasclustergui.core.i18n import _


def add_change_commands(commands: CommandGroup) -> None:
    _add_create(commands)
    _add(commands, "delete", _("take a resource down and remove its metadata and configuration"))
    for name, text in {
        "up": _("attach and connect a resource"),
        "down": _("disconnect and detach a resource"),
        "connect": _("resume replication"),
        "disconnect": _("stop replication"),
        "attach": _("attach a detached disk again"),
    }.items():
        _add_optional_node(_add(commands, name, text), _("the node (default: all nodes of the resource)"))
    _add_roles(commands)
    _add_sync(commands)
    _add(commands, "resize", _("grow a resource and its file system after its disks were enlarged"))
    new_disk = _("the new disk, as NODE:DEVICE")
    replace = _add(commands, "replace-disk", _("replace a backing disk and resynchronise it"), disk=new_disk)
    replace.add_argument("--volume", type=non_negative_int, metavar="N", help=_("the volume, if there are several"))
    _add_overwrite(replace)


def _add(commands: CommandGroup, name: str, text: str, **positionals: str) -> ArgumentParser:
    handler = f"cli.changes:{name.replace('-', '_')}"
    arguments = {"resource": _("the name of the DRBD resource"), **positionals}
    return commands.add_command(name, text, handler, arguments, runs_plan=True)


def _add_optional_node(parser: ArgumentParser, text: str) -> None:
    parser.add_argument("node", metavar="NODE", nargs="?", default="", help=text)


def _add_overwrite(parser: ArgumentParser) -> None:
    parser.add_argument("--overwrite", action="store_true", help=_("wipe a disk that holds data"))


def _address_pair(text: str) -> list[str]:
    addresses = [address.strip() for address in text.split(",")]
    if len(addresses) != 2 or not all(addresses):
        raise ArgumentTypeError(_("expected two addresses, separated by a comma"))
    return addresses


def _add_create(commands: CommandGroup) -> None:
    create = _add(commands, "create", _("mirror two disks and start the first sync"))
    create.add_argument("disks", metavar="NODE:DEVICE", nargs=2, help=_("the disks; the first node becomes primary"))
    addresses_help = _("the nodes' replication addresses (default: those in the profile)")
    create.add_argument("--addresses", metavar="IP,IP", type=_address_pair, default=("", ""), help=addresses_help)
    protocol_help = _("the replication protocol (default: C, synchronous)")
    create.add_argument("--protocol", type=str.upper, choices=("A", "B", "C"), default="C", help=protocol_help)
    create.add_argument("--port", type=non_negative_int, help=_("the TCP port (default: the first free one from 7788)"))
    create.add_argument(
        "--minor", type=non_negative_int, help=_("the device's minor number (default: the first free one)")
    )
    _add_overwrite(create)


def _add_roles(commands: CommandGroup) -> None:
    new_primary = _("the node that becomes primary")
    promote = _add(commands, "promote", _("make a node primary"), node=new_primary)
    promote.add_argument(
        "--mount-point", metavar="PATH", default="", help=_("mount the device at this path afterwards")
    )
    force_help = _("promote even if the node is behind or its peer may be primary; this can lose data")
    promote.add_argument("--force", action="store_true", help=force_help)
    demote = _add(commands, "demote", _("unmount the device and make a node secondary"))
    _add_optional_node(demote, _("the node (default: the primary)"))
    _add(commands, "switch-over", _("move the primary role and the mounts to another node"), node=new_primary)
    _add(commands, "enable-dual-primary", _("make both nodes primary, for a cluster file system"))
    disable = _add(commands, "disable-dual-primary", _("allow only one primary"))
    _add_optional_node(disable, _("the node that stays primary"))


def _add_sync(commands: CommandGroup) -> None:
    acting_node = _("the node that runs the command (default: the first suitable one)")
    _add_optional_node(_add(commands, "verify", _("start comparing the copies block by block")), acting_node)
    _add(commands, "stop-verify", _("stop a running verification"))
    repair = _add(commands, "repair", _("overwrite the blocks that a verification found to differ"))
    source_help = _("the node with the correct data (default: the primary)")
    repair.add_argument("--source", dest="node", metavar="NODE", default="", help=source_help)
    _add(commands, "first-sync", _("copy a newly added volume from the primary"))
    _add_optional_node(_add(commands, "pause-sync", _("pause a resync")), acting_node)
    _add(commands, "resume-sync", _("resume a paused resync"))
    _add(commands, "limit-sync", _("limit the speed of a resync"), rate=_("the rate per second, such as 50M"))
    commands.add_command(
        "wait",
        _("wait for the end of a resync or verification; fail unless the copies are in sync"),
        "cli.wait:wait",
        {"resource": _("the name of the DRBD resource")},
    )
