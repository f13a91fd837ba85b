"""Columns and rows of the tables for locks and elections, leases, heartbeats and services.

A held lease is a lease, lock or candidacy that this window keeps alive.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count, format_duration
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY
from nasclustergui.keyvalue.keys.schema import node_names_of
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.keyvalue.types import printable
from nasclustergui.subsystems.etcd.coordination import model
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease, HeldLeaseKind
from nasclustergui.subsystems.etcd.coordination.model import QueueEntry
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Tree, state_column_width

MAX_CLOCK_OFFSET = 5.0  # a larger clock offset is flagged


# ---- Locks and elections


def queue_tree() -> Tree:
    """Create the lock table. Its rows are of three kinds, so it has no shared column definitions."""
    state = state_column_width((_("Held here"), _("Leader here"), _("Unknown"), _("Waiting")))
    headers = [(_("Name"), STRETCH), (_("Type"), 96), (_("Status"), state), (_("Waiting"), 80), (_("Value"), 200)]
    headers.append((_("Lease remaining"), 160))
    return Tree(
        headers, right_aligned=(3, 5), hide_below_width={1: 760, 4: 640}, accessible_name=_("Locks and elections")
    )


def queue_rows(coordination: model.CoordinationState, held_leases: Sequence[HeldLease]) -> list[Row]:
    """Return a row per lock and election, with its contenders as children. Lost leases come first."""
    held_keys = {held_lease.key for held_lease in held_leases if held_lease.key}
    lost_rows = [_lost_row(held_lease) for held_lease in lost_leases(coordination, held_leases)]
    return [*lost_rows, *(_queue_row(queue, held_keys) for queue in coordination.contender_queues if queue.contenders)]


def lost_leases(coordination: model.CoordinationState, held_leases: Sequence[HeldLease]) -> list[HeldLease]:
    """Return the leases of this window that have expired or whose key was deleted.

    The lease keeper alone would notice only at its next renewal, which is 20 s later for a TTL of 60 s.
    """
    existing_keys = {contender.key for queue in coordination.contender_queues for contender in queue.contenders}
    leases = {lease.id for lease in coordination.leases}
    is_complete = (
        coordination.leases_error is None
        and not coordination.omitted_lease_count
        and not coordination.only_readable_leases
    )

    def is_gone(held_lease: HeldLease) -> bool:
        missing = held_lease.key not in existing_keys if held_lease.key else held_lease.lease not in leases
        return held_lease.has_expired or (
            is_complete and missing and not held_lease.is_waiting and held_lease.created_at < coordination.read_at
        )

    return [held_lease for held_lease in held_leases if is_gone(held_lease)]


def _lost_row(held_lease: HeldLease) -> Row:
    icon = {HeldLeaseKind.ELECTION: "crown", HeldLeaseKind.LOCK: "lock", HeldLeaseKind.LEASE: "hourglass"}[
        held_lease.kind
    ]
    tip = _("This window no longer holds it: the lease expired or another client forced the release.")
    name = Cell(held_lease.name, CellKind.NAME, icon, bold=True)
    state = Cell(_("Lost"), CellKind.STATE, state=DisplayState.CRITICAL, tip=tip)
    value = Cell(held_lease.value or DASH)
    return Row(
        f"lost:{held_lease.lease:x}",
        (name, _dash_cell(), state, _dash_cell(CellKind.NUMBER), value, _dash_cell(CellKind.NUMBER)),
    )


def _queue_row(queue: model.ContenderQueue, held_keys: set[bytes]) -> Row:
    owner = queue.contenders[0]
    held_here = owner.key in held_keys
    name = Cell(queue.name, CellKind.NAME, "crown" if queue.is_election else "lock", bold=True)
    kind = Cell(_("Election") if queue.is_election else _("Lock"))
    text = _("Held here") if held_here else _("Held")
    if queue.is_election:
        text = _("Leader here") if held_here else _("Has leader")
    detail_cells = (_dash_cell(CellKind.NUMBER), _dash_cell(), _dash_cell(CellKind.NUMBER))
    if not queue.error:
        waiting = Cell(format_count(len(queue.contenders) - 1), CellKind.NUMBER)
        detail_cells = (waiting, Cell(printable(owner.value) or DASH), _ttl_cell(owner))
    children = tuple(
        _contender_row(queue, position, contender, contender.key in held_keys)
        for position, contender in enumerate(queue.contenders)
    )
    queue_entry = None if queue.error else QueueEntry(queue, owner, held_here)
    return Row(
        f"queue:{queue.name}", (name, kind, _queue_state_cell(queue, text), *detail_cells), children, data=queue_entry
    )


def _queue_state_cell(queue: model.ContenderQueue, text: str, state: str = DisplayState.OK) -> Cell:
    if queue.error:
        return Cell(_("Unknown"), CellKind.STATE, state=DisplayState.UNKNOWN, tip=queue.error)
    return Cell(text, CellKind.STATE, state=state)


def _contender_row(queue: model.ContenderQueue, position: int, contender: model.Contender, held_here: bool) -> Row:
    name = Cell(f"{contender.lease:x}", CellKind.NAME, "user", _("this window") if held_here else "")
    state = _queue_state_cell(queue, _("Leader") if queue.is_election else _("Holder"))
    if position:
        state = _queue_state_cell(queue, _("Waiting"), DisplayState.WAITING)
    cells = (name, Cell(), state, Cell(), Cell(printable(contender.value)), _ttl_cell(contender))
    queue_entry = None if queue.error else QueueEntry(queue, contender, held_here)
    return Row(f"place:{printable(contender.key)}", cells, data=queue_entry, sort_values=(f"{position:06}",))


# ---- Leases


def lease_columns(held_leases: Sequence[HeldLease] = ()) -> list[Column[LeaseInfo]]:
    """Return the lease columns, marking the leases that this window renews."""
    renewed_lease_ids = {held_lease.lease for held_lease in held_leases if not held_lease.has_expired}
    renewed_here = Cell(_("By this window"), CellKind.STATE, state=DisplayState.OK)
    renewed_by_owner = Cell(_("By its owner"), color_role="text_secondary")
    return [
        Column(_("Lease"), lambda lease: f"{lease.id:x}", ColumnKind.NAME, width=300, icon="hourglass", bold=_always),
        Column(
            _("Renewed"),
            lambda lease: renewed_here if lease.id in renewed_lease_ids else renewed_by_owner,
            width=state_column_width((renewed_here.text,)),
        ),
        Column(_("Remaining"), _ttl_cell, ColumnKind.NUMBER, width=160, sort_by=lambda lease: lease.remaining_ttl),
        Column(_("Keys"), lambda lease: len(lease.keys), ColumnKind.COUNT, width=72),
        Column(_("Purpose"), lambda lease: lease_purpose(lease) or None, width=STRETCH),
    ]


def lease_rows(coordination: model.CoordinationState, held_leases: Sequence[HeldLease]) -> list[Row]:
    lease_lines = build_rows(lease_columns(held_leases), coordination.leases, lambda lease: f"lease:{lease.id:x}")
    return [
        line._replace(children=tuple(_key_row(lease, key) for key in lease.keys), initially_expanded=False)
        for line, lease in zip(lease_lines, coordination.leases, strict=True)
    ]


def _key_row(lease: LeaseInfo, key: bytes) -> Row:
    text = printable(key)
    return Row(f"key:{lease.id:x}:{text}", (Cell(text, CellKind.NAME, "key-round"), *4 * (Cell(),)))


def lease_purpose(lease: LeaseInfo) -> str:
    if nodes := node_names_of(lease.keys):
        return _("Heartbeat of {node}").format(node=", ".join(nodes))
    if LOCK_KEY.encode() in lease.keys:
        return _("Cluster lock")
    named = ", ".join(printable(name) for key in lease.keys if (name := model.lock_or_election_name(key, lease.id)))
    if named:
        return _("Queue entry for {name}").format(name=named)
    return "" if lease.keys else _("No keys attached")


# ---- Heartbeats


class HeartbeatRow(NamedTuple):
    """A node's heartbeat and its age. `age` is None for a node of the profile that is not registered."""

    heartbeat: model.NodeHeartbeat
    age: model.HeartbeatAge | None = None


