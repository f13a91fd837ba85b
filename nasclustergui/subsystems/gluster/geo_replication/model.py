"""Data types for geo-replication sessions."""

import re
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.names import HOST_PATTERN, NAME_PATTERN

USER_PATTERN = re.compile(r"[a-z_][a-z0-9_-]*")


class WorkerStatus(StrEnum):
    """The status of a brick's worker, spelled as gluster reports it."""

    CREATED = "Created"
    INITIALIZING = "Initializing..."
    ACTIVE = "Active"
    PASSIVE = "Passive"
    FAULTY = "Faulty"
    PAUSED = "Paused"
    STOPPED = "Stopped"
    UNKNOWN = ""


@dataclass(frozen=True)
class SecondaryVolume:
    """The destination of a session: a volume in another pool, and the user that logs in there."""

    host: str
    volume: str
    user: str = "root"

    def __str__(self) -> str:
        """Format the secondary as the gluster CLI expects it, omitting the user root."""
        address = f"{self.host}::{self.volume}"
        return address if self.user == "root" else f"{self.user}@{address}"

    def validate(self) -> None:
        """Raise InvalidInput if the host, volume or user name is invalid."""
        if not HOST_PATTERN.fullmatch(self.host):
            raise InvalidInput(_("“{host}” is not a valid host name.").format(host=self.host), field="host")
        if not NAME_PATTERN.fullmatch(self.volume):
            raise InvalidInput(_("“{name}” is not a valid volume name.").format(name=self.volume), field="volume")
        if not USER_PATTERN.fullmatch(self.user):
            raise InvalidInput(_("“{name}” is not a valid user name.").format(name=self.user), field="user")


def parse_target(spec: str) -> SecondaryVolume:
    """Parse a secondary such as "root@node4::gs" or "ssh://node4::gs". Raises InvalidInput."""
    address = spec.removeprefix("ssh://")
    user, at, rest = address.partition("@")
    host, colons, volume = (rest if at else address).partition("::")
    if not colons:
        text = _("“{text}” is not a valid secondary volume.").format(text=spec)
        raise InvalidInput(text, field="secondary", hint="[USER@]HOST::VOLUME")
    target = SecondaryVolume(host, volume, user if at else "root")
    target.validate()
    return target


@stored_as(pending_meta_ops="meta", pending_data_ops="data", pending_entry_ops="entry")
@dataclass(frozen=True)
class GeoWorker:
    """The worker that replicates one brick of the primary volume.

    Attributes:
        node: Gluster's name for the node.
        crawl: "Changelog Crawl", "Hybrid Crawl", "History Crawl", or "" for none.
        last_synced: The time by the node's clock, as text. "" if nothing has been synced.
        pending_entry_ops, pending_data_ops, pending_meta_ops: None if not reported.
        failures: The number of files that could not be replicated, None if not reported.
        raw_status: The status text as gluster printed it.
    """

    node: str
    brick: str
    status: WorkerStatus
    crawl: str = ""
    last_synced: str = ""
    pending_entry_ops: int | None = None
    pending_data_ops: int | None = None
    pending_meta_ops: int | None = None
    failures: int | None = None
    raw_status: str = ""


@dataclass(frozen=True)
class GeoSession:
    """The replication of a volume to one secondary volume."""

    volume: str
    target: SecondaryVolume
    workers: tuple[GeoWorker, ...]

    @property
    def statuses(self) -> frozenset[WorkerStatus]:
        return frozenset(worker.status for worker in self.workers)

    @property
    def started(self) -> bool:
        """Whether the session has been started, in which case it must be stopped before it can be deleted."""
        return bool(self.statuses - {WorkerStatus.CREATED, WorkerStatus.STOPPED})

    @property
    def paused(self) -> bool:
        return self.statuses == {WorkerStatus.PAUSED}

    @property
    def last_synced(self) -> str:
        """The oldest sync time of the active workers. Everything written before that time is on the secondary."""
        times = [worker.last_synced for worker in self.workers if worker.status is WorkerStatus.ACTIVE]
        return min(times) if times and all(times) else ""


@dataclass(frozen=True)
class GeoPrerequisites:
    """Whether a node meets the prerequisites for creating a session.

    Attributes:
        has_gsyncd, has_rsync: Whether the program is installed.
        can_log_in: Whether the node can log in to the secondary without a password.
        login_error: The error message from ssh.
        gsyncd_error: The last line that gsyncd printed if it cannot read its configuration, otherwise "".
    """

    node: str
    has_gsyncd: bool
    has_rsync: bool
    can_log_in: bool
    login_error: str = ""
    gsyncd_error: str = ""
