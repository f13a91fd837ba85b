"""The arguments of the `services` commands."""

from argparse import ArgumentParser

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.services.options import add_definition_options, add_nodes_option


def add_commands(parser: ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.cluster.services.cli", add_common_options)
    commands.add_command(
        "list", _("list the service instances in etcd and Consul with their health"), "run:list_instances"
    )
    register = commands.add_command("register", _("register a service on nodes"), "run:register", runs_plan=True)
    add_definition_options(register)
    name = {"service": _("the name of the service, or an instance ID")}
    deregister = commands.add_command("deregister", _("deregister a service"), "run:deregister", name, runs_plan=True)
    add_nodes_option(deregister)
    stores = ("consul", "etcd")
    text = _("where the service is registered (default: the cluster's key-value store)")
    register.add_argument("--store", choices=stores, help=text)
    deregister.add_argument(
        "--store", choices=stores, help=_("needed only if the service is registered in both etcd and Consul")
    )
