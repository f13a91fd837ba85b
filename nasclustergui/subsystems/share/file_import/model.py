"""The settings and results of imports. Their field names and values are stored on the nodes."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.errors import NotFound, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.secret import Secret
from nasclustergui.core.stored import stored_as

DEFAULT_ENCODING = "cp1252"
# The snapshots, recycle bins and indexes of Synology, QNAP, NetApp, Windows, Samba, Linux and macOS
SYSTEM_FOLDERS = (
    "#snapshot",
    "#recycle",
    "@eaDir",
    "@Recently-Snapshot",
    "@Recycle",
    ".@__thumb",
    ".snapshot",
    "~snapshot",
    "$RECYCLE.BIN",
    "System Volume Information",
    "DfsrPrivate",
    ".recycle",
    ".recycle-*",
    ".snapshots",
    ".Trash-*",
    ".Trashes",
)
SHOWN_DELETIONS = 10
DELETED_AT_SOURCE = "deleted-at-source"
REPORTED_DELETIONS = (DELETED_AT_SOURCE, "deletion-not-shown")
# Any other finding, also one of a later release, means that the share does not match the source.
HARMLESS_FINDINGS = frozenset(
    {
        "renamed",
        "mangled-name",
        "excluded",
        "special-file",
        "outside-link",
        "link-to-renamed",
        "restricted",
        "closed",
        "existing-folder",
        "existing-file",
        "deleted",
        DELETED_AT_SOURCE,
    }
)


class ImportSourceKind(StrEnum):
    SSH = "ssh"
    SMB = "smb"
    PATH = "path"


class ImportPermissions(StrEnum):
    SOURCE = "source"
    SHARE = "share"


class ImportCredential(StrEnum):
    """The values are file names."""

    SSH_KEY = "ssh_key"
    KNOWN_HOSTS = "known_hosts"
    PASSWORD = "password"


class ImportRunKind(StrEnum):
    CHECK = "check"
    COPY = "copy"
    VERIFY = "verify"


class ImportRunState(StrEnum):
    RUNNING = "running"
    ENDED = "ended"
    FAILED = "failed"
    INTERRUPTED = "interrupted"


ImportCredentials = Mapping[ImportCredential, Secret]
REQUIRED_CREDENTIALS = {
    ImportSourceKind.SSH: (ImportCredential.SSH_KEY, ImportCredential.KNOWN_HOSTS),
    ImportSourceKind.SMB: (ImportCredential.PASSWORD,),
    ImportSourceKind.PATH: (),
}


@dataclass(frozen=True)
class ImportSource:
    """`path` is absolute. For SMB, it starts with the share's name."""

    kind: ImportSourceKind
    path: str
    host: str = ""
    port: int = 0
    user: str = ""


@dataclass(frozen=True)
class ImportDestination:
    """Where the share's files are, and what it supports. `directory` is relative to the volume and to `mount`."""

    volume: str = ""
    directory: str = ""
    mount: str = ""
    has_windows_acls: bool = False
    has_streams: bool = False
    has_user_directories: bool = False
    admits_guests: bool = False


@dataclass(frozen=True)
class ImportSpec:
    """An import as the user describes it. The plans fill in `destination`.

    Attributes:
        folder: The folder of the share that receives the files, or "" for its top.
        account_map: The cluster's NAME or @GROUP, or "" for nobody, by the source's name or ID.
        excludes: Shell patterns for the names of files and folders.
        encoding: That of the names that are not valid UTF-8.
        limit_kib: In KiB/s, or 0 for none.
        allows_wider_access: Whether restrictions are dropped that the chosen permissions do not have.
    """

    share: str
    source: ImportSource
    permissions: ImportPermissions
    folder: str = ""
    account_map: Mapping[str, str] = field(default_factory=dict)
    excludes: tuple[str, ...] = ()
    encoding: str = DEFAULT_ENCODING
    limit_kib: int = 0
    allows_wider_access: bool = False
    destination: ImportDestination = ImportDestination()


@dataclass(frozen=True)
class SourceAccount:
    """`id` is user:UID, group:GID or a SID. `name` and `target` are "" if the source or the cluster has none."""

    id: str
    name: str
    target: str
    files: int


@stored_as(size="bytes")
@dataclass(frozen=True)
class SourceSurvey:
    """What the last listing of the source found. The `with_` fields count files and folders.

    `restricted` and `closed` count the findings of these names.
    """

    files: int
    folders: int
    size: int
    needed_bytes: int
    free_bytes: int
    accounts: tuple[SourceAccount, ...] = ()
    with_windows_acls: int = 0
    with_streams: int = 0
    with_other_acls: int = 0
    private_folders: tuple[str, ...] = ()
    system_folders: tuple[str, ...] = ()
    restricted: int = 0
    closed: int = 0