def heartbeat_columns(
    coordination: model.CoordinationState | None = None, stale: bool = False
) -> list[Column[HeartbeatRow]]:
    """Return the heartbeat columns. `stale` means that the data could not be refreshed."""
    heartbeats_in_use = coordination is not None and any(heartbeat.lease for heartbeat in coordination.heartbeats)
    width = state_column_width((_("Not registered"), _("No lease")))
    return [
        Column(
            _("Node"),
            lambda entry: (entry.heartbeat.node, entry.heartbeat.ip),
            ColumnKind.NAME,
            width=200,
            icon="server",
            bold=_always,
        ),
        Column(_("Status"), lambda entry: _heartbeat_state_cell(entry, heartbeats_in_use, stale), width=width),
        Column(
            _("Last heartbeat"),
            _heartbeat_age_cell,
            ColumnKind.NUMBER,
            width=120,
            sort_by=lambda entry: entry.age.estimated_seconds if entry.age else None,
        ),
        Column(_("Lease remaining"), lambda entry: _ttl_cell(entry.heartbeat), ColumnKind.NUMBER, width=160),
        Column(
            _("Clock offset"),
            lambda entry: _clock_offset_cell(entry.age.clock_offset) if entry.age else None,
            ColumnKind.NUMBER,
            width=112,
        ),
        Column(_("Reported status"), lambda entry: entry.heartbeat.status or None, width=136),
        Column(_("Role"), lambda entry: entry.heartbeat.role or None, width=96, hide_below_width=860),
        Column(
            title=_("Timestamp"),
            value=lambda entry: entry.heartbeat.timestamp or None,
            kind=ColumnKind.MONO,
            width=STRETCH,
            hide_below_width=1000,
        ),
    ]


