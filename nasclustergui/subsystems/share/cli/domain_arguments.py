"""The arguments of `share domain`."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    group = commands.subgroup("domain", _("manage the membership of an Active Directory domain"))
    group.add_command("status", _("check DNS, clocks, the trust and a login on each node"), "domain.cli:show_status")
    domain = {"domain": _("the domain's DNS name")}
    join = group.add_command("join", _("join a domain with all SMB nodes"), "domain.cli:join", domain, runs_plan=True)
    add_join_options(join)
    text = _("Unix IDs for the domain's accounts (default: 1000000-9999999)")
    join.add_argument("--id-range", metavar="FIRST-LAST", default="", help=text)
    text = _("use an existing computer account of the cluster's name, or repair the trust")
    join.add_argument("--reuse-account", action="store_true", help=text)
    leave = group.add_command("leave", _("leave the domain"), "domain.cli:leave", runs_plan=True)
    add_login_options(leave)
    text = _("keep the computer account; needs neither a password nor a domain controller")
    leave.add_argument("--keep-account", action="store_true", help=text)
    name = {"text": _("the beginning of a name")}
    group.add_command("search", _("find users and groups of the domain"), "domain.cli:search", name)
    text = _("enter the current floating addresses in the domain's DNS")
    group.add_command("update-dns", text, "domain.cli:update_dns", runs_plan=True)


def add_join_options(parser: ArgumentParser) -> None:
    add_login_options(parser)
    text = _("organizational unit for the computer account, such as Servers/Storage")
    parser.add_argument("--ou", metavar="PATH", default="", help=text)
    text = _("do not enter the floating addresses in the domain's DNS")
    parser.add_argument("--no-dns-update", action="store_true", help=text)


def add_login_options(parser: ArgumentParser) -> None:
    text = _("domain user who may manage the computer account (default: Administrator)")
    parser.add_argument("--domain-user", metavar="NAME", default="", help=text)
    text = _("read the password from the first line of FILE (- for standard input); default: prompt")
    parser.add_argument("--password-file", metavar="FILE", default="", help=text)
