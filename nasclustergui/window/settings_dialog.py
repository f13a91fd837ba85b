"""The application settings. Changes are applied immediately and saved to a file."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from PySide6.QtCore import QLocale, Signal
from PySide6.QtWidgets import QCheckBox, QComboBox, QLayout, QSpinBox, QWidget

from nasclustergui.core.i18n import _, languages, ngettext
from nasclustergui.core.settings import POLL_SECONDS_RANGE, Settings
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.local.settings_store import save_settings
from nasclustergui.remote.updates import UpdateChecker
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.dialogs.frame import SmallDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Field,
    Label,
    Separator,
    button,
    col,
    combo,
    row,
    side_by_side,
)
from nasclustergui.window.about_line import AboutLine
from nasclustergui.window.updates import UpdatesField

TEXT_SCALES = (90, 100, 110, 125, 150, 175, 200)  # percent
# The choices for recordings: days to keep them, and size limits in MiB
RETENTION_DAYS = (0, 1, 3, 7, 14, 30)
SIZE_LIMITS = (256, 1024, 5 << 10, 20 << 10)
_SAVE_DELAY_MS = 300  # several changes in quick succession are saved once


class SettingsDialog(SmallDialog):
    """Edits the settings. Show it with `open()`. Without an update checker, it has no field for update checks.

    Signals:
        changed: Carries the settings after every change. Theme, text size and motion are already applied.
        about_requested: The user wants the About dialog. This dialog has closed.
    """

    changed = Signal(object)
    about_requested = Signal()

    def __init__(
        self, settings: Settings, jobs: JobRunner, parent: QWidget | None = None, updates: UpdateChecker | None = None
    ) -> None:
        super().__init__(
            _("Settings"), _("For this application on this workstation"), profile=None, width=520, parent=parent
        )
        self.settings = settings
        self._jobs = jobs
        scales = sorted({*TEXT_SCALES, settings.text_scale})
        self.theme_choice = _combo_box(_theme_choices(), settings.theme)
        self.scale_choice = _combo_box([(format_percent(scale), scale) for scale in scales], settings.text_scale)
        self.language_choice = _combo_box(_language_choices(), settings.language)
        self.motion_check = QCheckBox(_("Reduce motion (disable animations)"))
        self.motion_check.setChecked(settings.reduce_motion)
        self.health_check = QCheckBox(_("Check the health of all clusters while their list is shown"))
        self.health_check.setChecked(settings.check_clusters)
        self.poll_spin = QSpinBox()
        self.poll_spin.setRange(*POLL_SECONDS_RANGE)
        self.poll_spin.setValue(settings.poll_seconds)
        self.retention_choice = _combo_box(_retention_choices(settings.keep_days), settings.keep_days)
        limits = sorted({*SIZE_LIMITS, settings.keep_mb})
        self.size_limit_choice = _combo_box([(format_size(limit << 20), limit) for limit in limits], settings.keep_mb)
        self.notifications_choice = _combo_box(_notification_choices(), settings.notices)
        self.updates_field = UpdatesField(updates, jobs, settings.updates) if updates is not None else None
        self.about_button = button(_("Version and licences…"), "quiet", "info", on_click=self._on_about)
        self.close_button = button(_("Close"), on_click=self.accept)
        self._language_note = Label(_("The language changes at the next start."), "caption", "text_muted", wrap=True)
        self._language_note.hide()
        self._error_banner = Banner(DisplayState.CRITICAL, title="")
        self._error_banner.hide()
        self.set_body_and_footer(self._body(), row(self.about_button, FLEXIBLE_SPACE, self.close_button))
        self._save_timer = single_shot_timer(self, _SAVE_DELAY_MS, self._save)
        choices_by_setting = {"theme": self.theme_choice, "text_scale": self.scale_choice}
        choices_by_setting |= {
            "keep_days": self.retention_choice,
            "keep_mb": self.size_limit_choice,
            "notices": self.notifications_choice,
        }
        for name, choice in choices_by_setting.items():
            choice.currentIndexChanged.connect(
                lambda _n, name=name, box=choice: self._change(**{name: box.currentData()})
            )
        self.language_choice.currentIndexChanged.connect(self._on_language)
        self.motion_check.toggled.connect(lambda checked: self._change(reduce_motion=checked))
        self.health_check.toggled.connect(lambda checked: self._change(check_clusters=checked))
        self.poll_spin.valueChanged.connect(self._on_poll)
        if self.updates_field is not None:
            self.updates_field.check_box.toggled.connect(lambda checked: self._change(updates=checked))
        self._on_poll(settings.poll_seconds)
        self.close_button.setDefault(True)
        self.theme_choice.setFocus()

    def _body(self) -> QLayout:
        appearance = side_by_side(Field(_("Theme"), self.theme_choice), Field(_("Text size"), self.scale_choice))
        refresh_row = side_by_side(
            Field(_("Language"), self.language_choice), Field(_("Refresh interval"), self.poll_spin)
        )
        refresh_hint = _("Applies to the whole cluster, whichever page is open. Slower while the window is minimised.")
        retention_row = side_by_side(
            Field(_("Keep recordings"), self.retention_choice), Field(_("Size limit"), self.size_limit_choice)
        )
        retention_hint = _(
            "Used for the history and for incident bundles. Takes effect the next time a cluster is opened."
        )
        update_section = (Separator(), self.updates_field) if self.updates_field is not None else ()
        refresh_section = col(refresh_row, _hint(refresh_hint, self.poll_spin), gap=4)
        retention_section = col(retention_row, _hint(retention_hint, self.retention_choice), gap=4)
        notifications = Field(_("Desktop notifications while the window is inactive"), self.notifications_choice)
        sections: tuple[LayoutItem, ...] = (
            refresh_section,
            self._language_note,
            self.health_check,
            notifications,
            retention_section,
            *update_section,
            Separator(),
            AboutLine(),
        )
        return col(self._error_banner, appearance, self.motion_check, *sections, gap=8)

    def _on_about(self) -> None:
        self.accept()
        self.about_requested.emit()

    def _on_language(self) -> None:
        self._language_note.show()
        self._change(language=self.language_choice.currentData())

    def _on_poll(self, seconds: int) -> None:
        self.poll_spin.setSuffix(ngettext(" second", " seconds", seconds))
        self._change(poll_seconds=seconds)

    def _change(self, **values: Any) -> None:
        old = self.settings
        self.settings = replace(self.settings, **values).normalized()
        if self.settings == old:
            return
        new = self.settings
        if (old.theme, old.text_scale, old.reduce_motion) != (new.theme, new.text_scale, new.reduce_motion):
            theme.apply_theme(new.theme, new.text_scale / 100.0, new.reduce_motion)
            self.fit_to_content()
        self._save_timer.start()
        self.changed.emit(new)

    def done(self, result: int) -> None:
        """Save pending changes, however the dialog is closed."""
        if self._save_timer.isActive():
            self._save_timer.stop()
            self._save()
        super().done(result)
        self.deleteLater()

    def _save(self) -> None:
        # jobs that affect the same resource run one after the other
        self._jobs.submit_unlisted(
            self, partial(save_settings, self.settings), on_failed=self._on_failed, locked_resources=("settings",)
        )

    def _on_failed(self, error: Exception) -> None:
        title, hint, _details = describe_error(error)
        self._error_banner.set_message(
            DisplayState.CRITICAL, title, hint or _("Your changes only last until the application exits.")
        )
        self._error_banner.show()
        self.fit_to_content()


def _hint(text: str, editor: QWidget) -> Label:
    """Return a hint for an editor, to be placed below its row."""
    editor.setAccessibleDescription(text)
    return Label(text, "caption", "text_muted", wrap=True)


def _combo_box(items: Sequence[tuple[str, object]], current: object) -> QComboBox:
    box = combo(items)
    box.setCurrentIndex(max(0, box.findData(current)))
    return box


def _retention_choices(current: int) -> list[tuple[str, int]]:
    choices = sorted({*RETENTION_DAYS, current})
    return [(ngettext("{n} day", "{n} days", n).format(n=n) if n else _("Off"), n) for n in choices]


def _notification_choices() -> tuple[tuple[str, str], ...]:
    return (_("Never"), ""), (_("Critical only"), "critical"), (_("Warnings and critical"), "warn")


def _theme_choices() -> tuple[tuple[str, str], ...]:
    return (
        (_("System default"), "system"),
        (_("Light"), "light"),
        (_("Dark"), "dark"),
        (_("Light, high contrast"), "contrast-light"),
        (_("Dark, high contrast"), "contrast-dark"),
    )


def _language_choices() -> tuple[tuple[str, str], ...]:
    """Return the language choices, each named in its own language."""
    names = {"en": "English", "de": "Deutsch"}
    return (
        (_("System default"), ""),
        *((names.get(code) or QLocale(code).nativeLanguageName(), code) for code in languages()),
    )
