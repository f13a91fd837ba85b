"""The input and the results of a heal diagnosis."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.heal.history import VolumeHealHistory
from nasclustergui.subsystems.gluster.heal.model import BrickHealFacts, HealDaemonFacts, HealEntryList, HealProbeResult
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume


class HealCause(StrEnum):
    """Why a heal isn't progressing, most severe first. The values appear untranslated in `--json` output."""

    NOT_STARTED = "volume-stopped"
    NO_QUORUM = "no-quorum"
    DIRECTORY_MISSING = "directory-missing"
    DISK_FULL = "disk-full"
    DISK_ERROR = "disk-error"
    PEER_DISCONNECTED = "peer-away"
    BRICK_DOWN = "brick-down"
    GLUSTERD_HANGS = "glusterd-hangs"
    DAEMON_DISABLED = "daemon-off"
    DAEMON_DOWN = "daemon-down"
    DAEMON_SUSPENDED = "daemon-halted"
    NO_NETWORK = "no-network"
    SPLIT_BRAIN = "split-brain"
    LOCKED = "locked"
    GROWING = "grows"
    QUOTA = "quota"
    WAITING_FOR_CRAWL = "waits-for-crawl"
    STALLED = "no-progress"
    UNKNOWN = "unread"
    HEALING = "healing"
    HEALTHY = "well"


class HealAction(StrEnum):
    """An action offered with a finding: a plan, or a link to another part of the window."""

    START_BRICKS = "start-bricks"
    HEAL = "heal"
    ENABLE_SELF_HEAL = "enable"
    SPLIT_BRAIN = "split-brain"
    UNBLOCK_HEALS = "unblock-heals"
    LIST_ENTRIES = "list"
    FAILED_DISK = "failed-disk"


@dataclass(frozen=True)
class HealFinding:
    """One result of the diagnosis. `title` has no full stop, `text` explains it, and `advice` lists steps in order.

    `offered_actions` are the actions that are shown as buttons.
    """

    cause: HealCause
    severity: Severity
    title: str
    text: str = ""
    advice: tuple[str, ...] = ()
    offered_actions: tuple[HealAction, ...] = ()


@dataclass(frozen=True)
class HealContext:
    """Everything that a heal diagnosis is based on. `probe`, `previous_probe` and `entries` are None if they weren't
    read.

    Attributes:
        options: The effective volume options, as far as they are known.
        now: Unix time.
        previous_probe: The previous probe. It is used to ignore transient conditions, such as a daemon that is
            restarting or connecting.
    """

    volume: Volume
    state: GlusterState
    history: VolumeHealHistory
    options: Mapping[str, str]
    now: float
    probe: HealProbeResult | None = None
    entries: HealEntryList | None = None
    previous_probe: HealProbeResult | None = None

    @property
    def heal_pending(self) -> int | None:
        """The number of entries pending heal; None if unknown."""
        return self.volume.heal_pending

    @property
    def daemon_facts_by_node(self) -> Mapping[str, HealDaemonFacts]:
        """The self-heal daemon status of each node that was probed."""
        return self.probe.daemon_facts_by_node if self.probe else {}

    @property
    def unknown_status_advice(self) -> tuple[str, ...]:
        """Advice for when the brick status can't be read."""
        return (self.state.status_hint,) if self.state.status_hint else ()

    def brick_facts(self, brick: Brick) -> BrickHealFacts:
        """Return the probe result for a brick. All values are unknown if its node wasn't probed."""
        return (self.probe.facts_by_brick.get(brick.name) if self.probe else None) or BrickHealFacts()

    def daemon_facts(self, name: str) -> HealDaemonFacts:
        """Return the probe result for a node's daemon. All values are unknown if the node wasn't probed."""
        return self.daemon_facts_by_node.get(name) or HealDaemonFacts()

    def previous_daemon_facts(self, name: str) -> HealDaemonFacts:
        return (
            self.previous_probe.daemon_facts_by_node.get(name) if self.previous_probe else None
        ) or HealDaemonFacts()

    def is_peer_disconnected(self, brick: Brick) -> bool:
        return brick.host_uuid in self.state.disconnected_uuids


HealRule = Callable[[HealContext], HealFinding | None]


def join_brick_names(bricks: list[Brick]) -> str:
    return ", ".join(brick.name for brick in bricks)
