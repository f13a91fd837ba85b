"""The parser of `ceph s3 setup` and `ceph s3 gateway`."""

import argparse

from nasclustergui.console.commands import CommandGroup, whole_number
from nasclustergui.core.i18n import _

_SETUP_PACKAGE = "nasclustergui.cluster.s3_setup"


def add_commands(commands: CommandGroup) -> None:
    s3 = commands.subgroup("s3", _("manage S3 object storage"))
    text = _("set up S3, add gateways, or renew the certificate")
    _add_setup_options(s3.with_handlers_in(_SETUP_PACKAGE).add_command("setup", text, "cli:set_up", runs_plan=True))
    gateways = s3.subgroup("gateway", _("manage the object gateways"))
    gateway = {"gateway": _("the gateway's node or name")}
    gateways.add_command("list", _("show the endpoint and its gateways"), "gateways.handlers:list_gateways")
    gateways.add_command("restart", _("restart a gateway"), "gateways.handlers:restart", gateway, runs_plan=True)
    gateways.with_handlers_in(_SETUP_PACKAGE).add_command(
        "remove", _("remove a gateway; buckets and users stay"), "cli:remove_gateway", gateway, runs_plan=True
    )


def _add_setup_options(parser: argparse.ArgumentParser) -> None:
    text = _("the nodes that get a gateway, besides those that have one (default at first: two Ceph nodes)")
    parser.add_argument("nodes", nargs="*", metavar="NODE", help=text)
    address = parser.add_mutually_exclusive_group()
    address.add_argument("--virtual-ip", metavar="ADDRESS", help=_("an existing virtual IP, or an unused address"))
    address.add_argument("--no-balancer", action="store_true", help=_("let clients connect to the gateways directly"))
    parser.add_argument("--port", type=whole_number, help=_("the port at the virtual IP (default: 443)"))
    parser.add_argument(
        "--gateway-port", type=whole_number, metavar="PORT", help=_("the gateways' port (default: 7443)")
    )
    parser.add_argument("--dns-name", metavar="NAME", help=_("the name that clients use instead of the address"))
    source = parser.add_mutually_exclusive_group()
    source.add_argument("--certificate", metavar="FILE", help=_("use this PEM certificate instead of the cluster's CA"))
    source.add_argument("--renew", action="store_true", help=_("issue a new certificate from the cluster's CA now"))
    parser.add_argument("--key", metavar="FILE", default="", help=_("its private key, unless that is in the same file"))
    parser.add_argument(
        "--ca", metavar="FILE", default="", help=_("its CA's certificate, unless the CA is a public one")
    )
