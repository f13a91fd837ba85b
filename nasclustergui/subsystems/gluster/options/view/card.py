"""The card that shows one option's help and value and accepts a new value."""

from PySide6.QtCore import QSignalBlocker, Qt, Signal
from PySide6.QtWidgets import QComboBox

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.options.model import (
    DEDICATED_COMMANDS,
    MAX_OP_VERSION_OPTION,
    OP_VERSION_OPTION,
    VolumeOption,
)
from nasclustergui.subsystems.gluster.options.plans import reason_not_resettable
from nasclustergui.subsystems.gluster.options.risks import OptionChange, option_warnings
from nasclustergui.subsystems.gluster.options.value_types import infer_value_type, input_hint, value_warning
from nasclustergui.subsystems.gluster.options.view.edits import StagedChange
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Field,
    Icon,
    Label,
    Panel,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

SEVERITY_ICONS = {Severity.CRITICAL: ("octagon-x", "critical"), Severity.WARN: ("triangle-alert", "warn")}


class OptionCard(Panel):
    """Shows an option and accepts a new value for it.

    Attributes:
        option: The option being shown, if any.
        editable: Whether it can be changed here.

    Signals:
        change_staged: The option name and its new value, or None for a reset.
        review_requested: The user wants the plan for the staged changes.
        op_version_requested: The op-version that was entered.
    """

    change_staged = Signal(str, object)
    review_requested = Signal()
    op_version_requested = Signal(str)

    def __init__(self) -> None:
        self.option: VolumeOption | None = None
        self.editable = False
        self._volume: Volume | None = None
        self._state = GlusterState()
        self._name = Label("", "strong", selectable=True)
        self._help = Label("", "body", "text_secondary", wrap=True, selectable=True)
        self._summary = Label("", "caption", "text_muted", wrap=True)
        self._locked_label = Label("", "body", "text_secondary", wrap=True)
        self.editor = QComboBox()
        self.editor.setEditable(True)
        self.editor.setInsertPolicy(QComboBox.InsertPolicy.NoInsert)
        self.editor.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToMinimumContentsLengthWithIcon)
        self.editor.setMinimumContentsLength(12)
        self.field = Field(_("New value"), self.editor)
        self._hint = Label("", "caption", "text_muted", wrap=True)
        self.change_button = button(_("Change…"), "primary", small=True, on_click=self.change)
        self.stage_button = button(
            _("Stage change"), small=True, tip=_("Collect several changes for one plan"), on_click=self.stage
        )
        self.reset_button = button(_("Default"), "quiet", "undo-2", small=True, on_click=self.reset)
        self._icon = Icon("triangle-alert", "warn", 16)
        self._warning_label = Label("", "body", "text", wrap=True)
        warning = row(self._icon, stretched(self._warning_label), gap=8)
        warning.setAlignment(self._icon, Qt.AlignmentFlag.AlignTop)
        buttons = row(self.change_button, self.stage_button, self.reset_button, FLEXIBLE_SPACE, gap=4)
        texts = (self._name, self._help, self._summary, self._locked_label)
        inner = as_widget(col(*texts, self.field, self._hint, warning, buttons, FLEXIBLE_SPACE, gap=8))
        super().__init__(col(FormScrollArea(inner), margins=(14, 12, 8, 12)))
        line = self.editor.lineEdit()
        assert line is not None
        line.returnPressed.connect(self.change_button.click)
        self.editor.editTextChanged.connect(lambda _text: self._update_warning())

    def text(self) -> str:
        return self.editor.currentText().strip()

    def show_option(
        self, option: VolumeOption | None, edit: StagedChange | None, volume: Volume | None, state: GlusterState
    ) -> None:
        """Show an option. Text being entered is kept as long as the option stays the same."""
        before = self.option
        self.option = option
        self._volume = volume
        self._state = state
        self._show_form(option)
        if option is None:
            self._name.set_text(_("Select an option"))
            self._help.set_text(_("Its help text, default and current value are shown here."))
            self._summary.set_text("")
        else:
            self._name.set_text(option.name)
            self._help.set_text(option.description or _("Gluster has no help for this option."))
            self._summary.set_text(_summary_text(option))
            if option != before:
                same = before is not None and option.name == before.name
                self._fill_form(option, edit, keep=same and self.text() != "")
        self._update_warning()

    def focus_value(self) -> None:
        """Focus the value and select it, so that typing replaces it."""
        self.editor.setFocus(Qt.FocusReason.ShortcutFocusReason)
        if (line := self.editor.lineEdit()) is not None:
            line.selectAll()

    def change(self) -> None:
        """Ask for the plan that sets the entered value, together with any staged changes."""
        if self.option is None or not self.editable:
            return
        if self.option.name == OP_VERSION_OPTION:
            self.op_version_requested.emit(self.text())
        else:
            self.stage()
            self.review_requested.emit()

    def stage(self) -> None:
        if self.option is not None and self.editable:
            self.change_staged.emit(self.option.name, self.text())

    def reset(self) -> None:
        if self.option is not None:
            self.change_staged.emit(self.option.name, None)

    def _show_form(self, option: VolumeOption | None) -> None:
        reason = _locked_reason(option)
        self._locked_label.set_text(reason)
        self._locked_label.setVisible(bool(reason))
        self.editable = option is not None and not reason
        for part in (self.field, self.change_button):
            part.setVisible(self.editable)
        raising = option is not None and option.name == OP_VERSION_OPTION
        self.change_button.set_text(_("Raise…") if raising else _("Change…"))
        for part in (self.stage_button, self.reset_button):
            part.setVisible(self.editable and not raising)
        if option is not None:
            reason = (
                reason_not_resettable(option.name, value="")
                if option.is_set
                else _("The option already has its default value.")
            )
            self.reset_button.set_enabled(option.is_set and not option.is_user_defined, reason)

    def _fill_form(self, option: VolumeOption, edit: StagedChange | None, keep: bool) -> None:
        value_type = infer_value_type(option)
        typed = self.text()
        choices = value_type.choices or tuple(dict.fromkeys(v for v in (option.value, option.default) if v))
        value = edit.new_value if edit is not None and edit.new_value is not None else option.value
        with QSignalBlocker(self.editor):
            self.editor.clear()
            self.editor.addItems(list(choices))
            self.editor.setEditText(typed if keep else value)
        self._hint.set_text(input_hint(value_type))
        self._hint.setVisible(self.editable and bool(input_hint(value_type)))

    def _update_warning(self) -> None:
        """Warn about the entered value as it is typed, without rejecting it."""
        option = self.option
        if option is None or not self.editable:
            for part in (self._icon, self._warning_label, self._hint):
                part.hide()
            return
        warning = self._warning_for(option)
        self._icon.setVisible(warning is not None)
        self._warning_label.setVisible(warning is not None)
        if warning is not None:
            severity, text = warning
            icon, role = SEVERITY_ICONS.get(severity, ("info", "text_secondary"))
            self._icon.set_icon(icon, role)
            self._warning_label.set_text(text)
        same = self.text() == option.value and (option.is_set or option.name == OP_VERSION_OPTION)
        for action_button in (self.change_button, self.stage_button):
            action_button.set_enabled(bool(self.text()) and not same, _("The option already has this value."))

    def _warning_for(self, option: VolumeOption) -> tuple[Severity, str] | None:
        if not self.text():
            return None
        reason = value_warning(infer_value_type(option), self.text())
        if reason:
            return Severity.WARN, _("Gluster may reject this value. {reason}").format(reason=reason)
        warnings = option_warnings(
            OptionChange(name=option.name, old=option.value, new=self.text(), volume=self._volume, state=self._state)
        )
        if not warnings:
            return None
        consequence = warnings[0].consequence
        return (
            consequence.severity,
            f"{consequence.title}. {consequence.text}" if consequence.text else f"{consequence.title}.",
        )


def _summary_text(option: VolumeOption) -> str:
    current = _("Current: {value}").format(value=option.value or DASH)
    default = _("default: {value}").format(value=option.default or (DASH if option.default is None else _("none")))
    facts = " · ".join((current, default, _("set") if option.is_set else _("not set")))
    kept_reason = reason_not_resettable(option.name, option.value) if option.is_set else ""
    return f"{facts}. {kept_reason}" if kept_reason else facts


def _locked_reason(option: VolumeOption | None) -> str:
    """Return why the option cannot be changed here, or "" if it can."""
    if option is None:
        return ""
    if option.name == MAX_OP_VERSION_OPTION:
        return _("The highest op-version that all nodes support. It is determined by the installed packages.")
    command = DEDICATED_COMMANDS.get(option.name)
    return (
        _("This option is changed with a dedicated command: gluster {command}").format(command=command)
        if command
        else ""
    )
