"""The dialog that moves a share."""

from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.guards import require_registry_share
from nasclustergui.subsystems.share.model.move import move_record
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.move.plans import plan_move_share
from nasclustergui.subsystems.share.move.read import MoveFacts, read_move_facts
from nasclustergui.subsystems.share.move.validation import default_directory, no_target_error, target_volumes
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.plans.state_form import StateForm
from nasclustergui.ui.widgets.fields import combo, side_by_side


class MoveShareDialog(StateForm[ShareState]):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        share = require_registry_share(context.state, name)
        description = _("Its files are copied while clients work. It is closed only for a last pass.")
        super().__init__(context, _("Move share {name}").format(name=name), description, QSize(720, 620))
        self._name = name
        self._reader = context.reader
        self._facts: dict[str, MoveFacts | NasError] = {}
        volumes = target_volumes(context.state, share)
        self.volume = combo((volume, volume) for volume in volumes)
        record = move_record(share)
        if record and record.copy.volume in volumes:
            self.volume.setCurrentText(record.copy.volume)
        self.directory = QLineEdit(default_directory(share, self.volume.currentText()))
        self.directory.setEnabled(record is None)
        self.copy_only = QCheckBox(_("Only copy now, and switch later"))
        self.revalidate_on_change(self.copy_only)
        fields = side_by_side(
            self.add_field("volume", _("Move to"), self.volume),
            self.add_field("directory", _("Directory"), self.directory),
        )
        self.build_form(fields, self.copy_only)

    def make_plan(self) -> Plan:
        volume = self.volume.currentText()
        if not volume:
            raise no_target_error()
        return plan_move_share(
            self._state,
            self._require_facts(volume),
            self._name,
            volume,
            self._cluster_name,
            directory=self.directory.text().strip(),
            copy_only=self.copy_only.isChecked(),
        )

    def _require_facts(self, volume: str) -> MoveFacts:
        """They are read when first needed, and until then the form is invalid."""
        if volume not in self._facts:
            self._facts[volume] = InvalidInput(_("Checking the nodes…"))
            store = partial(self.show_facts, volume)
            read = partial(read_move_facts, state=self._state, name=self._name, volume=volume)
            self._reader.read(self, lambda manager, job: read(manager.cluster, job=job), store, store)
        facts = self._facts[volume]
        if isinstance(facts, NasError):
            raise InvalidInput(facts.message_with_hint)
        return facts

    def show_facts(self, volume: str, facts: MoveFacts | NasError) -> None:
        self._facts[volume] = facts
        self.refresh()
