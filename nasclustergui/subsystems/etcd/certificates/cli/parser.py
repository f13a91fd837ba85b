"""The arguments of the `certificates` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.console.path_arguments import set_local_when
from nasclustergui.core.i18n import _


def add_commands(parser: argparse.ArgumentParser) -> None:
    parsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    group = CommandGroup(parsers, "nasclustergui.subsystems.etcd.certificates.cli", add_common_options)
    group.add_command("list", _("list the certificates of the nodes and this workstation"), "run:list_certificates")
    renew = group.add_command("renew", _("renew the certificates, one node at a time"), "run:renew", runs_plan=True)
    renew.add_argument(
        "nodes", nargs="*", metavar="NODE", help=_("only these nodes (default: all, and this workstation)")
    )
    renew.add_argument(
        "--ca", action="store_true", help=_("also renew the CA certificate and restart the etcd members")
    )
    group.add_command(
        "add-admin",
        _("create a profile and a certificate for another administrator"),
        "run:add_administrator",
        {"name": _("the name in the certificate"), "folder": _("the folder to create")},
        runs_plan=True,
    )
    group.add_command(
        "add-gluster-client",
        _("create a certificate for a machine that mounts GlusterFS volumes over TLS"),
        "run:add_gluster_client",
        {"name": _("the name in the certificate"), "folder": _("the folder to create")},
        runs_plan=True,
    )
    import_ca = group.add_command(
        "import-ca",
        _("store an existing CA on this workstation, such as from a backup"),
        "run:import_authority",
        runs_plan=True,
    )
    import_ca.add_argument("certificate", metavar="CERTIFICATE_FILE", help=_("the certificate file"))
    import_ca.add_argument("key", metavar="KEY_FILE", help=_("the private key of that certificate"))
    _add_step_commands(group)


def _add_step_commands(group: CommandGroup) -> None:
    """Add the single steps of setup and renewal, which exported scripts call."""

    def add(name: str, text: str, **positionals: str) -> argparse.ArgumentParser:
        return group.add_command(name, text, "run:run_step", positionals, runs_plan=True)

    add("create-ca", _("setup step: create the CA unless it exists"))
    add("issue-workstation", _("setup step: issue this workstation's certificate"))
    issue = add(
        "issue-node",
        _("setup step: issue a certificate and install it on a node"),
        node=_("the node's name in the profile"),
        owner=_("the user who owns the files"),
        ca=_("where to install the CA certificate"),
        certificate=_("where to install the certificate"),
        key=_("where to install the key"),
    )
    issue.add_argument("hosts", nargs="*", metavar="HOST", help=_("for a member: its addresses and names"))
    server = add(
        "issue-server",
        _("setup step: issue a server certificate and write it to a node, with its key"),
        node=_("the node's name in the profile"),
        file=_("the certificate file"),
    )
    server.add_argument("hosts", nargs="+", metavar="HOST", help=_("the server's addresses and names"))
    set_local_when(server, "file", lambda _options: False)
    connect = add("connect", _("setup step: add etcd's endpoints and this workstation's certificate to the profile"))
    connect.add_argument("endpoints", nargs="+", metavar="URL", help=_("for example https://10.0.0.1:2379"))
    add("extend-ca", _("renewal step: renew the stored CA certificate"))
    renew = add("renew-file", _("renewal step: renew one certificate file"), file=_("the certificate file"))
    renew.add_argument("node", nargs="?", default="", metavar="NODE", help=_("its node (default: this workstation)"))
    set_local_when(renew, "file", lambda options: not options.node)
    renew.add_argument("hosts", nargs="*", metavar="HOST", help=_("for a member: further addresses and names"))
