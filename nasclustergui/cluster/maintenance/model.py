"""The work of a rolling maintenance and its progress records."""

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from hashlib import sha256

from nasclustergui.cluster.impact.engine import SubsystemEffect
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.nodes.drain import DrainKeyState, parse_drain, serialize_drain
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX, DrainMarker
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.monitoring.model import MAINTENANCE_SILENCE_PREFIX


@dataclass(frozen=True)
class MaintenanceWork:
    """What to do on each node, in this order: run a command, upgrade packages, reboot."""

    command: str = ""
    upgrade: bool = False
    reboot: bool = False

    @property
    def title_template(self) -> str:
        """A title with a `{node}` placeholder."""
        if self.command and self.upgrade:
            upgrade_and_reboot_title = _("Run a command, upgrade and reboot {node}")
            return upgrade_and_reboot_title if self.reboot else _("Run a command on {node} and upgrade it")
        if self.command:
            return _("Run a command on {node} and reboot it") if self.reboot else _("Run a command on {node}")
        if self.upgrade:
            return _("Upgrade and reboot {node}") if self.reboot else _("Upgrade {node}")
        return _("Reboot {node}")


@dataclass(frozen=True)
class MaintenanceRecord:
    """The record `/cluster/nodes/NAME/maintenance`, which says that the work is still pending on that node.

    Only a hash of the command is stored: every node can write this key, and its content must never run as root.

    Attributes:
        at: Unix time of the record.
        boot_id: The node's boot id at that time.
    """

    work: MaintenanceWork
    at: float
    boot_id: str = ""


@dataclass(frozen=True)
class MaintenanceFacts:
    """The facts that a maintenance plan is based on, read again before each node.

    Attributes:
        boot_ids: The boot id of each node that responds.
        drains: The drain records, by node.
        records: The maintenance records, by node, or None if the cluster has neither etcd nor Consul.
        user: The current administrator.
        live_check_effects: The results of the reboot checks that query the nodes, for those that were checked.
        checked_boot_readiness: Whether those checks included that all services would start again after a reboot.
        store: Where the records are, if there are any.
        nodes_without_apt: The nodes whose packages cannot be upgraded.
        restoration: The steps that restore what an interrupted maintenance saved on its node.
    """

    state: ClusterState
    boot_ids: Mapping[str, str] = field(default_factory=dict)
    drains: Mapping[str, DrainKeyState] = field(default_factory=dict)
    records: Mapping[str, MaintenanceRecord] | None = None
    user: str = ""
    live_check_effects: Mapping[str, tuple[SubsystemEffect, ...]] = field(default_factory=dict)
    checked_boot_readiness: bool = True
    store: StoreKind = StoreKind.ETCD
    nodes_without_apt: frozenset[str] = frozenset()
    restoration: LifecycleSteps = field(default_factory=LifecycleSteps)

    def with_restoration(self, restoration: LifecycleSteps) -> MaintenanceFacts:
        """Return the facts with these first steps, and with the state that they leave."""
        states = dict(self.state.states_by_subsystem)
        for subsystem, reading in self.state.fresh_subsystem_states:
            states[subsystem.id] = subsystem.state_after_restoration(reading, restoration.steps)
        return replace(self, restoration=restoration, state=replace(self.state, states_by_subsystem=states))

    def was_rebooted(self, node: str) -> bool:
        """Return whether the node has booted since its pending reboot was recorded."""
        record = (self.records or {}).get(node)
        return record is not None and record.work.reboot and self.boot_ids.get(node, record.boot_id) != record.boot_id

    def leftover_drain(self, node: str) -> DrainMarker | None:
        """Return the node's drain if an interrupted maintenance left it, but not one that existed before."""
        key = self.drains.get(node)
        record = (self.records or {}).get(node)
        if key is None or key.drain is None or record is None:
            return None
        return key.drain if (key.drain.created_at or 0.0) >= record.at else None

    def stays_drained(self, node: str) -> bool:
        """Return whether the node has a drain that outlasts its maintenance."""
        return node in self.drains and self.leftover_drain(node) is None

    def switchover_steps(self, node: str) -> LifecycleSteps:
        """Return the steps that move the node's primary roles to other nodes."""
        if node not in self._switchover_cache:
            parts = [
                subsystem.switchover_steps(reading, node) for subsystem, reading in self.state.fresh_subsystem_states
            ]
            self._switchover_cache[node] = LifecycleSteps(
                steps=tuple(step for part in parts for step in part.steps),
                consequences=tuple(consequence for part in parts for consequence in part.consequences),
            )
        return self._switchover_cache[node]

    @cached_property
    def _switchover_cache(self) -> dict[str, LifecycleSteps]:
        return {}  # Not a field, so that `replace` starts afresh


class MaintenancePhase(StrEnum):
    """How far the maintenance of one node has come."""

    PREPARING = "preparing"  # The reboot check, the drain and the silence
    WORKING = "working"  # A command or an upgrade
    REBOOTING = "rebooting"
    RECOVERING = "recovering"  # The node is back, and its services are catching up
    FINISHING = "finishing"  # The drain and the silence end


@dataclass(frozen=True)
class NodeMaintenanceProgress:
    """The node on which a maintenance job is working, since the Unix time `started_at`."""

    node: str
    job: Job
    started_at: float
    phase: MaintenancePhase


def silence_id(node: str) -> str:
    """Return the ID of the silence that covers the node during its maintenance."""
    return MAINTENANCE_SILENCE_PREFIX + node


def record_key(node: str) -> str:
    return f"{NODES_PREFIX}{node}/maintenance"


def serialize_record(node: str, record: MaintenanceRecord, user: str) -> str:
    """Serialize a record. User, time and reason use the same fields as a drain record."""
    reason = record.work.title_template.format(node=node)
    command = record.work.command
    extra_fields = {"command": sha256(command.encode()).hexdigest()[:12] if command else "", "boot": record.boot_id}
    return json.dumps(
        json.loads(serialize_drain(DrainMarker(node, user, record.at, reason))) | asdict(record.work) | extra_fields
    )


def parse_record(node: str, text: str) -> MaintenanceRecord | None:
    """Parse a record. Return None if the text is not in our format."""
    try:
        data = json.loads(text)
        work = MaintenanceWork(str(data["command"]), bool(data["upgrade"]), bool(data["reboot"]))
        return MaintenanceRecord(work, parse_drain(node, text).created_at or 0.0, str(data["boot"]))
    except ValueError, KeyError, TypeError, RecursionError:
        return None
