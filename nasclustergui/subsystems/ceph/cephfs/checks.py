"""The preconditions and postconditions of CephFS plans."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.cephfs import read
from nasclustergui.subsystems.ceph.cephfs.model import CephFsDirectory, CephFsSession, PathAccess
from nasclustergui.subsystems.ceph.cephfs.validation import parse_location, require_file_system
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DaemonKind
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text


def _read_directory(manager: CephManager, location: str, job: Job) -> CephFsDirectory | None:
    name, path = parse_location(location)
    state = manager.read(job)
    client = read.client_of(state, require_file_system(state, name))
    return read.read_directory(manager.nodes[state.admin_node], client, path, job)


def _read_sessions(manager: CephManager, file_system: str, job: Job) -> tuple[CephFsSession, ...]:
    state = manager.read(job)
    return read.read_sessions(manager.nodes[state.admin_node], state, require_file_system(state, file_system), job)


def _read_keys(manager: CephManager, job: Job) -> dict[str, dict[str, str]]:
    return read.read_key_listing(manager.nodes[manager.client.node], manager.client.profile, job)


@dataclass(frozen=True)
class FileSystemHas(Check[CephManager], postcondition="cephfs.has"):
    """`settings` has the expected text of attributes of `CephFileSystem`."""

    file_system: str
    settings: Mapping[str, str]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        file_system = manager.read(job).file_system(self.file_system)
        if file_system is None:
            return does_not_exist_text(self.file_system)
        return describe_differences(self.settings, {name: getattr(file_system, name) for name in self.settings})


@dataclass(frozen=True)
class FileSystemAbsent(Check[CephManager], postcondition="cephfs.absent"):
    file_system: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return still_exists_text(self.file_system) if manager.read(job).file_system(self.file_system) else ""


@dataclass(frozen=True)
class FileSystemUnused(Check[CephManager], precondition="cephfs.unused"):
    file_system: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        sessions = _read_sessions(manager, self.file_system, job)
        return mounted_text(self.file_system, sessions) if sessions else ""


def mounted_text(file_system: str, sessions: tuple[CephFsSession, ...]) -> str:
    clients = summarize_names(session.label for session in sessions)
    return _("{name} is mounted by {clients}.").format(name=file_system, clients=clients)


@dataclass(frozen=True)
class MetadataServerAbsent(Check[CephManager], postcondition="cephfs.server_absent"):
    name: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        servers = manager.read(job).daemons_of(DaemonKind.METADATA_SERVER)
        return still_exists_text(f"mds.{self.name}") if any(server.name == self.name for server in servers) else ""


@dataclass(frozen=True)
class DirectoryHas(Check[CephManager], postcondition="cephfs.directory_has"):
    """`settings` has the expected text of attributes of `CephFsDirectory`."""

    location: str
    settings: Mapping[str, str]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        directory = _read_directory(manager, self.location, job)
        if directory is None:
            return does_not_exist_text(self.location)
        return describe_differences(self.settings, {name: getattr(directory, name) for name in self.settings})


@dataclass(frozen=True)
class DirectoryAbsent(Check[CephManager], postcondition="cephfs.directory_absent"):
    location: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return still_exists_text(self.location) if _read_directory(manager, self.location, job) else ""


@dataclass(frozen=True)
class SnapshotPresence(Check[CephManager], postcondition="cephfs.snapshot"):
    location: str
    name: str
    exists: bool

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        directory = _read_directory(manager, self.location, job)
        is_present = directory is not None and any(snapshot.name == self.name for snapshot in directory.snapshots)
        if is_present == self.exists:
            return ""
        return still_exists_text(self.name) if is_present else does_not_exist_text(self.name)


@dataclass(frozen=True)
class KeyAbsent(Check[CephManager], precondition="cephfs.key_absent", postcondition="cephfs.key_absent"):
    entity: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        exists = self.entity in _read_keys(manager, job)
        return _("Ceph has a key named {name}.").format(name=self.entity) if exists else ""


@dataclass(frozen=True)
class KeyGrants(Check[CephManager], postcondition="cephfs.key_grants"):
    entity: str
    location: str
    is_writable: bool

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        capabilities = _read_keys(manager, job).get(self.entity)
        if capabilities is None:
            return does_not_exist_text(self.entity)
        expected = PathAccess(*parse_location(self.location), is_writable=self.is_writable)
        if [key.access for key in read.cephfs_keys({self.entity: capabilities})] == [(expected,)]:
            return ""
        return _("Ceph reports {values}.").format(values=capabilities.get("mds", ""))


@dataclass(frozen=True)
class SessionAbsent(Check[CephManager], postcondition="cephfs.session_absent"):
    file_system: str
    session_id: int

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        sessions = _read_sessions(manager, self.file_system, job)
        remaining = tuple(session for session in sessions if session.id == self.session_id)
        return mounted_text(self.file_system, remaining) if remaining else ""


@dataclass(frozen=True)
class NotBlocklisted(Check[CephManager], postcondition="cephfs.not_blocklisted"):
    address: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        entries = manager.read(job).blocklisted_clients
        return still_exists_text(self.address) if any(entry.address == self.address for entry in entries) else ""
