"""The dialog that copies the cluster's keys to the other store."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.cluster.store_switch.driver import register_driver_and_compare_stores
from nasclustergui.cluster.store_switch.model import StoreComparison
from nasclustergui.cluster.store_switch.plans import backup_path, plan_copy, plan_switch
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.store_marker import other_store
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, combo


class CopyKeysDialog(FormDialog):
    def __init__(self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget) -> None:
        description = _("Copies the keys under /cluster/ and compares both stores afterwards.")
        super().__init__(_("Copy keys between etcd and Consul"), description, profile, QSize(720, 280), parent)
        self._cluster_profile = profile
        self._reader = reader
        self._comparisons: dict[StoreKind, StoreComparison | NasError] = {}
        in_use = cluster_store_kind(profile) or StoreKind.ETCD
        unused = other_store(in_use)
        directions = [
            (_("From {source} (in use) to {target}").format(source=in_use.label, target=unused.label), unused.value),
            (_("From {source} to {target} (in use)").format(source=unused.label, target=in_use.label), in_use.value),
        ]
        self.direction = combo(directions, _("Direction"))
        self.direction.currentIndexChanged.connect(self._compare)
        self.switch_box = QCheckBox(_("Switch the cluster to the target store"))
        self.revalidate_on_change(self.switch_box)
        self.build_layout(self.add_field("direction", _("Direction"), self.direction), self.switch_box, FLEXIBLE_SPACE)
        self._compare()

    @property
    def _target(self) -> StoreKind:
        return StoreKind(self.direction.currentData())

    def _compare(self) -> None:
        target = self._target
        self._comparisons.pop(target, None)

        def show(result: StoreComparison | NasError) -> None:
            self._comparisons[target] = result
            self.refresh()

        self._reader.read(
            self, lambda session, job: register_driver_and_compare_stores(session, target, job), show, show
        )

    def make_plan(self) -> Plan:
        comparison = self._comparisons.get(self._target, InvalidInput(_("Comparing…")))
        if isinstance(comparison, NasError):
            raise comparison
        build_plan = plan_switch if self.switch_box.isChecked() else plan_copy
        return build_plan(comparison, self._cluster_profile, backup_path(self._cluster_profile, self._target))
