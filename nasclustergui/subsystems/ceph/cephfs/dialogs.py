"""The forms for file systems, metadata servers, directories and keys."""

import re
from collections.abc import Mapping
from datetime import datetime
from functools import partial

from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.cephfs import client_plans, directory_plans, plans, server_plans
from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.cephfs.model import (
    ROOT,
    CephFsDirectory,
    DirectoryQuota,
    FileSystemChanges,
    FileSystemSpec,
)
from nasclustergui.subsystems.ceph.cephfs.validation import parse_location, require_directory, require_file_system
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DaemonKind
from nasclustergui.subsystems.ceph.pools.model import MAX_PG_COUNT, MAX_REPLICAS, MIN_REPLICAS
from nasclustergui.subsystems.ceph.validation import format_exact_size, parse_quota
from nasclustergui.ui.widgets.check_box_grid import check_box_grid
from nasclustergui.ui.widgets.parts import as_widget, combo, side_by_side

_WANTED_STANDBYS = 2  # One for the new file system, and one to replace it


def _read_hosts(manager: CephManager, job: Job) -> Mapping[str, MetadataHost | NasError]:
    return gather_outcomes({node: partial(manager.read_metadata_host, node) for node in manager.nodes}, job)


class _ServerForm(CephForm):
    """A form that reads in the background what the nodes have for a metadata server."""

    def __init__(self, context: CephDialogContext, title: str, description: str) -> None:
        super().__init__(context, title, description)
        self.hosts: Mapping[str, MetadataHost | NasError] = {}
        self.nodes: dict[str, QCheckBox] = {}
        self._node_names = [node.name for node in context.profile.nodes]

    def _start_reading(self, context: CephDialogContext) -> None:
        def show_error(error: NasError) -> None:
            self.show_hosts(dict.fromkeys(self._node_names, error))

        reading = context.reader.read(self, _read_hosts, self.show_hosts, show_error)
        self.rejected.connect(lambda: reading.cancel())

    def show_hosts(self, hosts: Mapping[str, MetadataHost | NasError]) -> None:
        self.hosts = hosts
        self.refresh()

    def _host(self, node: str) -> MetadataHost:
        host = self.hosts.get(node)
        if not isinstance(host, MetadataHost):
            raise InvalidInput(str(host or _("Checking the nodes…")), field="nodes" if host else "")
        return host

    def _add_node_choice(self, title: str, preselected_count: int) -> QWidget:
        """Add a check box for each node, and check the first admin nodes that have no metadata server."""
        taken = {server.node for server in self._state.daemons_of(DaemonKind.METADATA_SERVER)}
        preselected = [node for node in self._state.profile.nodes if node not in taken][:preselected_count]
        for node in self._node_names:
            self.nodes[node] = QCheckBox(node.replace("&", "&&"))
            self.nodes[node].setChecked(node in preselected)
        self.revalidate_on_change(*self.nodes.values())
        return self.add_field("nodes", title, check_box_grid(self.nodes.values()))

    def _selected_hosts(self) -> tuple[MetadataHost, ...]:
        return tuple(self._host(node) for node, choice in self.nodes.items() if choice.isChecked())


class CreateFileSystemDialog(_ServerForm):
    def __init__(self, context: CephDialogContext) -> None:
        description = _("It gets two pools. One metadata server is active, and another stands by.")
        super().__init__(context, _("Create file system"), description)
        self.name = QLineEdit()
        self.replicas = QSpinBox(minimum=MIN_REPLICAS, maximum=MAX_REPLICAS, value=3)
        pg_counts = (2**exponent for exponent in range(MAX_PG_COUNT.bit_length()))
        self.pg_count = combo(((_("Autoscaler"), None), *((str(count), count) for count in pg_counts)))
        fields = [
            self.add_field("name", _("Name"), self.name),
            as_widget(
                side_by_side(
                    self.add_field("size", _("Replicas"), self.replicas),
                    self.add_field("pg_count", _("Placement groups"), self.pg_count),
                )
            ),
        ]
        if self._state.uses_cephadm:
            self.build_form(*fields)
            return
        missing = max(0, _WANTED_STANDBYS - len(self._state.metadata_servers_of("")))
        self.build_form(*fields, self._add_node_choice(_("Add metadata servers on"), preselected_count=missing))
        self._start_reading(context)

    def make_plan(self) -> Plan:
        spec = FileSystemSpec(
            self.name.text().strip(), replicas=self.replicas.value(), pg_count=self.pg_count.currentData()
        )
        return plans.plan_create_file_system(self._state, spec, self._selected_hosts(), self._cluster_name)


