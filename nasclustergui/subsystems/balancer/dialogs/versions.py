"""The dialog that lists previous configurations and shows what restoring one would change."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import exact_time
from nasclustergui.subsystems.balancer.commands import ConfigVersion
from nasclustergui.subsystems.balancer.config_diff import diff_lines
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.plans import plan_deploy_config, require_common_config
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import OutputView, combo, stretched


class ConfigHistoryDialog(FormDialog):
    """Loads the list of versions in the background, then the text of the selected one."""

    def __init__(
        self, state: BalancerState, profile: Profile, parent: QWidget, reader: BackgroundReader[BalancerManager]
    ) -> None:
        description = _("The configuration is saved before every change. Nothing changes until you run the plan.")
        super().__init__(
            title=_("Configuration history"),
            description=description,
            profile=profile,
            size=QSize(860, 620),
            parent=parent,
        )
        self._state = state
        self._reader = reader
        self._current = require_common_config(state)
        self._text = b""
        self.version = combo(())
        self.diff_view = OutputView(_("Changes"))
        self.build_layout(
            self.add_field("version", _("Configuration before this change"), self.version), stretched(self.diff_view)
        )
        self.version.currentIndexChanged.connect(self._read_selected)
        self.diff_view.set_text(_("Reading…"))
        reader.read(self, lambda manager, job: manager.list_config_versions(job), self._show_versions, self._show_error)

    def _show_versions(self, versions: Sequence[ConfigVersion]) -> None:
        self.diff_view.set_text(_("There are no previous configurations yet."))
        for version in versions:
            self.version.addItem(f"{version.title}, {exact_time(version.replaced_at)}", version.id)

    def _read_selected(self) -> None:
        self._text = b""
        version = self.version.currentData()
        self.refresh()
        read = lambda manager, job: manager.read_config_version(version, job)  # noqa: E731
        self._reader.read(self, read, partial(self._show_diff, version), self._show_error)

    def _show_diff(self, version: str, text: bytes) -> None:
        if version == self.version.currentData():
            self._text = text
            self.diff_view.set_text("\n".join(diff_lines(self._current, text, _("now"), version)))
            self.refresh()

    def _show_error(self, error: NasError) -> None:
        self.diff_view.set_text(error.message_with_hint)

    def make_plan(self) -> Plan:
        if not self._text:
            raise InvalidInput(_("Select the configuration to restore."))
        title = _("Restore configuration {version}").format(version=self.version.currentData())
        return plan_deploy_config(self._state, self._text, title, self._cluster_name)
