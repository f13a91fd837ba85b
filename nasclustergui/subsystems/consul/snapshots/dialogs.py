"""The dialogs that save and restore a snapshot."""

import os
from functools import partial
from pathlib import Path
from typing import Any

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.local.new_files import timestamped_path
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.planning import require_state
from nasclustergui.subsystems.consul.snapshots.archive import SnapshotFile, inspect_snapshot
from nasclustergui.subsystems.consul.snapshots.plans import plan_restore_snapshot, plan_save_snapshot
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.list_fields import PathField

_Context = DialogContext[ConsulState, Any]


class SaveConsulSnapshotDialog(PlanForm):
    def __init__(self, context: _Context) -> None:
        self._state = require_state(context.state)
        description = _("Saves the keys, catalog, sessions and ACLs of {datacenter} to a file on this workstation.")
        description = description.format(datacenter=context.state.datacenter)
        super().__init__(_("Save a Consul snapshot"), description, context.profile, QSize(720, 0), context.parent)
        self.path = self.fields["path"] = _new_file_field(_("File"), context)
        self.revalidate_on_change(self.path.edit)
        self.build_form(self.path)

    def make_plan(self) -> Plan:
        return plan_save_snapshot(self._state, _entered_path(self.path), self._cluster_name)


class RestoreConsulSnapshotDialog(PlanForm):
    def __init__(self, context: _Context) -> None:
        title = _("Restore {datacenter} from a snapshot").format(datacenter=require_state(context.state).datacenter)
        description = _("Replaces the state of all its servers. The file is verified first.")
        super().__init__(title, description, context.profile, QSize(720, 0), parent=context.parent)
        self._context = context
        self._snapshot: SnapshotFile | NasError | None = None
        self.file = self.fields["file"] = PathField(_("Snapshot"), _("Select a snapshot"))
        self.saves_backup = QCheckBox(_("Save the current state first"))
        self.saves_backup.setChecked(True)
        self.backup = self.fields["path"] = _new_file_field(_("File for the current state"), context)
        self.saves_backup.toggled.connect(self.backup.setEnabled)
        self.file.edit.textChanged.connect(self._inspect)
        self.revalidate_on_change(self.file.edit, self.saves_backup, self.backup.edit)
        self.build_form(self.file, self.saves_backup, self.backup)

    def make_plan(self) -> Plan:
        if not _entered_path(self.file):
            raise InvalidInput(_("Select a snapshot."))
        if not isinstance(self._snapshot, SnapshotFile):
            raise self._snapshot or InvalidInput(_("Verifying the snapshot."))
        backup_path = _entered_path(self.backup) if self.saves_backup.isChecked() else None
        return plan_restore_snapshot(self._context.state, self._snapshot, backup_path, self._cluster_name)

    def _inspect(self) -> None:
        self._snapshot = None
        path = _entered_path(self.file)
        show = partial(self._on_inspected, path)
        self._context.reader.read(self, lambda _manager, job: inspect_snapshot(Path(path).absolute(), job), show, show)

    def _on_inspected(self, path: str, snapshot: SnapshotFile | NasError) -> None:
        if path == _entered_path(self.file):
            self._snapshot = snapshot
            self.refresh()


def _new_file_field(title: str, context: _Context) -> PathField:
    field = PathField(title, _("Save a Consul snapshot"), _("An existing file is never overwritten."), new_file=True)
    field.edit.setText(timestamped_path(f"consul-{context.profile.name}-{context.state.datacenter}", ".snap"))
    return field


def _entered_path(field: PathField) -> str:
    return os.path.expanduser(field.edit.text().strip())
