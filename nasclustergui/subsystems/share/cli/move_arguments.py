"""The arguments of the commands that move a share."""

from functools import partial

from nasclustergui.console.commands import CommandGroup
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    add = partial(commands.add_command, runs_plan=True)
    share = {"name": _("the share's name")}
    text = _("move an SMB share to another volume, or continue or undo its move")
    move = add("move", text, "move.cli:move", share | {"volume": _("the volume that it moves to")})
    text = _("the directory in that volume (default: as before, or the share's name)")
    move.add_argument("--directory", metavar="PATH", help=text)
    move.add_argument("--copy-only", action="store_true", help=_("only copy now, and switch later"))
    add("move-cancel", _("stop moving an SMB share, and open it where it is"), "move.cli:cancel", share)
    add("move-delete-copy", _("delete the copy that a move has left behind"), "move.cli:delete_copy", share)
