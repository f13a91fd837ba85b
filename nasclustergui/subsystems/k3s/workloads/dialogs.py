"""The dialogs that scale a workload, change its image and roll it back."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QComboBox, QLineEdit, QSpinBox

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_day_and_time
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, K3sState
from nasclustergui.subsystems.k3s.workloads.history import load_history
from nasclustergui.subsystems.k3s.workloads.model import MAX_REPLICAS, RolloutHistory
from nasclustergui.subsystems.k3s.workloads.plans import plan_rollback, plan_scale, plan_set_image, require_workload
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.parts import combo

_Context = DialogContext[K3sState, K3sManager]


class _WorkloadForm(StateForm[K3sState]):
    def __init__(self, context: _Context, key: str, title: str) -> None:
        workload = require_workload(context.state, key, WORKLOAD_KINDS)
        super().__init__(context, title, workload.ref.kind_and_name, QSize(600, 0))
        self._workload = workload


class ScaleWorkloadDialog(_WorkloadForm):
    def __init__(self, context: _Context, key: str) -> None:
        super().__init__(context, key, _("Scale workload"))
        self.replicas = QSpinBox()
        self.replicas.setRange(0, MAX_REPLICAS)
        self.replicas.setValue(self._workload.desired_count)
        self.build_form(self.add_field("replicas", _("Replicas"), self.replicas))

    def make_plan(self) -> Plan:
        return plan_scale(self._state, self._workload.ref.key, self.replicas.value(), self._cluster_name)


class ChangeImageDialog(_WorkloadForm):
    def __init__(self, context: _Context, key: str) -> None:
        super().__init__(context, key, _("Change image"))
        containers = sorted(self._workload.containers, key=lambda container: container.is_init)
        self.container = combo((container.name, container.image) for container in containers)
        self.image = QLineEdit(self.container.currentData())
        self.container.currentIndexChanged.connect(lambda _index: self.image.setText(self.container.currentData()))
        self.build_form(
            self.add_field("container", _("Container"), self.container), self.add_field("image", _("Image"), self.image)
        )
        self.image.setFocus()

    def make_plan(self) -> Plan:
        return plan_set_image(
            self._state,
            self._workload.ref.key,
            container_name=self.container.currentText(),
            image=self.image.text().strip(),
            cluster=self._cluster_name,
        )


class RollbackDialog(_WorkloadForm):
    def __init__(self, context: _Context, key: str) -> None:
        super().__init__(context, key, _("Roll back workload"))
        self._history: RolloutHistory | NasError = InvalidInput(_("Reading…"))
        self.revision = QComboBox()
        self.build_form(self.add_field("revision", _("Revision"), self.revision))
        ref = self._workload.ref
        context.reader.read(self, lambda manager, job: load_history(manager, ref, job), self._on_read, self._on_read)

    def _on_read(self, history: RolloutHistory | NasError) -> None:
        self._history = history
        if isinstance(history, RolloutHistory):
            for revision in history.revisions[1:]:
                text = f"{revision.number} · {format_day_and_time(revision.created_at)} · {', '.join(revision.images)}"
                self.revision.addItem(text, revision.number)
        self.refresh()

    def make_plan(self) -> Plan:
        if isinstance(self._history, NasError):
            raise self._history
        return plan_rollback(self._state, self._history, self.revision.currentData() or 0, self._cluster_name)