class AddServersDialog(_ServerForm):
    def __init__(self, context: CephDialogContext) -> None:
        description = _("A new server is a standby for all file systems. One that is stopped is started.")
        super().__init__(context, _("Add metadata servers"), description)
        self.build_form(self._add_node_choice(_("Nodes"), preselected_count=1))
        self._start_reading(context)

    def make_plan(self) -> Plan:
        return server_plans.plan_add_servers(self._state, self._selected_hosts(), self._cluster_name)


class RemoveServerDialog(_ServerForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Remove metadata server"), _("If it is active, a standby takes over."))
        self.node = combo((node, node) for node in self._node_names)
        if standbys := self._state.metadata_servers_of(""):
            self.node.setCurrentIndex(max(0, self.node.findData(standbys[-1].node)))
        self.build_form(self.add_field("nodes", _("Node"), self.node))
        self._start_reading(context)

    def make_plan(self) -> Plan:
        return server_plans.plan_remove_servers(self._state, self._host(self.node.currentData()), self._cluster_name)


class EditFileSystemDialog(CephForm):
    """Plans only the settings that were edited, so that it does not revert another administrator's changes."""

    def __init__(self, context: CephDialogContext, name: str) -> None:
        title = _("Change file system {name}").format(name=name)
        super().__init__(context, title, _("Each rank needs a metadata server. One rank is enough for most uses."))
        self._file_system = require_file_system(context.state, name)
        self.max_mds = QSpinBox(minimum=0, maximum=plans.MAX_RANKS, value=self._file_system.max_mds)
        self.standby_replay = QCheckBox(_("Use standby-replay"))
        self.standby_replay.setChecked(self._file_system.allows_standby_replay)
        self.snapshots = QCheckBox(_("Allow new snapshots"))
        self.snapshots.setChecked(self._file_system.allows_snapshots)
        self.revalidate_on_change(self.standby_replay, self.snapshots)
        self.build_form(self.add_field("max_mds", _("Active ranks"), self.max_mds), self.standby_replay, self.snapshots)

    def make_plan(self) -> Plan:
        old = self._file_system
        changes = FileSystemChanges(
            max_mds=_if_changed(self.max_mds.value(), old.max_mds),
            allows_standby_replay=_if_changed(self.standby_replay.isChecked(), old.allows_standby_replay),
            allows_snapshots=_if_changed(self.snapshots.isChecked(), old.allows_snapshots),
        )
        return plans.plan_change_file_system(self._state, old.name, changes, self._cluster_name)


def _if_changed[T](new: T, old: T) -> T | None:
    return None if new == old else new


class _QuotaForm(CephForm):
    def _add_quota_fields(self, directory: CephFsDirectory) -> QWidget:
        self._initial_size = format_exact_size(directory.max_bytes) if directory.max_bytes else ""
        self._initial_files = directory.max_files
        self.max_bytes = QLineEdit(self._initial_size)
        self.max_files = QLineEdit(str(directory.max_files or ""))
        for editor in (self.max_bytes, self.max_files):
            editor.setPlaceholderText(_("No limit"))
        return as_widget(
            side_by_side(
                self.add_field("quota", _("Quota"), self.max_bytes, _("For example 500G")),
                self.add_field("files", _("Maximum number of files"), self.max_files),
            )
        )

    def _edited_quota(self) -> DirectoryQuota:
        size = self.max_bytes.text()
        files = self.max_files.text().strip() or "0"
        if not re.fullmatch(r"[0-9]{1,18}", files):
            raise InvalidInput(_("“{text}” is not a whole number").format(text=files), field="files")
        return DirectoryQuota(
            max_bytes=None if size == self._initial_size else parse_quota(size),
            max_files=_if_changed(int(files), self._initial_files),
        )


class CreateDirectoryDialog(_QuotaForm):
    def __init__(self, context: CephDialogContext, parent: str) -> None:
        self._file_system, path = parse_location(parent)
        title = _("Create a directory in {name}").format(name=self._file_system)
        super().__init__(context, title, _("Missing parent directories are created too."))
        self.path = QLineEdit(path.rstrip("/") + "/")
        quota_fields = self._add_quota_fields(CephFsDirectory(self._file_system, path))
        self.build_form(self.add_field("path", _("Path"), self.path), quota_fields)

    def make_plan(self) -> Plan:
        path = self.path.text().strip()
        if not path or path.endswith("/"):
            raise InvalidInput(_("Enter a name."), field="path")
        location = f"{self._file_system}:/{path}"
        return directory_plans.plan_create_directory(self._state, location, self._edited_quota(), self._cluster_name)


class QuotaDialog(_QuotaForm):
    def __init__(self, context: CephDialogContext, location: str) -> None:
        title = _("Change the quota of {location}").format(location=printable(location))
        super().__init__(context, title, _("It covers everything below the directory, except snapshots."))
        self._location = location
        self.build_form(self._add_quota_fields(require_directory(context.state, location)))

    def make_plan(self) -> Plan:
        return directory_plans.plan_set_quota(self._state, self._location, self._edited_quota(), self._cluster_name)


class SnapshotDialog(CephForm):
    def __init__(self, context: CephDialogContext, location: str) -> None:
        description = _("It keeps {location} as it is now.").format(location=printable(location))
        super().__init__(context, _("Create snapshot"), description)
        self._location = location
        self.name = QLineEdit(datetime.now().astimezone().strftime("%Y-%m-%d-%H%M"))
        self.build_form(self.add_field("name", _("Name"), self.name))

    def make_plan(self) -> Plan:
        name = self.name.text().strip()
        return directory_plans.plan_create_snapshot(self._state, self._location, name, self._cluster_name)


class CreateKeyDialog(CephForm):
    def __init__(self, context: CephDialogContext, location: str = "") -> None:
        super().__init__(context, _("Create key"), _("Its clients can mount this directory and what is below it."))
        locations = [f"{file_system.name}:{ROOT}" for file_system in self._state.file_systems]
        locations += (directory.location for directory in self._state.cephfs.directories)
        self.name = QLineEdit()
        self.location = combo((printable(each), each) for each in sorted(set(locations)))
        self.location.setCurrentIndex(max(0, self.location.findData(location)))
        self.is_writable = combo(((_("Read and write"), True), (_("Read-only"), False)))
        self.build_form(
            side_by_side(
                self.add_field("name", _("Name"), self.name), self.add_field("access", _("Access"), self.is_writable)
            ),
            self.add_field("path", _("Directory"), self.location),
        )

    def make_plan(self) -> Plan:
        return client_plans.plan_create_key(
            self._state,
            self.name.text().strip(),
            self.location.currentData() or "",
            self._cluster_name,
            is_writable=self.is_writable.currentData(),
        )


class DeleteKeyDialog(CephForm):
    def __init__(self, context: CephDialogContext, entity: str) -> None:
        title = _("Delete the key {name}").format(name=entity)
        super().__init__(context, title, _("Deleting a key does not end the sessions that use it."))
        self._entity = entity
        self.evict = QCheckBox(_("Evict its clients"))
        self.revalidate_on_change(self.evict)
        self.build_form(self.evict)

    def make_plan(self) -> Plan:
        return client_plans.plan_delete_key(self._state, self._entity, self._cluster_name, evict=self.evict.isChecked())
