"""The arguments of the commands for SMB shares, users, sessions and addresses."""

from __future__ import annotations

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    commands.add_command("list", _("list the SMB shares"), "smb.cli:list_shares")
