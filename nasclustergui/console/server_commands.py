"""The commands `connect`, `test-connection` and `disconnect` for an existing Prometheus or Loki."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import ServerKind

_HANDLERS = "nasclustergui.cli.servers"


def add_server_commands(commands: CommandGroup, kind: ServerKind) -> None:
    url = {"url": _("the server's URL, including any sub-path")}
    connect = commands.add_command(
        "connect", _("test an existing server and add it to the profile"), handler="", positionals=url
    )
    connect.add_argument("--node", default="", help=_("connect through this node's SSH connection"))
    login = connect.add_mutually_exclusive_group()
    login.add_argument("--user", default="", help=_("log in as this user, with a password"))
    login.add_argument("--token", action="store_true", help=_("log in with a bearer token"))
    connect.add_argument("--ca", default="", metavar="FILE", help=_("the CA certificate (default: the system's)"))
    connect.add_argument("--tenant", default="", help=_("the value of the X-Scope-OrgID header"))
    connect.add_argument("--node-label", default="", metavar="LABEL", help=_("the label that names the node"))
    test = commands.add_command("test-connection", _("test the connection to the profile's server"), handler="")
    disconnect = commands.add_command("disconnect", _("remove the existing server from the profile"), handler="")
    # The handlers are set here because they lie outside the group's package.
    for name, parser in {"connect": connect, "check_connection": test, "disconnect": disconnect}.items():
        parser.set_defaults(handler=f"{_HANDLERS}:{name}", server_kind=kind)
