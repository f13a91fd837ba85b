"""The arguments of `share setup` and `share teardown`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.cli.domain_arguments import add_join_options


def add_commands(commands: CommandGroup) -> None:
    setup = commands.add_command(
        "setup", _("set up clustered SMB, or add nodes to it"), "setup.cli:set_up", runs_plan=True
    )
    setup.add_argument("nodes", nargs="*", metavar="NODE", help=_("nodes that serve shares (default: the whole pool)"))
    setup.add_argument("--volume", default="", help=_("GlusterFS volume for CTDB's cluster lock"))
    setup.add_argument("--address", action="append", default=[], help=_("floating IPv4 address; can be repeated"))
    setup.add_argument("--netbios-name", metavar="NAME", default="", help=_("server name that all nodes share"))
    setup.add_argument("--workgroup", metavar="NAME", default="", help=_("Windows workgroup"))
    add_join_options(setup)
    text = _("remove clustered SMB from all nodes and keep the files")
    commands.add_command("teardown", text, "removal.cli:tear_down", runs_plan=True)
