"""The arguments of `cluster gluster-tls`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_gluster_tls_commands(commands: CommandGroup) -> None:
    commands.add_nested_command(
        "gluster-tls",
        "enable",
        _("turn on TLS, which interrupts all volumes and shares, or repair the nodes' certificates"),
        "gluster_tls.cli:enable",
        group_help=_("encrypt the connections of GlusterFS, and require a certificate for mounts"),
        runs_plan=True,
    )
    text = _("turn off TLS, which interrupts all volumes and shares")
    commands.add_nested_command("gluster-tls", "disable", text, "gluster_tls.cli:disable", runs_plan=True)
