"""The cards of the plan dialog that explain a plan: its consequences, undo and verification."""

from __future__ import annotations

import re
from collections.abc import Iterator

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QLayout, QWidget

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.parts import Icon, Label, Panel, col, row, state_icon, stretched

MAX_LISTED_RESULTS = 4
_CONSEQUENCE_STATES = DISPLAY_STATE_BY_SEVERITY | {Severity.UNKNOWN: "unknown"}


def consequences_card(plan: Plan, extra: QWidget) -> Panel:
    """Build the list of consequences, followed by the `extra` widget."""
    has_diff = any(step.file_change is not None for step in plan.steps)
    consequences = plan.consequences or (_consequence_of_risk(plan.risk),)
    bullets = [_bullet(item, with_text=not (has_diff and item.is_diff_excerpt)) for item in consequences]
    return Panel(col(Label(_("Consequences"), "heading"), *bullets, extra, gap=8, margins=(14, 10, 14, 12)))


def _consequence_of_risk(risk: Risk) -> Consequence:
    """Return a generic consequence, based on the risk, for a plan that lists none."""
    return {
        Risk.SAFE: Consequence(Severity.OK, _("Nothing is interrupted and nothing is lost")),
        Risk.CAUTION: Consequence(Severity.WARN, _("A service may be interrupted")),
        Risk.DESTRUCTIVE: Consequence(Severity.CRITICAL, _("Data or redundancy can be lost permanently")),
    }[risk]


def _bullet(consequence: Consequence, with_text: bool) -> QLayout:
    texts = [Label(allow_line_breaks(consequence.title), "medium", wrap=True)]
    if consequence.text and with_text:
        texts.append(Label(allow_line_breaks(consequence.text), "caption", "text_secondary", wrap=True))
    return icon_row(state_icon(_CONSEQUENCE_STATES[consequence.severity]), *texts)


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


def icon_row(icon: QWidget, *texts: Label) -> QLayout:
    layout = row(icon, stretched(col(*texts, gap=1)), gap=8)
    layout.setAlignment(icon, Qt.AlignmentFlag.AlignTop)
    return layout


def allow_line_breaks(text: str) -> str:
    """Allow line breaks anywhere in very long words, which would otherwise widen the card."""
    return re.sub(r"[^\s/-]{30,}", lambda match: "\u200b".join(match[0]), text)
