"""Confirmation dialogs for closing terminals with running programs and for pasting several lines."""

from collections.abc import Callable, Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.terminal.model import UNKNOWN_PROGRAM
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import OutputView, button

MAX_PREVIEW_CHARACTERS = 4000


def confirm_close(
    running: Sequence[tuple[str, Sequence[str] | None]],
    close: Callable[[], object],
    profile: Profile,
    parent: QWidget | None,
) -> ConfirmationDialog:
    """Confirm closing.

    `running` lists each affected terminal with its running programs, or None if they are unknown.
    """
    count = len(running)
    if count == 1:
        terminal, _programs = running[0]
        title = _("Close the terminal on {terminal}").format(terminal=terminal)
    else:
        title = ngettext("Close {n} terminal", "Close {n} terminals", count).format(n=count)
    lines = []
    for terminal, programs in running:
        if programs is None:
            message = _("{terminal}: a program may still be running.").format(terminal=terminal)
        else:
            names = ", ".join(_("a program") if name == UNKNOWN_PROGRAM else name for name in programs)
            message = ngettext(
                "{terminal}: {programs} is running.", "{terminal}: {programs} are running.", len(programs)
            ).format(terminal=terminal, programs=names)
        lines.append(message)
    lines.append(_("Closing a terminal ends its programs. Programs in tmux or screen keep running."))
    confirm_button = button(ngettext("Close terminal", "Close terminals", count), "caution")
    return ConfirmationDialog(
        title, _("Running programs will be terminated"), "\n".join(lines), confirm_button, close, profile, parent
    )


def confirm_paste(
    text: str, lines: int, paste: Callable[[], object], profile: Profile, parent: QWidget
) -> ConfirmationDialog:
    """Confirm pasting several lines, each of which would be executed immediately."""
    title = ngettext("Paste {n} line", "Paste {n} lines", lines).format(n=lines)
    subtitle = _("Review every line before it runs")
    message = _("Each line is handled as if you had pressed Enter, so any commands run immediately.")
    preview = OutputView(_("Text to paste"))
    preview.set_text(text[:MAX_PREVIEW_CHARACTERS] + ("…" if len(text) > MAX_PREVIEW_CHARACTERS else ""))
    preview.setFixedHeight(theme.px(150))
    return ConfirmationDialog(title, subtitle, message, button(title, "caution"), paste, profile, parent, preview)
