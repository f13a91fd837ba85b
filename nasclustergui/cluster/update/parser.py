"""The arguments of `cluster upgrade`."""

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_update_command(commands: CommandGroup) -> None:
    text = _("apply this release's corrections, and give the nodes what they lack")
    commands.add_command("upgrade", text, "update.cli:update", runs_plan=True)
