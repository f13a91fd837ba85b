"""The arguments of the `share permissions` commands."""

from argparse import ArgumentParser, ArgumentTypeError, BooleanOptionalAction
from functools import partial

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_nested_command, "permissions", group_help=_("manage the permissions in an SMB share"))
    share = {"name": _("the share's name")}
    show = add("show", _("show the ACL of a folder or file"), "permissions.cli:show", share)
    change = add("set", _("change the ACL of a folder"), "permissions.cli:set_permissions", share, runs_plan=True)
    explain = add("explain", _("show what a user can do, and why"), "permissions.cli:explain", share)
    for parser in (show, change, explain):
        text = _("the path inside the share (default: its top folder)")
        parser.add_argument("path", nargs="?", default="", metavar="PATH", help=text)
    explain.add_argument("--user", required=True, metavar="NAME", help=_("the user's name"))
    _add_changes(change)
    add("setup", _("install the package that Windows ACLs need"), "permissions.cli:set_up", runs_plan=True)


def _add_changes(parser: ArgumentParser) -> None:
    add_list = partial(parser.add_argument, action="append", default=[])
    text = _("give a user or @group a level: traverse, read, write, modify, full (Windows), none (POSIX); repeatable")
    add_list("--allow", type=_name_and_level, metavar="NAME=LEVEL", help=text)
    add_list("--deny", type=_name_and_level, metavar="NAME=LEVEL", help=_("deny a level (Windows); repeatable"))
    add_list("--remove", metavar="NAME", help=_("remove all entries of a user or @group; repeatable"))
    text = _("whether the new entries are for the folder, its contents or both (default: all)")
    parser.add_argument("--applies-to", choices=("all", "folder", "contents"), default="all", help=text)
    text = _("inherit the entries of the parent folder (Windows)")
    parser.add_argument("--inherit", action=BooleanOptionalAction, help=text)
    add_list("--owner", metavar="NAME", help=_("the owning user or @group (POSIX); repeatable"))
    parser.add_argument("--mode", metavar="OCTAL", help=_("the mode, such as 2770 (POSIX)"))
    text = _("also replace the permissions of subfolders and files; narrower ones only lose rights")
    parser.add_argument("--recursive", action="store_true", help=text)
    text = _("with --recursive, also replace narrower permissions, which opens closed subfolders")
    parser.add_argument("--open-narrower", action="store_true", help=text)
    text = _("with --recursive, do not take a snapshot first")
    parser.add_argument("--no-snapshot", dest="snapshot", action="store_false", help=text)


def _name_and_level(text: str) -> tuple[str, str]:
    name, _equals, level = text.rpartition("=")
    if not name:
        raise ArgumentTypeError(_("expected NAME=LEVEL, such as @sales=modify"))
    return name, level
