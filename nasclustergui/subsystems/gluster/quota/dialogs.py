"""Dialogs for a directory's quota limit and for the quota settings."""

from collections.abc import Callable, Mapping, Sequence

from PySide6.QtCore import QStringListModel, Signal
from PySide6.QtWidgets import QButtonGroup, QCompleter, QLineEdit, QRadioButton, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_count, format_duration, format_size
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog, LayoutItem
from nasclustergui.subsystems.gluster.quota.model import QUOTA_SETTINGS, DirectoryQuota, QuotaLimit
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, row

LISTING_DELAY_MS = 250  # delay between the last keystroke and listing a directory


class QuotaLimitDialog(CompactPlanDialog):
    """Asks for a directory, the kind of limit and its value.

    Attributes:
        path, amount, percent: The input fields.
        by_size, by_file_count: Radio buttons that select a size limit or a file count limit.

    Signals:
        listing_requested: The subdirectories of this directory are needed for completion. Reply with `set_listing`.
    """

    listing_requested = Signal(str)

    def __init__(
        self,
        volume: str,
        existing: Sequence[DirectoryQuota],
        plan_factory: Callable[[str, str, str, bool], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`existing` holds the current limits.

        `plan_factory` receives the path, amount, soft limit percentage ("" for the default) and whether it is a file
        count limit.
        """
        title = _("Set a quota limit on {volume}").format(volume=volume)
        super().__init__(
            title, _("A limit applies to everything in the directory and its subdirectories."), profile, parent
        )
        self._existing = {limit.path: limit for limit in existing}
        self._listings: dict[str, tuple[str, ...]] = {}
        self.path = QLineEdit("/")
        self.amount = QLineEdit()
        self.percent = QLineEdit(placeholderText=_("volume default"))
        self._names = QStringListModel(self)
        self.path.setCompleter(QCompleter(self._names, self))
        self._listing_timer = single_shot_timer(self, LISTING_DELAY_MS, self._request_listing)
        self.by_size = QRadioButton(_("Size"))
        self.by_file_count = QRadioButton(_("Number of files and directories"))
        self.by_size.setChecked(True)
        path_hint = _("Path from the root of the volume, such as /home/anna. The directory must exist.")
        hint = _("Above this level, gluster checks usage more often and logs alerts. Clients are unaffected.")
        self.fields = {
            "path": Field(_("Directory"), self.path, path_hint),
            "amount": Field(_("Limit"), self.amount),
            "percent": Field(_("Soft limit in percent (optional)"), self.percent, hint),
        }
        self._usage_label = Label("", "caption", "text_muted", wrap=True)
        self.by_file_count.toggled.connect(self._on_kind)
        self.path.textChanged.connect(self._on_path)
        path, amount, percent = self.fields.values()
        items: list[LayoutItem] = [
            path,
            row(self.by_size, self.by_file_count, FLEXIBLE_SPACE, gap=16),
            amount,
            self._usage_label,
            percent,
        ]
        self.set_form(
            items,
            lambda: plan_factory(
                self.path.text(), self.amount.text(), self.percent.text(), self.by_file_count.isChecked()
            ),
        )
        self._on_kind()
        self._on_path()

    def prefill(self, limit: DirectoryQuota, is_object_limit: bool) -> None:
        """Fill in the directory's size limit or, with `is_object_limit`, its file count limit."""
        self.path.setText(limit.path)
        self.by_file_count.setChecked(is_object_limit)
        quota_limit = limit.object_limit if is_object_limit else limit.size_limit
        if quota_limit is not None and quota_limit.hard is not None:
            self.amount.setText(str(quota_limit.hard) if is_object_limit else _size_input_text(quota_limit.hard))
            self.percent.setText("" if quota_limit.soft_percent is None else str(quota_limit.soft_percent))
        self.amount.selectAll()
        self.amount.setFocus()

    def set_listing(self, directory: str, names: Sequence[str]) -> None:
        """Provide the subdirectories of `directory` for path completion."""
        self._listings[directory] = tuple(names)
        if directory == self._directory():
            self._update_completions()

    def _directory(self) -> str:
        """Return the entered path up to the last "/"."""
        head, slash, _tail = self.path.text().rpartition("/")
        if not slash:
            return ""
        return head or "/"

    def _on_path(self) -> None:
        directory = self._directory()
        if directory in self._listings:
            self._update_completions()
        elif directory:
            self._listing_timer.start()
        self._show_usage()

    def _request_listing(self) -> None:
        directory = self._directory()
        if directory and directory not in self._listings:
            self.listing_requested.emit(directory)

    def _update_completions(self) -> None:
        directory = self._directory()
        paths = [f"{directory.rstrip('/')}/{name}" for name in self._listings.get(directory, ())]
        if paths != self._names.stringList():
            self._names.setStringList(paths)
            if self.path.isModified():  # show the popup only while the user types, not when the dialog opens
                self.path.completer().complete()

    def _on_kind(self) -> None:
        files = self.by_file_count.isChecked()
        self.amount.setPlaceholderText(_("e.g. 100000") if files else _("e.g. 500GB"))
        self._show_usage()

    def _show_usage(self) -> None:
        existing = self._existing.get(self.path.text().rstrip("/") or "/")
        limit = None
        if existing is not None:
            limit = existing.object_limit if self.by_file_count.isChecked() else existing.size_limit
        self._usage_label.set_text(
            _usage_text(limit, self.by_file_count.isChecked())
            if limit is not None
            else _("This directory has no limit of this type yet.")
        )


class QuotaSettingDialog(CompactPlanDialog):
    def __init__(
        self,
        volume: str,
        current_settings: Mapping[str, str],
        plan_factory: Callable[[str, str], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`current_settings` has the effective value of each setting. `plan_factory` gets a key and its new value."""
        title = _("Quota settings of {volume}").format(volume=volume)
        super().__init__(title, _("These settings apply to all limits on the volume."), profile, parent)
        self._current = current_settings
        self.choices = QButtonGroup(self)
        labels = setting_labels()
        for number, setting in enumerate(QUOTA_SETTINGS):
            value = (
                format_duration(int(current_settings[setting]))
                if current_settings[setting].isdigit()
                else current_settings[setting]
            )
            choice = QRadioButton(_("{setting}: {value}").format(setting=labels[setting], value=value))
            self.choices.addButton(choice, number)
        self.value = QLineEdit()
        self.fields = {
            "value": Field(_("New value"), self.value, _("A percentage, or a duration such as 30s, 10m, 2h, 1d."))
        }
        self.choices.idToggled.connect(self._on_choice)
        self.choices.button(0).setChecked(True)
        items: list[QWidget] = [*self.choices.buttons(), self.fields["value"]]
        self.set_form(items, lambda: plan_factory(self.selected_setting(), self.value.text()))

    def selected_setting(self) -> str:
        return tuple(QUOTA_SETTINGS)[self.choices.checkedId()]

    def _on_choice(self, _number: int, on: bool) -> None:
        if on:
            self.value.setText(self._current[self.selected_setting()])
            self.value.selectAll()
            self.value.setFocus()


def setting_labels() -> Mapping[str, str]:
    return {
        "default-soft-limit": _("Default soft limit"),
        "soft-timeout": _("Usage check interval below the soft limit"),
        "hard-timeout": _("Usage check interval above the soft limit"),
        "alert-time": _("Log alert interval above the soft limit"),
    }


def _size_input_text(n: int) -> str:
    """Format a size for the input field, using the largest unit that needs no fraction."""
    for step, unit in ((5, "PB"), (4, "TB"), (3, "GB"), (2, "MB"), (1, "KB")):
        if n and n % 1024**step == 0:
            return f"{n // 1024**step}{unit}"
    return str(n)


def _usage_text(limit: QuotaLimit, files: bool) -> str:
    if limit.used is None or limit.hard is None:
        return _("Usage has not been counted yet.")
    used, hard = (
        (format_count(limit.used), format_count(limit.hard))
        if files
        else (format_size(limit.used), format_size(limit.hard))
    )
    return _("Currently {used} of {limit} used.").format(used=used, limit=hard)
