"""The dialog for reviewing a plan: its consequences, exact commands, undo and required confirmation."""

from collections.abc import Callable, Sequence
from pathlib import Path

from PySide6.QtCore import QCoreApplication, QEvent, QSize, Qt, Signal
from PySide6.QtGui import QGuiApplication, QKeyEvent, QKeySequence, QShortcut, QShowEvent
from PySide6.QtWidgets import QDialog, QFileDialog, QLayout, QLineEdit, QWidget

from nasclustergui.core.cluster_lock import LockState, LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan, Risk, is_confirmed, required_confirmation
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.core.script import to_script
from nasclustergui.core.units import format_duration
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.plans import cards
from nasclustergui.ui.plans.consequences import ConsequencesCard
from nasclustergui.ui.plans.diff_view import file_change_cards
from nasclustergui.ui.plans.step_model import RISK_STATE, risk_label
from nasclustergui.ui.plans.steps import StepList
from nasclustergui.ui.screen_size import max_window_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    Icon,
    Label,
    Panel,
    Separator,
    Tag,
    as_widget,
    button,
    col,
    row,
    state_icon,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

MAX_SHORT_PLAN_ROWS = 4
MAX_GROWTH_STEPS = 4  # A new height can change how text wraps, and with it the height that is needed
# In pixels, before text scaling. The dialog grows from the minimum height until its content fits.
MIN_HEIGHT = 240
MAX_HEIGHT = 860
SINGLE_STEP_WIDTH = 660
SHORT_PLAN_WIDTH = 800
LONG_PLAN_WIDTH = 1100
_BUTTON_KINDS = {Risk.SAFE: "primary", Risk.CAUTION: "caution", Risk.DESTRUCTIVE: "danger"}