@stored_as(size="bytes")
@dataclass(frozen=True)
class ImportRun:
    """A check, a pass or a verification.

    Attributes:
        files: With `size`, what it has copied or found equal.
        findings: The number of its report's entries of each kind.
        for_switch: Whether the user has declared that nobody can write to the source any more.
        stuck_since: When a run that is still alive last made progress, if that was long ago.
    """

    kind: ImportRunKind
    state: ImportRunState
    started_at: float
    ended_at: float | None = None
    files: int = 0
    size: int = 0
    findings: Mapping[str, int] = field(default_factory=dict)
    cause: str = ""
    detail: str = ""
    phase: str = ""
    done_entries: int = 0
    total_entries: int = 0
    fraction: float | None = None
    seconds_left: float | None = None
    for_switch: bool = False
    stuck_since: float | None = None

    @property
    def open_findings(self) -> dict[str, int]:
        return {kind: count for kind, count in self.findings.items() if kind not in HARMLESS_FINDINGS}

    @property
    def is_complete(self) -> bool:
        return self.state is ImportRunState.ENDED and not self.open_findings


@dataclass(frozen=True)
class ImportFinding:
    kind: str
    path: str
    detail: str = ""


@dataclass(frozen=True)
class ReportedDeletions:
    """What the run that began at `listed_at` found deleted at the source. `paths` are the first of `count`."""

    listed_at: float
    count: int
    paths: tuple[str, ...]

    @classmethod
    def of_report(cls, run: ImportRun, findings: Iterable[ImportFinding]) -> ReportedDeletions:
        paths = [finding.path for finding in findings if finding.kind in REPORTED_DELETIONS]
        count = sum(run.findings.get(kind, 0) for kind in REPORTED_DELETIONS)
        return cls(run.started_at, count, tuple(paths[:SHOWN_DELETIONS]))


@dataclass(frozen=True)
class FileImport:
    """An import on a node. `runs` has the last run of each kind, oldest first."""

    settings: ImportSpec
    node: str = ""
    survey: SourceSurvey | None = None
    runs: tuple[ImportRun, ...] = ()
    finished_at: float | None = None

    @property
    def last_run(self) -> ImportRun | None:
        return self.runs[-1] if self.runs else None

    def run_of(self, kind: ImportRunKind) -> ImportRun | None:
        return next((run for run in self.runs if run.kind is kind), None)

    @property
    def is_running(self) -> bool:
        return any(run.state is ImportRunState.RUNNING for run in self.runs)

    @property
    def maps_accounts(self) -> bool:
        """With the share's permissions, only what keeps its restrictions has accounts."""
        return self.settings.permissions is ImportPermissions.SOURCE or bool(self.survey and self.survey.accounts)

    @property
    def is_checked(self) -> bool:
        check = self.run_of(ImportRunKind.CHECK)
        return check is not None and check.state is ImportRunState.ENDED

    @property
    def is_verified(self) -> bool:
        run = self.last_run
        return run is not None and run.kind is ImportRunKind.VERIFY and run.is_complete


@dataclass(frozen=True)
class ImportNode:
    name: str
    imports: tuple[FileImport, ...] = ()
    missing_programs: tuple[str, ...] = ()
    is_program_current: bool = False


@dataclass(frozen=True)
class ImportFacts:
    """The nodes that were read, and the error of each other one."""

    nodes: Mapping[str, ImportNode]
    errors: Mapping[str, str] = field(default_factory=dict)

    @property
    def imports(self) -> list[FileImport]:
        """The unfinished ones come first, and then the newest."""
        found = (item for node in self.nodes.values() for item in node.imports)
        return sorted(found, key=lambda item: (item.finished_at is not None, -(item.finished_at or 0)))

    @property
    def unread_text(self) -> str:
        text = _("The imports on these nodes are unknown: {nodes}.").format(nodes=", ".join(self.errors))
        return text if self.errors else ""

    def find(self, share: str) -> FileImport | None:
        return next((item for item in self.imports if item.settings.share.lower() == share.lower()), None)

    def require(self, share: str) -> FileImport:
        if found := self.find(share):
            return found
        if self.errors:
            raise ServiceDown(self.unread_text, hint=next(iter(self.errors.values())))
        raise NotFound(_("The share {name} has no import.").format(name=share))
