"""The common layout of the sections for GlusterFS's background tasks, heal and rebalance, and their findings list."""

import re
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from PySide6.QtCore import QEvent, QObject, Qt
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QComboBox, QFrame, QScrollArea, QVBoxLayout, QWidget

from nasclustergui.core.i18n import N_, _
from nasclustergui.subsystems.gluster.heal import findings as heal
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData
from nasclustergui.subsystems.gluster.rebalance import findings as rebalance
from nasclustergui.ui.accessibility import announce_to_screen_reader
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.view_switcher import SwitchableView, ViewSwitcher
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    EmptyPlaceholder,
    Label,
    Panel,
    Tree,
    as_widget,
    button,
    clear_layout,
    col,
    row,
    state_icon,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import PageStack

TaskFinding = heal.HealFinding | rebalance.RebalanceFinding


class TaskSection(GlusterSection):
    """A section with a summary at the top, findings beside charts, and a choice of tables with buttons below.

    Attributes:
        view_selector: Selects the table.
        not_applicable_placeholder: The placeholder for volumes to which the task doesn't apply.
    """

    filter_placeholder = N_("Filter")
    action_set: ActionSet
    view_selector: QComboBox
    not_applicable_placeholder: EmptyPlaceholder

    def build_layout(
        self,
        summary: QWidget,
        findings: FindingsView,
        charts: QWidget,
        details: Mapping[str, QWidget],
        name: str,
    ) -> None:
        """Build the layout. `details` maps titles to tables, and `name` is the accessible name of their selector."""
        buttons = self.action_set.bar_buttons()
        self._switcher = ViewSwitcher(
            name, [SwitchableView(title, widget, buttons) for title, widget in details.items()]
        )
        self.view_selector = self._switcher.selector
        self._upper = as_widget(row(stretched(findings), stretched(charts), gap=12))
        lower = Panel(col(self._switcher, margins=(1, 1, 1, 8)))
        self._content = as_widget(
            col(summary, stretched(self._upper, factor=5), stretched(lower, factor=6), gap=12, margins=(16, 10, 16, 4))
        )
        self._stack = PageStack()
        self._stack.addWidget(self._content)
        self._stack.addWidget(self.not_applicable_placeholder)
        self.setLayout(col(stretched(self._stack), gap=0))
        self.restyle()

    def set_filter(self, text: str) -> None:
        for table in self._switcher.findChildren(Tree):
            table.set_filter(text)

    def restyle(self) -> None:
        self._upper.setMinimumHeight(theme.px(168))
        self._switcher.setMinimumHeight(theme.px(184))  # keeps a placeholder message from enlarging the window

    def set_section_data(self, view: SectionData) -> None:
        super().set_section_data(view)
        if self.is_active:
            self.update_display()

    def on_shown(self) -> None:
        self.update_display()

    def update_display(self) -> None:
        view = self.section_data
        if view is None or view.volume is None:
            return
        applies = self.applies_to(view.volume)
        self._stack.setCurrentWidget(self._content if applies else self.not_applicable_placeholder)
        if applies:
            self.show_volume(view, view.volume)
            self.action_set.update()

    def applies_to(self, volume: Volume) -> bool:
        """Return whether this kind of task applies to the volume."""
        raise NotImplementedError

    def show_volume(self, view: SectionData, volume: Volume) -> None:
        raise NotImplementedError


class WrappedTextColumn(QScrollArea):
    """A scrollable column of wrapped texts, sized for the current width. Their own size hints would be too tall."""

    def __init__(self, column: QVBoxLayout) -> None:
        super().__init__()
        self._column = column
        self._body = as_widget(column)
        self._body.installEventFilter(self)
        self.setWidget(self._body)
        self.setWidgetResizable(True)
        self.setAccessibleName(_("Findings"))
        self.setFrameShape(QFrame.Shape.NoFrame)
        self.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() is QEvent.Type.LayoutRequest and watched is self._body:
            self._fit()
        return super().eventFilter(watched, event)

    def _fit(self) -> None:
        self._body.setMinimumHeight(max(0, self._column.totalHeightForWidth(self.viewport().width())))

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._fit()