def heartbeat_rows(
    coordination: model.CoordinationState,
    ages: Callable[[model.NodeHeartbeat], model.HeartbeatAge],
    expected: Sequence[str],
    *,
    stale: bool = False,
) -> list[Row]:
    """Return a row for each registered node and each unregistered node of the profile."""
    registered = {heartbeat.node for heartbeat in coordination.heartbeats}
    entries = [HeartbeatRow(heartbeat, ages(heartbeat)) for heartbeat in coordination.heartbeats]
    entries += [HeartbeatRow(model.NodeHeartbeat(name)) for name in expected if name not in registered]
    return build_rows(
        heartbeat_columns(coordination, stale), entries, lambda entry: f"node:{entry.heartbeat.node}", stale
    )


def _heartbeat_state_cell(entry: HeartbeatRow, heartbeats_in_use: bool, stale: bool) -> Cell:
    heartbeat, age = entry
    state = DisplayState.OK
    text = _("Alive")
    tip = ""
    if age is None:
        state = DisplayState.WARNING if heartbeats_in_use else DisplayState.UNKNOWN
        text = _("Not registered")
        tip = (
            _("The node's lease has expired, or its heartbeat service is not running.")
            if heartbeats_in_use
            else _("No node of this cluster sends heartbeats.")
        )
    elif stale:
        state = DisplayState.STALE
        text = _("Not read")
    elif not heartbeat.lease:
        state = DisplayState.UNKNOWN
        text = _("No lease")
        tip = _(
            "These keys were written without a lease. They remain when the node fails, so they do not show "
            "that it is online."
        )
    elif heartbeat.granted_ttl and age.min_age_seconds > heartbeat.granted_ttl:
        state = DisplayState.WARNING
        text = _("Late")
        tip = _("Its lease is renewed, but its heartbeat has not changed for {time}.")
        tip = tip.format(time=format_duration(age.min_age_seconds))
    return Cell(text, CellKind.STATE, state=state, tip=tip)