class PlanDialog(DialogFrame):
    """Shows a plan for review. Call `exec` or `open`, then check `result()` and `typed_confirmation`.

    Attributes:
        typed_confirmation: The text to pass to the executor; empty if no confirmation was required.
        went_back: Whether it was rejected with Back, to return to the plan's form.
        waits_for_lock: Whether the plan has to wait for another administrator's change.
        changes_banner: Lists the differences from the previously confirmed plan; None if there are none.
        confirm_field: The confirmation field; None if nothing has to be typed.

    Signals:
        break_lock_requested: The user wants to break the other administrator's lock.
    """

    break_lock_requested = Signal()

    def __init__(
        self,
        plan: Plan,
        profile: Profile,
        write_file: Callable[[Path, str], None],
        parent: QWidget | None = None,
        changes_since_confirmed: Sequence[str] = (),
        *,
        can_go_back: bool = False,
    ) -> None:
        """`changes_since_confirmed` lists the differences that kept a previously confirmed plan from running."""
        risk_badge = Badge(RISK_STATE[plan.risk], risk_label(plan.risk))
        full_plan = with_steps_of_chained_plans(plan)
        steps = StepList(full_plan.steps)
        is_short = len(steps.step_model.rows) <= MAX_SHORT_PLAN_ROWS
        width = SINGLE_STEP_WIDTH if len(full_plan.steps) == 1 else SHORT_PLAN_WIDTH if is_short else LONG_PLAN_WIDTH
        super().__init__(
            title=plan.title,
            subtitle=_summary_line(full_plan, steps.step_model.stage_count),
            profile=profile,
            size=QSize(width, MIN_HEIGHT),
            icon=risk_badge,
            parent=parent,
        )
        self.plan = plan
        self._full_plan = full_plan
        self._profile = profile
        self._write_file = write_file
        self._required_confirmation = required_confirmation(plan, profile)
        self.confirm_field: QLineEdit | None = None
        self.changes_banner: Banner | None = None
        self.went_back = False
        self.back_button = button(_("Back"), icon="arrow-left", on_click=self._go_back)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.run_button = button(plan.title, _BUTTON_KINDS[plan.risk], plan.icon, on_click=self._run)
        self._status_label: Label = Label("", "caption", "text_secondary", wrap=True)
        self.steps = steps
        self._is_short_plan = is_short
        self.all_commands_button = button(
            _("Show all commands"), "quiet", "terminal", small=True, on_click=self._toggle_all_commands
        )
        self.waits_for_lock = False
        self.break_lock_button = button(
            _("Break lock…"), "danger-quiet", small=True, on_click=self.break_lock_requested.emit
        )
        self.lock_banner = Banner(DisplayState.WAITING, title="", text="", buttons=[self.break_lock_button])
        self._lock_reason: Label = Label("", "caption", "text_muted", wrap=True)
        no_lock_label = Label(_("Cluster lock unavailable"), wrap=True)
        self._no_lock_notice = as_widget(cards.icon_row(state_icon("unknown"), no_lock_label, self._lock_reason))
        self.lock_banner.hide()
        self._no_lock_notice.hide()
        if changes_since_confirmed:
            title = _("Nothing was run: the cluster has changed since you confirmed the plan")
            self.changes_banner = Banner(DisplayState.WARNING, title, " ".join(changes_since_confirmed))
        above = [self.changes_banner] if self.changes_banner is not None else []
        middle = self._build_body()
        below = [self._confirm_card()] if self._required_confirmation else []
        buttons = [self.cancel_button, self.run_button]
        if can_go_back:
            buttons.insert(0, self.back_button)
            QShortcut(QKeySequence(Qt.Modifier.ALT | Qt.Key.Key_Left), self).activated.connect(self._go_back)
        footer = row(
            Icon("list-checks", "text_muted"), stretched(self._status_label), *buttons, gap=8, margins=(24, 12, 24, 12)
        )
        self.set_body_and_footer(
            col(*above, self.lock_banner, stretched(middle), *below, gap=14, margins=(24, 16, 24, 16)), footer
        )
        self._update()
        self.steps.folding_changed.connect(self._on_folding_changed)
        self.steps.installEventFilter(self)
        shortcut = QShortcut(QKeySequence(Qt.Modifier.CTRL | Qt.Key.Key_Return), self)
        shortcut.setAutoRepeat(False)  # The same keys submit the form before it.
        shortcut.activated.connect(self._on_ctrl_return)
        self._set_initial_focus()

    def set_lock_status(self, status: LockStatus) -> None:
        """Show the current state of the cluster lock, unless the plan does not take it."""
        if not self.plan.takes_cluster_lock:
            return
        self.waits_for_lock = status.state is LockState.HELD_BY_OTHER and status.holder is not None
        if self.waits_for_lock and status.holder is not None:
            text = _(
                "Only one change can run at a time. "
                "Your change can be queued; each step checks the cluster again before it runs."
            )
            self.lock_banner.set_message(DisplayState.WAITING, status.holder.description, text)
        is_missing = status.is_out_of_order
        notices_change = (self.waits_for_lock, is_missing) != (
            self.lock_banner.isVisible(),
            self._no_lock_notice.isVisible(),
        )
        self.lock_banner.setVisible(self.waits_for_lock)
        self._lock_reason.set_text(status.unavailable_reason)
        self._no_lock_notice.setVisible(is_missing)
        self.run_button.set_text(_("Wait for the lock, then run") if self.waits_for_lock else self.plan.title)
        if notices_change:
            self._refit()

    @property
    def typed_confirmation(self) -> str:
        return self.confirm_field.text() if self.confirm_field is not None else ""

    def _steps_card(self) -> Panel:
        copy = button("", "quiet", "copy", small=True, tip=_("Copy all commands"), on_click=self._copy_all)
        save = button(_("Save as script…"), "quiet", "download", small=True, on_click=self._save)
        is_single_step = len(self._full_plan.steps) == 1
        title = Label(_("Command") if is_single_step else _("Steps"), "heading")
        header = row(stretched(title), self.all_commands_button, copy, save, gap=2, margins=(14, 6, 6, 6))
        card = Panel(col(header, Separator(), stretched(self.steps), gap=0, margins=(1, 1, 1, 6)))
        if is_single_step:
            self.steps.step_model.set_all_expanded(True)
            self.all_commands_button.hide()
        return card

    def _build_body(self) -> QLayout:
        """Put the consequences above the steps of a short plan, and to the left of those of a long one."""
        consequences = self.consequences = ConsequencesCard(self.plan, self._no_lock_notice)
        consequences.unfolded.connect(self._refit)
        notes = col(*cards.plan_note_rows(self._full_plan), gap=10, margins=(15, 0, 14, 0))
        diffs = list(file_change_cards(self._full_plan.steps))
        if self._is_short_plan:
            self._scroll_area = FormScrollArea(
                as_widget(col(consequences, self._steps_card(), *diffs, notes, FLEXIBLE_SPACE, gap=12))
            )
            self.steps.setVerticalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
            return col(self._scroll_area)
        self._scroll_area = FormScrollArea(as_widget(col(consequences, *diffs, notes, FLEXIBLE_SPACE, gap=12)))
        return row(
            stretched(self._scroll_area, factor=3 if diffs else 2), stretched(self._steps_card(), factor=3), gap=14
        )

    def _toggle_all_commands(self) -> None:
        self.steps.step_model.set_all_expanded(not self.steps.step_model.shows_all_commands)

    def _on_folding_changed(self) -> None:
        shows_all = self.steps.step_model.shows_all_commands
        self.all_commands_button.set_text(_("Hide all commands") if shows_all else _("Show all commands"))
        self._refit()

    def _refit(self) -> None:
        """Make room for content that has appeared in the open dialog, and keep the dialog on the screen."""
        if self.isVisible():
            self._grow_to_content()
            overhang = self.frameGeometry().bottom() - self.screen().availableGeometry().bottom()
            if overhang > 0:
                self.move(self.x(), self.y() - overhang)

    def _grow_to_content(self) -> None:
        """Make the dialog tall enough to need no scrolling, as far as the screen allows."""
        max_height = min(theme.px(MAX_HEIGHT), max_window_size(self).height())
        for _attempt in range(MAX_GROWTH_STEPS):
            self._fit_step_list()
            QCoreApplication.sendPostedEvents(None, QEvent.Type.LayoutRequest)
            height = min(self.height() + self._missing_height(), max_height)
            if height <= self.height():
                return
            self.resize(self.width(), height)

    def _missing_height(self) -> int:
        content = self._scroll_area.widget()
        assert content is not None
        missing = content.heightForWidth(self._scroll_area.viewport().width()) - self._scroll_area.height()
        return max(missing, self.steps.content_height() - self.steps.height())

    def _fit_step_list(self) -> None:
        """Give the list of a short plan its full height, since it scrolls together with the cards around it."""
        if self._is_short_plan:
            self.steps.setFixedHeight(self.steps.content_height())

    def showEvent(self, event: QShowEvent) -> None:
        if not event.spontaneous():
            self._grow_to_content()
            self._reveal_decisive_step()
        super().showEvent(event)

    def _reveal_decisive_step(self) -> None:
        position = decisive_step(self.plan)
        index = self.steps.index_of_step(position) if position is not None else self.steps.step_model.index(0)
        self.steps.setCurrentIndex(index)
        self.steps.scrollTo(index)

    def _confirm_card(self) -> Panel:
        destructive = self.plan.risk is Risk.DESTRUCTIVE
        field = QLineEdit()
        field.setFixedWidth(theme.px(200))
        field.setFont(theme.font("mono"))
        field.textChanged.connect(self._update)
        field.installEventFilter(self)
        self.confirm_field = field
        tag = Tag(self._required_confirmation, "surface", "text", mono=True)
        before, _name, after = _("Type {name} to confirm").partition("{name}")
        line = row(Label(before.strip(), "strong"), tag, Label(after.strip(), "strong"), FLEXIBLE_SPACE, gap=6)
        checks = _("Each step checks the cluster again before it runs. The plan is recorded in the audit log.")
        note = Label(checks, "caption", "text_secondary", wrap=True)
        field.setAccessibleName(_("Type {name} to confirm").format(name=self._required_confirmation))
        state = "critical" if destructive else "warn"
        layout = row(state_icon(state, 18), stretched(col(line, note, gap=2)), field, gap=12, margins=(14, 8, 14, 8))
        return Panel(layout, fill=f"{state}_bg", border="line", radius=8)

    def _set_initial_focus(self) -> None:
        """Focus the confirmation field if there is one; otherwise Run for a safe plan and Cancel for a risky one."""
        if self.confirm_field is not None:
            self.confirm_field.setFocus()
        elif self.plan.risk is Risk.SAFE:
            self.run_button.setFocus()
        else:
            self.cancel_button.setFocus()
        if self.plan.risk is Risk.DESTRUCTIVE:
            self.cancel_button.setDefault(True)

    def _blocking_reason(self) -> str:
        if self._profile.read_only_reason:
            return self._profile.read_only_reason
        if not is_confirmed(self.plan, self._profile, self.typed_confirmation):
            return _("Type {name} to continue.").format(name=self._required_confirmation)
        return ""

    def _update(self) -> None:
        reason = self._blocking_reason()
        self.run_button.set_enabled(not reason, disabled_reason=reason)
        self._status_label.set_text(reason or _duration_text(self.plan))

    def eventFilter(self, watched: object, event: QEvent) -> bool:
        """Refit the step list to a new width. Swallow Enter, so that a destructive plan only runs from its button."""
        if watched is self.steps and event.type() == QEvent.Type.Resize:
            self._fit_step_list()
        if isinstance(event, QKeyEvent) and event.type() == QEvent.Type.KeyPress:
            return event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter) and not event.modifiers()
        return False

    def _on_ctrl_return(self) -> None:
        if self.plan.risk is not Risk.DESTRUCTIVE:
            self._run()

    def _go_back(self) -> None:
        self.went_back = True
        self.reject()

    def _run(self) -> None:
        if not self._blocking_reason():
            self.done(QDialog.DialogCode.Accepted)

    def _copy_all(self) -> None:
        commands = "\n".join(f"{step.location}$ {step.command_text}" for step in self._full_plan.steps)
        QGuiApplication.clipboard().setText(commands)
        self._status_label.set_text(_("All commands copied"))

    def _save(self) -> None:
        proposed = _lower_first(self.plan.title).replace(" ", "-") + ".sh"
        name, _filter = QFileDialog.getSaveFileName(self, _("Save as script"), proposed, "*.sh")
        if name:
            try:
                self._write_file(Path(name), to_script(self.plan, self._profile))
                self._status_label.set_text(_("Saved to {file}").format(file=name))
            except NasError as error:
                self._status_label.set_text(str(error))


