"""The parser of the `storage` commands."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _


def add_commands(parser: ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.cluster.storage", add_common_options)
    commands.add_command("show", _("show the disks, the volumes on them, and the usable space"), "cli:show")
    _add_space_command(commands)
    _add_replace_disk(commands)


def _add_space_command(commands: CommandGroup) -> None:
    text = _("add blank disks to a volume, or room that is unused")
    command = commands.add_command("add-space", text, "add_space.cli:add_space", runs_plan=True)
    command.add_argument("volume", metavar="VOLUME", help=_("the volume's name"))
    command.add_argument("disks", nargs="*", metavar="NODE:DISK", help=_("for example node1:/dev/sdb"))
    command.add_argument("--all-blank", action="store_true", help=_("use all blank disks"))
    command.add_argument("--size", default="", help=_("the new size of a failover volume (default: all the room)"))
    questions = command.add_mutually_exclusive_group()
    questions.add_argument("--estimate", action="store_true", help=_("only show what the disks would gain"))
    text = _("only show which disks would add this much space, such as 4TB")
    questions.add_argument("--what-to-buy", default="", metavar="SIZE", help=text)


def _add_replace_disk(commands: CommandGroup) -> None:
    summary = _("replace a dead or dying disk, or continue doing so")
    parser = commands.add_command("replace-disk", summary, "replace_disk.cli:replace_disk", runs_plan=True)
    parser.add_argument("node", metavar="NODE", help=_("the node that has the disk"))
    old_help = _("the old disk's serial number or device (default: the node's only faulty disk)")
    parser.add_argument("disk", nargs="?", default="", metavar="DISK", help=old_help)
    choice = parser.add_mutually_exclusive_group()
    new_help = _("the new disk's serial number or device (default: the node's only blank disk)")
    choice.add_argument("--new", default="", metavar="DISK", help=new_help)
    take_out_help = _("only take the old disk out of service, so that the new one can have its slot")
    choice.add_argument("--take-out", action="store_true", help=take_out_help)
