"""The parser of the `failover-volume` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.cli.domain_arguments import add_login_options


def add_commands(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.share.failover", add_common_options)
    volume = {"name": _("the volume's name")}
    size_help = _("the volume's size, such as 500GB")
    commands.add_command("list", _("list the failover volumes"), "cli:list_volumes")
    text = _("create a failover volume, and set up clustered SMB if there is none")
    create = commands.add_command("create", text, "cli:create", volume, runs_plan=True)
    create.add_argument("--size", required=True, help=size_help)
    text = _("an unused IPv4 address for its clients (default: that of the other failover volumes)")
    create.add_argument("--address", default="", help=text)
    text = _("do not shorten Ceph's timeouts, even if its disks are fast")
    create.add_argument("--keep-ceph-timeouts", action="store_true", help=text)
    commands.add_command("grow", _("grow a failover volume"), "cli:grow", volume | {"size": size_help}, runs_plan=True)
    text = _("move a failover volume to another node, or try again to mount it")
    move = commands.add_command("move", text, "cli:move", volume, runs_plan=True)
    target = move.add_mutually_exclusive_group()
    target.add_argument("--address", default="", help=_("let the volume follow this floating address instead"))
    target.add_argument(
        "node", nargs="?", default="", metavar="NODE", help=_("the new holder (default: any other node)")
    )
    text = _("give a failover volume a name in the domain, so that clients log in with Kerberos")
    add_login_options(commands.add_command("register", text, "cli:register_name", volume, runs_plan=True))
    text = _("start comparing a failover volume's data with its checksums; “list” shows the result")
    change = commands.add_command(
        "scrub", text, "scrub.cli:scrub", volume, runs_plan=True
    ).add_mutually_exclusive_group()
    change.add_argument("--stop", action="store_true", help=_("stop the running scrub instead"))
    text = _("set the days between scheduled scrubs instead, or 0 for none")
    change.add_argument("--every", type=int, metavar="DAYS", help=text)
    text = _("serve read-only copies of all failover volumes from the last node that is left")
    rescue = commands.add_command("rescue", text, "rescue.cli:rescue", runs_plan=True)
    rescue.add_argument("--end", action="store_true", help=_("end the rescue, and start Ceph and CTDB again"))
    commands.add_command("delete", _("delete a failover volume with all files"), "cli:delete", volume, runs_plan=True)