class FindingCard(QWidget):
    """One finding, with a button for each of its actions."""

    def __init__(self, finding: TaskFinding, action_set: ActionSet) -> None:
        super().__init__()
        self.layout_key = _layout_key(finding)
        self._title = Label(finding.title, "strong", wrap=True, selectable=True)
        self._text = Label(finding.text, "body", "text_secondary", wrap=True, selectable=True)
        self._text.setVisible(bool(finding.text))
        self._advice_labels = [
            Label(line, "caption", "text_secondary", wrap=True, selectable=True) for line in _numbered_steps(finding)
        ]
        texts = col(self._title, self._text, *self._advice_labels, gap=4)
        self.buttons: dict[Any, Button] = {}
        for offer in finding.offered_actions:
            action = action_set.action(offer)
            start = partial(action_set.trigger, offer)
            self.buttons[offer] = button(action.text, action.button_kind, action.icon, small=True, on_click=start)
        if self.buttons:
            texts.addLayout(row(*self.buttons.values(), FLEXIBLE_SPACE, gap=8, margins=(0, 4, 0, 0)))
        severity_icon = state_icon(finding.severity.name.lower())
        layout = row(severity_icon, stretched(texts), gap=10)
        layout.setAlignment(severity_icon, Qt.AlignmentFlag.AlignTop)
        self.setLayout(layout)

    def set_finding(self, finding: TaskFinding) -> None:
        self._title.set_text(finding.title)
        self._text.set_text(finding.text)
        for line, text in zip(self._advice_labels, _numbered_steps(finding), strict=True):
            line.set_text(text)


class FindingsView(Panel):
    """A list of findings. Cards are updated in place if only their numbers change, and rebuilt otherwise.

    Attributes:
        findings: The findings shown.
        buttons: The button of each action shown.
    """

    def __init__(self, action_set: ActionSet) -> None:
        self.findings: Sequence[Any] = ()
        self.buttons: dict[Any, Button] = {}
        self._action_set = action_set
        self._cards: list[FindingCard] = []
        self._list = QVBoxLayout()
        self._list.setContentsMargins(16, 7, 12, 7)
        self._list.setSpacing(12)
        # keep clear of the rounded corners
        super().__init__(col(stretched(WrappedTextColumn(self._list)), gap=0, margins=(1, 5, 5, 5)))

    def set_findings(self, findings: Sequence[TaskFinding]) -> None:
        if findings != self.findings:
            shapes = [_layout_key(finding) for finding in findings]
            before = [card.layout_key for card in self._cards]
            if shapes != before:
                self._make_cards(findings)
            for card, finding in zip(self._cards, findings, strict=True):
                card.set_finding(finding)
            self.findings = findings
            self.setAccessibleName(" ".join(f"{f.title}. {f.text}" for f in findings))
            if shapes[:1] != before[:1]:
                announce_to_screen_reader(self)
        for card in self._cards:
            for offer, action_button in card.buttons.items():
                reason = self._action_set.disabled_reason(self._action_set.action(offer))
                action_button.set_enabled(not reason, reason)

    def _make_cards(self, findings: Sequence[TaskFinding]) -> None:
        clear_layout(self._list)
        self._cards = [FindingCard(finding, self._action_set) for finding in findings]
        for card in self._cards:
            self._list.addWidget(card)
            card.show()
        self.buttons = {
            offer: action_button for card in reversed(self._cards) for offer, action_button in card.buttons.items()
        }
        self._list.addStretch(1)


def _layout_key(finding: TaskFinding) -> tuple[object, ...]:
    """Return a key that is equal for findings that differ only in their numbers, and so can share a card."""
    kind = re.sub(r"[\d.,]+", "", finding.title)
    return kind, finding.severity, finding.offered_actions, bool(finding.text), len(finding.advice)


def _numbered_steps(finding: TaskFinding) -> list[str]:
    if len(finding.advice) < 2:
        return list(finding.advice)
    return [f"{n}. {line}" for n, line in enumerate(finding.advice, 1)]