def _summary_line(plan: Plan, stage_count: int) -> str:
    steps = ngettext("{n} step", "{n} steps", len(plan.steps)).format(n=len(plan.steps))
    if stage_count:
        steps = ngettext("{n} stage", "{n} stages", stage_count).format(n=stage_count)
    count = len(plan.nodes)
    nodes = ngettext("on {n} node", "on {n} nodes", count).format(n=count) if count else _("from this workstation")
    by = " · " + _("by {user}").format(user=plan.author) if plan.author else ""
    return f"{steps} {nodes}{by}"


def decisive_step(plan: Plan) -> int | None:
    """Return the position of the last of the riskiest steps, which the others lead up to. None if all are safe."""
    if plan.step_risk is Risk.SAFE:
        return None
    # A cleanup step only undoes an earlier, temporary step, so any other step is preferred
    riskiest = [position for position, step in enumerate(plan.steps) if step.risk is plan.step_risk]
    return max(riskiest, key=lambda position: (not plan.steps[position].is_cleanup, position))


def _duration_text(plan: Plan) -> str:
    if plan.estimated_seconds is None:
        return _("Runs as a job")
    return _("Runs as a job, about {time}").format(time=format_duration(max(1, round(plan.estimated_seconds))))


def _lower_first(text: str) -> str:
    return text[:1].lower() + text[1:]
