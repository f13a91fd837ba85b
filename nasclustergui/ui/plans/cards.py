"""The notes of the plan dialog on a plan's undo and verification."""

import re
from collections.abc import Iterator

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.ui.widgets.parts import Icon, Label, col, row, stretched

MAX_LISTED_RESULTS = 4


def plan_note_rows(plan: Plan) -> Iterator[QLayout]:
    """Yield how the plan is undone and verified, and which prompts it answers."""
    if plan.undo_text:
        yield _note("undo-2", _("Undo"), [plan.undo_text])
    if verified := _verification_lines(plan):
        yield _note("shield-check", _("Verified afterwards"), verified)
    if plan.auto_confirmed_prompts:
        quoted = [_("“{prompt}”").format(prompt=prompt) for prompt in plan.auto_confirmed_prompts]
        yield _note("eye", _("Skipped gluster prompts"), quoted)


def _note(icon: str, title: str, lines: list[str]) -> QLayout:
    texts = [Label(allow_line_breaks(line), "caption", "text_secondary", wrap=True) for line in lines]
    return icon_row(Icon(icon, "text_muted"), Label(title, "medium", wrap=True), *texts)


def _verification_lines(plan: Plan) -> list[str]:
    results = plan.expected_results
    lines = list(results[:MAX_LISTED_RESULTS])
    if more := len(results[MAX_LISTED_RESULTS:]):
        lines.append(ngettext("and {n} more result", "and {n} more results", more).format(n=more))
    lines += [_("Not verified: {reason}").format(reason=reason) for reason in plan.unverified_reasons]
    return lines


def icon_row(icon: QWidget, *texts: QWidget) -> QLayout:
    layout = row(icon, stretched(col(*texts, gap=1)), gap=8)
    layout.setAlignment(icon, Qt.AlignmentFlag.AlignTop)
    return layout


def allow_line_breaks(text: str) -> str:
    """Allow line breaks anywhere in very long words, which would otherwise widen the card."""
    return re.sub(r"[^\s/-]{30,}", lambda match: "\u200b".join(match[0]), text)
