"""The arguments of the commands that adopt shares and exports."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    text = _("move a share from smb.conf to Samba's registry")
    commands.add_command("adopt", text, "adoption.cli:adopt_share", {"name": _("the share's name")}, runs_plan=True)
    text = _("take over the exports of a running Ganesha, or of /etc/exports")
    exports = commands.add_nested_command("nfs", "adopt", text, "adoption.cli:adopt_exports", runs_plan=True)
    text = _("go ahead although the NFS server will behave differently")
    exports.add_argument("--accept-differences", action="store_true", help=text)
