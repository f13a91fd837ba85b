"""The parsers of the `monitoring grafana` commands."""

from functools import partial

from nasclustergui.console.commands import CommandGroup
from nasclustergui.console.path_arguments import set_local_when
from nasclustergui.core.i18n import _

_HANDLERS = "nasclustergui.cluster.grafana.cli"


def add_grafana_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_nested_command, "grafana", handler="", group_help=_("set up, open or remove Grafana"))
    setup = add("setup", _("set up Grafana, or update its dashboards and data sources"), runs_plan=True)
    setup.add_argument(
        "node", nargs="?", metavar="NODE", help=_("the node that runs Grafana (default: the central Prometheus node)")
    )
    setup.add_argument("--add-repository", action="store_true", help=_("agree to add Grafana's package repository"))
    setup.add_argument("--file", metavar="PATH", help=_("install from this .deb file on the nodes"))
    setup.add_argument("--sha256", metavar="HEX", help=_("the checksum of that file"))
    setup.add_argument("--upload", action="store_true", help=_("upload the .deb files from this workstation"))
    set_local_when(setup, "file", lambda options: options.upload)
    setup.add_argument(
        "--bind", metavar="IP:PORT", help=_("expose Grafana through the load balancer; empty to disable")
    )
    setup.add_argument("--certificate", metavar="PATH", help=_("use TLS with this PEM file on the HAProxy nodes"))
    setup.add_argument("--reset-password", action="store_true", help=_("set a new password for admin"))
    forward = add("open", _("forward a local port to Grafana through SSH, and print its URL"))
    url = {"url": _("the server's URL, including any sub-path")}
    push = add("push", _("push the dashboards to an existing Grafana with a token"), positionals=url, runs_plan=True)
    push.add_argument("--node", default="", help=_("connect through this node's SSH connection"))
    push.add_argument("--ca", default="", metavar="FILE", help=_("the CA certificate (default: the system's)"))
    remove = add("remove", _("remove Grafana, its database and its load balancer"), runs_plan=True)
    for name, parser in {"set_up": setup, "forward": forward, "push": push, "remove": remove}.items():
        parser.set_defaults(handler=f"{_HANDLERS}:{name}")