def _heartbeat_age_cell(entry: HeartbeatRow) -> Cell | None:
    if entry.age is None:
        return None
    tip = (
        _("Based on the node's clock, since this window has not seen the heartbeat change yet.")
        if entry.heartbeat.timestamp
        else ""
    )
    if entry.age.seconds_since_change is not None:
        tip = _("Measured from when this window saw the heartbeat change, independently of the node's clock.")
    return Cell(
        format_duration(int(entry.age.estimated_seconds)) if entry.age.estimated_seconds is not None else DASH,
        CellKind.NUMBER,
        tip=tip,
    )


def _clock_offset_cell(clock_offset: float | None) -> Cell:
    if clock_offset is None:
        return Cell(
            DASH,
            CellKind.NUMBER,
            color_role="text_muted",
            tip=_("Measured when this window sees the heartbeat change."),
        )
    too_large = abs(clock_offset) > MAX_CLOCK_OFFSET
    tip = _("The node's clock differs from this workstation's. One of them is wrong.") if too_large else ""
    return Cell(clock_offset_text(clock_offset), CellKind.NUMBER, color_role="warn" if too_large else "", tip=tip)


def clock_offset_text(clock_offset: float | None) -> str:
    """Format a node's clock offset: "in sync", "+12 s" or "−1 h 0 min"."""
    if clock_offset is None:
        return DASH
    if abs(clock_offset) <= MAX_CLOCK_OFFSET:
        return _("in sync")
    sign = "+" if clock_offset > 0 else "−"
    return sign + format_duration(round(abs(clock_offset)))


# ---- Services


def service_columns() -> list[Column[model.ServiceRegistration]]:
    def other_fields(service: model.ServiceRegistration) -> str | None:
        shown = ("", "replicas", "version")
        return ", ".join(f"{name} = {value}" for name, value in service.fields.items() if name not in shown) or None

    while_up = Cell(_("While running"), color_role="text_secondary")
    permanent = Cell(_("Permanently"), color_role="text_secondary")
    return [
        Column(_("Service"), lambda service: service.name, ColumnKind.NAME, width=240, icon="boxes", bold=_always),
        Column(_("Replicas"), lambda service: service.fields.get("replicas"), ColumnKind.NUMBER, width=88),
        Column(_("Version"), lambda service: service.fields.get("version"), width=120),
        Column(_("Registered"), lambda service: while_up if service.leased else permanent, width=140),
        Column(_("Other fields"), other_fields, width=STRETCH),
    ]


def held_leases_text(held_leases: Sequence[HeldLease]) -> str:
    """Describe what this window holds until it is closed, or return "" if there is nothing."""
    templates = {
        HeldLeaseKind.LOCK: _("lock {name}"),
        HeldLeaseKind.ELECTION: _("election {name}"),
        HeldLeaseKind.LEASE: _("lease {name}"),
    }
    names = ", ".join(templates[held_lease.kind].format(name=held_lease.name) for held_lease in held_leases)
    return _("Held by this window until it is closed: {names}.").format(names=names) if names else ""


def _always(_item: object) -> bool:
    return True


def _ttl_cell(entry: LeaseInfo | model.Contender | model.NodeHeartbeat) -> Cell:
    if entry.remaining_ttl is None or entry.granted_ttl is None:
        return _dash_cell(CellKind.NUMBER)
    text = _("{remaining} of {granted}").format(
        remaining=format_duration(max(0, entry.remaining_ttl)), granted=format_duration(entry.granted_ttl)
    )
    return Cell(text, CellKind.NUMBER)


def _dash_cell(kind: CellKind = CellKind.TEXT) -> Cell:
    return Cell(DASH, kind, color_role="text_muted")
