"""The card with the cluster's overall status, its most urgent problem and what to do about it."""

from collections.abc import Sequence
from itertools import zip_longest

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.alerts.actions import SHOW_ALERTS_ACTION
from nasclustergui.cluster.file_server.answers.model import AccessAnswer, Answers, DataAnswer, DataRisk, ShareAccess
from nasclustergui.cluster.verdict import HealthVerdict, problem_display_state
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import exact_time, format_duration
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.folding_row import FoldingRow
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.wrap_layout import WrapLayout

MAX_ADVICE_LINES = 4  # lines under "What to do"
MAX_OTHER_PROBLEMS = 2  # the remaining problems are on the Alerts page
_STATUS_STRETCH = 11
_ADVICE_STRETCH = 8
_ANSWER_STATES = {
    ShareAccess.WORKS: DisplayState.OK,
    ShareAccess.NOT_CHECKED: DisplayState.UNKNOWN,
    ShareAccess.IN_DOUBT: DisplayState.WARNING,
    ShareAccess.FAILS: DisplayState.CRITICAL,
    DataRisk.NONE_KNOWN: DisplayState.OK,
    DataRisk.BACKUP: DisplayState.INFO,
    DataRisk.UNKNOWN: DisplayState.UNKNOWN,
    DataRisk.REDUNDANCY: DisplayState.WARNING,
    DataRisk.UNAVAILABLE: DisplayState.CRITICAL,
    DataRisk.DAMAGE: DisplayState.CRITICAL,
}


