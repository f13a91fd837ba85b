"""The parser of the `consul` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.consul.cli import change_parsers
from nasclustergui.subsystems.consul.cli.coordination import add_coordination_commands
from nasclustergui.subsystems.consul.cli.keys import add_key_commands
from nasclustergui.subsystems.consul.cli.options import add_datacenter_option


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.consul", add_common_options)
    _add_queries(commands)
    add_key_commands(commands)
    change_parsers.add_commands(commands)
    add_coordination_commands(commands)


def _add_queries(commands: CommandGroup) -> None:
    def add_list(name: str, text: str, group_help: str = "") -> argparse.ArgumentParser:
        plural = f"{name}s"
        parser = commands.add_list_command(name, text, f"cli.queries:list_{plural}", group_help=group_help)
        add_datacenter_option(parser)
        return parser

    add_list("member", _("list the agents and the other nodes of the catalog"))
    add_list("server", _("list the servers, with leader, voters and failure tolerance"))
    services = add_list("service", _("list the instances of the services"))
    checks = add_list("check", _("list the health checks with their latest output"))
    for parser in (services, checks):
        parser.add_argument("service", nargs="?", metavar="SERVICE", default="", help=_("show only this service"))
        parser.add_argument("--failing", action="store_true", help=_("show only what is not passing"))
    add_list("session", _("list the sessions and the keys that they lock"), _("list and end sessions"))
    commands.add_list_command("datacenter", _("list the datacenters"), "cli.queries:list_datacenters")
    login = commands.add_command("login", _("check an ACL token and store it in the keyring"), "cli.login:log_in")
    login.add_argument(
        "--token-file", metavar="FILE", default="", help=_("read the token from this file, or - for standard input")
    )
