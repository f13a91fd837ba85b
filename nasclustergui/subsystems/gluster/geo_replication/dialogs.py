"""Dialogs for creating a geo-replication session and changing one of its settings."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.dialogs.base import CompactPlanDialog
from nasclustergui.subsystems.gluster.geo_replication.model import GeoPrerequisites, SecondaryVolume
from nasclustergui.ui.widgets.parts import Field, combo

PrerequisiteCheck = Callable[
    [SecondaryVolume, Callable[[Sequence[GeoPrerequisites]], object], Callable[[NasError], object]], object
]


class NewSessionDialog(CompactPlanDialog):
    """Asks for the secondary volume, and checks that a node can log in there before building the plan."""

    def __init__(
        self,
        volume: str,
        check_nodes: PrerequisiteCheck,
        plan_factory: Callable[[SecondaryVolume, Sequence[GeoPrerequisites], bool], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """`check_nodes` checks the prerequisites. `plan_factory` gets the secondary, results and whether to start."""
        subtitle = _("Every change, including deletions, is replicated to a volume in another pool.")
        super().__init__(_("Replicate {volume} to another pool").format(volume=volume), subtitle, profile, parent)
        self._check_nodes = check_nodes
        self._prerequisites: Sequence[GeoPrerequisites] = ()
        self._host_being_checked = ""
        self.host = QLineEdit()
        self.volume = QLineEdit(volume)
        self.user = QLineEdit("root")
        self.start = QCheckBox(_("Start immediately"))
        self.start.setChecked(True)
        hint = _("A node of the other pool. One node of this pool must be able to log in to it without a password.")
        self.fields = {
            "host": Field(_("Host"), self.host, hint),
            "volume": Field(
                _("Secondary volume"), self.volume, _("The secondary volume must exist, be started and be empty.")
            ),
            "user": Field(_("Remote user"), self.user),
        }
        items = [*self.fields.values(), self.start]
        self.set_form(items, lambda: plan_factory(self.target(), self._prerequisites, self.start.isChecked()))
        self.host.setFocus()

    def target(self) -> SecondaryVolume:
        return SecondaryVolume(self.host.text().strip(), self.volume.text().strip(), self.user.text().strip())

    def validation_error(self) -> str:
        """Validate only the names, because the plan needs the results of the check."""
        if self._host_being_checked:
            return _("Checking whether the nodes can log in to {host}…").format(host=self._host_being_checked)
        if not self.target().host:
            self.mark_invalid_field(error=None)
            return _("Enter a host name.")
        try:
            self.target().validate()
        except InvalidInput as error:
            return self.mark_invalid_field(error)
        return self.mark_invalid_field(error=None)

    def accept(self) -> None:
        """Check the prerequisites on the nodes, then build the plan. A login may be set up between two attempts."""
        if not self.validation_error():
            target = self.target()
            self._show_check(target.host)
            self._check_nodes(target, partial(self._on_prerequisites_checked, target), self.report_planning_error)

    def report_planning_error(self, error: NasError) -> None:
        self._show_check(host="")
        if isinstance(error, InvalidInput) and error.field in self.fields:
            self.mark_invalid_field(error)
        else:
            super().report_planning_error(error)

    def _show_check(self, host: str) -> None:
        self._host_being_checked = host
        self.refresh()

    def _on_prerequisites_checked(self, target: SecondaryVolume, prerequisites: Sequence[GeoPrerequisites]) -> None:
        self._prerequisites = prerequisites
        self._show_check(host="")
        if self.isVisible() and target == self.target():
            super().accept()


class SessionSettingDialog(CompactPlanDialog):
    def __init__(
        self,
        title: str,
        current_settings: Mapping[str, str],
        plan_factory: Callable[[str, str, str], Plan],
        profile: Profile | None,
        parent: QWidget,
    ) -> None:
        """Create the dialog. `plan_factory` receives the setting's name, new value and current value."""
        super().__init__(title, _("Change one setting at a time, using gluster's option names."), profile, parent)
        self._current_settings = current_settings
        self.option = combo((name, name) for name in sorted(current_settings))
        self.value = QLineEdit()
        self.fields = {"option": Field(_("Setting"), self.option), "value": Field(_("Value"), self.value)}
        self.option.currentIndexChanged.connect(self._on_option)
        self.set_form(
            list(self.fields.values()),
            lambda: plan_factory(self._option_name(), self.value.text().strip(), self._current_value()),
        )
        self._on_option()

    def _option_name(self) -> str:
        return str(self.option.currentData() or "")

    def _current_value(self) -> str:
        return self._current_settings.get(self._option_name(), "")

    def _on_option(self) -> None:
        self.value.setText(self._current_value())