class _AnswerLabel(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._icon = Icon("info", "unknown", 16)
        self._text = Label("", "strong", wrap=True)
        self.setLayout(row(self._icon, stretched(self._text), gap=6))

    def show_answer(self, answer: AccessAnswer | DataAnswer | None) -> None:
        self.setVisible(answer is not None)
        if answer is not None:
            self._icon.set_state(_ANSWER_STATES[answer.result])
            self._text.set_text(answer.text)


class _OtherProblemLabel(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._icon = Icon("info", "unknown", 14)
        self._text = ElidedLabel("", "body", "text_secondary")
        self.setLayout(row(self._icon, self._text, gap=6))

    def show_problem(self, problem: Problem | None) -> None:
        self.setVisible(problem is not None)
        if problem is not None:
            self._icon.set_state(problem_display_state(problem))
            self._text.set_text(problem.title)


class VerdictCard(Panel):
    """Displays a `HealthVerdict`. Its buttons emit commands, such as "SERVICE.heal:data" or "alerts.show"."""

    action_requested = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self._verdict: HealthVerdict | None = None
        self.answers = Answers("")
        self._badge = Badge(DisplayState.UNKNOWN, _("Unknown"))
        self._since = ElidedLabel("", "caption", "text_muted")
        self._details_link = button("", "link", small=True, on_click=self._on_details)
        self._title = Label("", "title", wrap=True)
        self._access = _AnswerLabel()
        self._data = _AnswerLabel()
        self._text = Label("", "body", "text_secondary", wrap=True)
        self._others = [_OtherProblemLabel() for _n in range(MAX_OTHER_PROBLEMS)]
        self._all_alerts_link = button(
            "", "link", small=True, on_click=lambda: self.action_requested.emit(SHOW_ALERTS_ACTION)
        )
        self._advice_title = Label(_("What to do"), "label", "text_muted")
        self._advice = [
            (Label(str(n), "strong", "text_muted"), Label("", "body", wrap=True))
            for n in range(1, MAX_ADVICE_LINES + 1)
        ]
        self._action_button = button("", "primary", on_click=self._on_action)
        self._divider = Separator(vertical=True)
        self._advice_box = as_widget(row(self._divider, stretched(self._advice_side()), gap=20))
        self._columns = row(
            stretched(self._status_side(), factor=_STATUS_STRETCH),
            self._advice_box,
            gap=20,
            margins=(20, 10, 16, 12),
        )
        self.setLayout(col(FoldingRow(self._columns)))
        self.setAccessibleName(_("Overall status"))
        title = _("Reading cluster status…")
        self.show_verdict(HealthVerdict(Severity.UNKNOWN, _("Unknown"), title), Answers(title))

    def _status_side(self) -> QWidget:
        head = row(self._badge, self._since, FLEXIBLE_SPACE, self._details_link, self._all_alerts_link)
        others = WrapLayout(gap=16)
        others.setContentsMargins(0, 0, 0, 0)
        for other in self._others:
            others.addWidget(other)
        return as_widget(col(head, self._title, self._access, self._data, self._text, FLEXIBLE_SPACE, others, gap=3))

    def _advice_side(self) -> QWidget:
        for number, _text in self._advice:
            number.setFixedWidth(theme.px(12))
            number.setAlignment(Qt.AlignmentFlag.AlignTop)
        self._advice_rows = [as_widget(row(number, stretched(text))) for number, text in self._advice]
        head = row(self._advice_title, FLEXIBLE_SPACE, self._action_button)
        return as_widget(col(head, *self._advice_rows, FLEXIBLE_SPACE, gap=4))

    def show_verdict(self, verdict: HealthVerdict, answers: Answers) -> None:
        old = self._verdict
        old_answers = self.answers
        self._verdict = verdict
        self.answers = answers
        self._since.set_text(_since_text(verdict.most_urgent_problem))
        if verdict == old and answers == old_answers:
            return
        self._badge.set_state(verdict.display_state, verdict.label)
        self._title.set_text(answers.headline)
        self._access.show_answer(answers.access)
        self._data.show_answer(answers.data)
        self._text.set_text(verdict.text)
        self._text.setVisible(bool(verdict.text))
        self.set_colors(left_stripe=theme.STATE_ICON_AND_COLOR[verdict.display_state][1])
        self._show_others(verdict)
        self._show_advice(verdict.most_urgent_problem, answers.advice[:MAX_ADVICE_LINES])
        self.setAccessibleDescription(join_sentences(verdict.label, answers.headline, answers.text, verdict.text))
        if old is None or (answers.headline, verdict.severity) != (old_answers.headline, old.severity):
            announce_to_screen_reader(self, join_sentences(verdict.label, answers.headline, answers.text))

    def _show_others(self, verdict: HealthVerdict) -> None:
        for widget, problem in zip_longest(self._others, verdict.other_problems[:MAX_OTHER_PROBLEMS]):
            widget.show_problem(problem)
        related = len(verdict.related_problems)
        related_text = ngettext("{n} related problem", "{n} related problems", related).format(n=related)
        self._details_link.set_text(related_text if related else _("Details"))
        self._details_link.setVisible(verdict.most_urgent_problem is not None)
        count = verdict.alert_count
        self._all_alerts_link.set_text(_("All {n} alerts").format(n=count) if count > 1 else _("All alerts"))
        self._all_alerts_link.setVisible(bool(verdict.other_problems))

    def _show_advice(self, problem: Problem | None, advice: Sequence[str]) -> None:
        for index, (line, (_number, text)) in enumerate(zip(self._advice_rows, self._advice, strict=True)):
            line.setVisible(index < len(advice))
            text.set_text(advice[index] if index < len(advice) else "")
        action_label = problem.action.label if problem is not None and problem.action is not None else ""
        self._action_button.setVisible(bool(action_label))
        self._action_button.set_text(action_label)
        self._advice_box.setVisible(bool(advice or action_label))
        self._advice_title.setVisible(bool(advice))
        self._divider.setVisible(bool(advice))
        self._columns.setStretchFactor(self._advice_box, _ADVICE_STRETCH if advice else 0)

    def _on_details(self) -> None:
        if self._verdict is not None and self._verdict.most_urgent_problem is not None:
            self.action_requested.emit(f"alerts.show:{self._verdict.most_urgent_problem.key}")

    def _on_action(self) -> None:
        problem = self._verdict.most_urgent_problem if self._verdict is not None else None
        if problem is not None and problem.action is not None:
            self.action_requested.emit(problem.action.command)


def _since_text(problem: Problem | None) -> str:
    if problem is None or problem.since is None:
        return ""
    age = wall_time() - problem.since
    if age < 60:
        return _("since {time}").format(time=exact_time(problem.since))
    return _("since {time}, {age} ago").format(time=exact_time(problem.since), age=format_duration(age // 60 * 60))
