"""The arguments of the `share nfs` commands."""

from argparse import ArgumentParser
from functools import partial

from nasclustergui.console.commands import CommandGroup, whole_number
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_nested_command, "nfs", group_help=_("manage NFS exports"))
    name = {"name": _("the export's name; clients mount ADDRESS:/NAME")}
    add("list", _("list the NFS exports"), "nfs.cli:list_exports")
    commands.subgroup("nfs").add_show_command(_("show an NFS export"), "nfs.cli:list_exports")
    add("setup", _("set up or repair NFS-Ganesha on the CTDB nodes"), "nfs.cli:set_up", runs_plan=True)
    create = add("create", _("export a volume or one of its directories"), "nfs.cli:create", name, runs_plan=True)
    create.add_argument("--volume", required=True, help=_("the GlusterFS volume or failover volume"))
    create.add_argument("--directory", default="", help=_("a directory in the volume (default: the whole volume)"))
    owner_help = _("who may write to the directory: UID:GID or “everyone” (default: everyone, if it is new)")
    create.add_argument("--owner", default="", help=owner_help)
    _add_settings(create)
    text = _("change the given settings of an export")
    _add_settings(add("set", text, "nfs.cli:edit", name, runs_plan=True))
    owner = {"owner": _("UID:GID as on the clients, or “everyone”")}
    add("set-owner", _("set who may write to an export's directory"), "nfs.cli:set_owner", name | owner, runs_plan=True)
    add("delete", _("delete an export and keep its files"), "nfs.cli:delete", name, runs_plan=True)


def add_bypass_option(parser: ArgumentParser) -> None:
    text = _("go ahead although NFS clients bypass a share's user lists, networks or Windows ACLs")
    parser.add_argument("--accept-nfs-bypass", action="store_true", help=text)


def _add_settings(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("--rw", action="append", metavar="NETWORKS", help=_("the clients that may write, separated by commas"))
    add("--ro", action="append", metavar="NETWORKS", help=_("the clients that may only read, separated by commas"))
    add(
        "--squash",
        choices=("root", "all", "none"),
        help=_("which users are mapped to the anonymous user (default for a new export: root)"),
    )
    add(
        "--anonymous-uid",
        type=whole_number,
        metavar="UID",
        help=_("the anonymous UID (default for a new export: 65534)"),
    )
    add(
        "--anonymous-gid",
        type=whole_number,
        metavar="GID",
        help=_("the anonymous GID (default for a new export: 65534)"),
    )
    add(
        "--versions",
        choices=("3", "4", "3,4"),
        metavar="LIST",
        help=_("NFS versions: 3, 4 or 3,4 (default for a new export: 4)"),
    )
    text = _("go ahead although clients of a GlusterFS volume can lose each other's changes")
    add("--accept-lost-updates", action="store_true", help=text)
    add_bypass_option(parser)
