"""The cluster settings: the dialog for editing a cluster profile, or for creating one without connecting."""

from functools import partial
from pathlib import Path

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtWidgets import QFileDialog, QWidget

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.local import profiles
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.profile_part import ProfileFormSection
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Icon, Label, button, col, row, stretched
from nasclustergui.window.connection_test import ConnectionTestDialog, ConnectionTester
from nasclustergui.window.profile_form import ProfileForm
from nasclustergui.window.ssh_hosts_dialog import SshHostsDialog

_SIZE = QSize(1160, 680)


class ProfileDialog(DialogFrame):
    """Edits a profile. Show it with `open()`.

    Args:
        tester: Runs the connection test; see `connection_test`.
        path: The file to write, or None for a new cluster.
        profile: Its current content, or None for a new cluster.

    Signals:
        saved: Carries the path and the profile as read back after saving.
    """

    saved = Signal(object, object)

    def __init__(
        self,
        jobs: JobRunner,
        tester: ConnectionTester,
        path: Path | None = None,
        profile: Profile | None = None,
        parent: QWidget | None = None,
    ) -> None:
        subtitle = _("Changes only the profile on this workstation, not the nodes")
        super().__init__(_("Cluster settings"), subtitle, profile, _SIZE, parent=parent)
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        self._tester = tester
        self._path = path
        self.form = ProfileForm()
        if profile is not None:
            self.form.set_profile(profile)
        self._initial_profile = self.form.profile()
        self._asked_to_discard = self._saving = False
        self._error_text = ""
        self.import_button = button(_("Import file…"), "quiet", "download", on_click=self._on_import)
        self.test_button = button(_("Test connection…"), icon="plug", on_click=self.test_connection)
        self.discard_button = button(_("Discard"), "danger-quiet", on_click=self._discard)
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.save_button = button(_("Save cluster"), "primary", "check", on_click=self.accept)
        self.submit_on_enter(self.save_button)
        self._icon = Icon("info", "text_muted")
        self.hint: Label = Label("", "caption", "text_secondary", wrap=True)
        self.discard_button.hide()
        self.form.navigation_layout.addLayout(row(self.import_button, FLEXIBLE_SPACE, margins=(8, 0, 0, 0)))
        left = (self._icon, stretched(self.hint), self.test_button)
        footer = row(*left, self.discard_button, self.cancel_button, self.save_button, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(stretched(self.form), gap=0), footer)
        self.form.edited.connect(self._on_edited)
        self.form.nodes_form.hosts_button.clicked.connect(self._on_import_hosts)
        for part in self.form.service_forms:
            part.autofill_requested.connect(partial(self._on_fill, part))
        self._load_other_profile_names()
        self._update_status()
        self.form.cluster_form.name.setFocus(Qt.FocusReason.OtherFocusReason)

    def _load_other_profile_names(self) -> None:
        """Load the names of the other profiles, so that the form can reject a duplicate."""

        def names() -> frozenset[str]:
            others = (
                stored
                for stored in profiles.list_profiles()
                if stored.profile is not None and stored.path != self._path
            )
            return frozenset(stored.profile.name for stored in others if stored.profile is not None)

        self._jobs.submit_unlisted(self, names, on_done=self.form.set_taken_names)

    def has_changes(self) -> bool:
        """Return whether closing would lose changes."""
        return self.form.profile() != self._initial_profile

    def _on_edited(self) -> None:
        self._error_text = ""
        if self._asked_to_discard:
            self._ask_to_discard(False)
        self._update_status()

    def _update_status(self) -> None:
        problem = self.form.first_problem()
        ready = not problem and not self._saving
        self.save_button.set_enabled(ready, disabled_reason=problem)
        self.test_button.set_enabled(ready, disabled_reason=problem)
        stored = _("Stored in {file}.").format(file=self._path.name) if self._path else _("The profile is complete.")
        state = "info" if problem else "ok"
        text = problem or stored
        if self._asked_to_discard:
            state = "warn"
            text = _("Your unsaved changes will be lost.")
        elif self._error_text:
            state = "critical"
            text = self._error_text
        self._icon.set_state(state)
        if state == "info":
            self._icon.set_icon("info", "text_muted")
        self.hint.set_text(text)
        self.hint.set_color_role(state if state in ("warn", "critical") else "text_secondary")

    def test_connection(self) -> None:
        """Test the profile in the form, and offer what discovery finds."""
        self.test_dialog = ConnectionTestDialog(self.form.profile(), self._tester, self._jobs, self)
        self.test_dialog.finished.connect(self.test_dialog.deleteLater)
        self.test_dialog.profile_extended.connect(self.form.set_profile)
        self.test_dialog.open()

    def _on_import_hosts(self) -> None:
        chooser = SshHostsDialog(self._jobs, self)
        chooser.hosts_selected.connect(self.form.nodes_form.add_hosts)
        chooser.open()

    def _on_fill(self, part: ProfileFormSection) -> None:
        self._jobs.submit_unlisted(
            self,
            partial(part.read_autofill_values, self.form.profile()),
            on_done=part.apply_autofill_values,
            on_failed=self._on_failed,
        )

    def _on_import(self) -> None:
        name, _kind = QFileDialog.getOpenFileName(self, _("Import file"), "", _("Cluster profiles (*.toml)"))
        if name:
            self._jobs.submit_unlisted(
                self,
                partial(profiles.read_profile, Path(name)),
                on_done=self.form.set_profile,
                on_failed=self._on_failed,
            )

    def accept(self) -> None:
        """Save the file, then close."""
        if not self.save_button.isEnabled():
            return
        self._saving = True
        self._update_status()
        profile = self.form.profile()
        path = self._path

        def save() -> tuple[Path, Profile]:
            file = profiles.save_profile(profile, path)
            return file, profiles.load_profile(file)

        # jobs that affect the same resource run one after the other
        self._jobs.submit_unlisted(
            owner=self, work=save, on_done=self._on_saved, on_failed=self._on_failed, locked_resources=("profiles",)
        )

    def _on_saved(self, outcome: tuple[Path, Profile]) -> None:
        self._saving = False
        super().accept()
        self.saved.emit(*outcome)

    def _on_failed(self, error: Exception) -> None:
        self._saving = False
        self._error_text = as_nas_error(error).message_with_hint
        self._update_status()

    def reject(self) -> None:
        """Close, asking first if there are unsaved changes. A second Esc continues editing."""
        if self.has_changes():
            self._ask_to_discard(not self._asked_to_discard)
        else:
            self._discard()

    def _ask_to_discard(self, asked: bool) -> None:
        self._asked_to_discard = asked
        self.cancel_button.set_text(_("Keep editing") if asked else _("Cancel"))
        self.discard_button.setVisible(asked)
        self.test_button.setVisible(not asked)
        if asked:
            self.cancel_button.setFocus(Qt.FocusReason.OtherFocusReason)
        self._update_status()

    def _discard(self) -> None:
        super().reject()
