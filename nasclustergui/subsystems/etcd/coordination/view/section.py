"""The Coordination tab: the cluster lock's status and four tables, refreshed every two seconds while visible."""

from collections.abc import Callable
from typing import Any

from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import monotonic_time, wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.cluster_lock.view import ClusterLockPanel
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.subsystems.etcd.coordination import plans
from nasclustergui.subsystems.etcd.coordination.actions import lease_actions, lock_actions
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease, HeldLeaseKind
from nasclustergui.subsystems.etcd.coordination.model import CoordinationState, HeartbeatTracker, QueueEntry
from nasclustergui.subsystems.etcd.coordination.read import read_coordination
from nasclustergui.subsystems.etcd.coordination.view import rows
from nasclustergui.subsystems.etcd.model import partial_leases_text
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.subsystems.etcd.page.table_pane import MultiTableSection, TablePane
from nasclustergui.subsystems.etcd.sections import coordination_titles
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    ContentStack,
    Label,
    Separator,
    as_widget,
    col,
    row,
    stretched,
)

REFRESH_INTERVAL_MS = 2000


class CoordinationSection(MultiTableSection):
    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.coordination: CoordinationState | None = None
        self.held_leases: tuple[HeldLease, ...] = ()
        self._tracker = HeartbeatTracker()
        self._notified_leases: set[int] = set()
        self.lock_status = ClusterLockPanel(lambda: self.command_requested.emit("operation.break"))
        self._make_views()
        self._holdings_label = Label("", "caption", "text_secondary", wrap=True)
        self._holdings_label.hide()
        holdings_row = row(stretched(self._holdings_label), margins=(16, 4, 16, 0))
        self.stack = ContentStack(as_widget(col(stretched(self._switcher), holdings_row, gap=0)), _("Reading etcd…"))
        self.setLayout(col(self.lock_status, Separator(), stretched(self.stack), gap=0))
        self.reading = self.add_polled_query(read_with_holdings, self._show, self.stack, REFRESH_INTERVAL_MS)
        reader.lock_changed.connect(lambda: self.lock_status.show_status(reader.lock_status))
        self.lock_status.show_status(reader.lock_status)
        self.stack.show_loading(_("Waiting for etcd"))

    def _make_views(self) -> None:
        text = _("Locks that clients hold in etcd appear here, for example from etcdctl lock.")
        empty = ("lock", _("No locks or elections"), text)
        self.queues = TablePane(self.reader, rows.queue_tree(), empty)
        self.queues.set_actions(self, lock_actions(), release=self._release)
        empty = ("hourglass", _("No leases"), _("A lease expires unless it is renewed, which deletes its keys."))
        tree = build_table(_("Leases"), rows.lease_columns(), sort_by_severity=False)
        self.leases = TablePane(self.reader, tree, empty)
        self.leases.set_actions(self, lease_actions(), keep=self._keep_alive, revoke=self._revoke)
        text = _("Heartbeats let etcd detect that a node has failed.")
        tree = build_table(_("Heartbeats"), rows.heartbeat_columns(), flat=True)
        self.heartbeats = TablePane(self.reader, tree, ("heart-pulse", _("No nodes are registered"), text))
        text = _("Services register as keys under /cluster/services/NAME/.")
        tree = build_table(_("Services"), rows.service_columns(), flat=True, sort_by_severity=False)
        self.services = TablePane(self.reader, tree, ("boxes", _("No services are registered"), text))
        panes = (self.queues, self.leases, self.heartbeats, self.services)
        self.create_switcher(_("Coordination views"), coordination_titles(), panes)

    def select(self, key: str) -> None:
        """Select a view ("locks", "leases", "heartbeats" or "services") or a lock ("locks:NAME").

        "operation" stands for the cluster lock, which is always shown, so nothing needs to be selected.
        """
        name, _colon, subject = key.partition(":")
        super().select(f"{name}:queue:{subject}" if subject else name)

    def _show(self) -> None:
        if self.reading.value is None:
            return
        coordination, held_leases = self.reading.value
        self.coordination = coordination
        self.held_leases = held_leases
        if self.reading.error is not None:
            self._show_heartbeats(coordination, stale=True)
            return
        self._tracker.update(coordination.heartbeats, monotonic_time(), wall_time())
        self.stack.show_content()
        self.queues.show_rows(rows.queue_rows(coordination, held_leases), _error_text(coordination.leases_error))
        notes = [partial_leases_text()] if coordination.only_readable_leases else []
        if unlisted := coordination.omitted_lease_count:
            text = ngettext("{n} more lease is not shown.", "{n} more leases are not shown.", unlisted)
            notes.append(text.format(n=unlisted))
        self.leases.show_rows(
            rows.lease_rows(coordination, held_leases), _error_text(coordination.leases_error) or " ".join(notes)
        )
        self._show_heartbeats(coordination)
        services = build_rows(rows.service_columns(), coordination.services, lambda service: f"service:{service.name}")
        self.services.show_rows(services, _error_text(coordination.services_error))
        lost = rows.lost_leases(coordination, held_leases)
        text = rows.held_leases_text([held_lease for held_lease in held_leases if held_lease not in lost])
        self._holdings_label.set_text(text)
        self._holdings_label.setVisible(bool(text))
        for held_lease in lost:
            if held_lease.lease not in self._notified_leases:  # notify once for each lost lease
                self._notified_leases.add(held_lease.lease)
                self.toast_requested.emit(
                    DisplayState.CRITICAL, _("This window no longer holds {name}.").format(name=held_lease.name)
                )

    def _show_heartbeats(self, coordination: CoordinationState, *, stale: bool = False) -> None:
        now = monotonic_time()
        unix_time = wall_time()
        expected = [node.name for node in self.reader.profile.nodes]
        shown = rows.heartbeat_rows(
            coordination, lambda heartbeat: self._tracker.age(heartbeat, now, unix_time), expected, stale=stale
        )
        self.heartbeats.show_rows(shown, _error_text(coordination.heartbeats_error))

    # ---- Actions

    def action_state(self) -> tuple[HeldLease, ...]:
        return self.held_leases

    def build_action_dialog(self, dialog_class: Callable[..., Any], *arguments: object) -> Any:
        return dialog_class(self.reader.profile, self.window())

    def _release(self, entry: QueueEntry) -> None:
        """Propose releasing the entry, by force if it belongs to another client."""
        queue, contender, is_own = entry
        self.propose(lambda: plans.plan_release(self.reader.cluster_name, queue, contender, held_by_this_app=is_own))

    def _keep_alive(self, lease: LeaseInfo) -> None:
        self.propose(lambda: plans.plan_keep_alive(self.reader.cluster_name, lease))

    def _revoke(self, lease: LeaseInfo) -> None:
        is_own = any(held.lease == lease.id and held.kind is not HeldLeaseKind.LEASE for held in self.held_leases)
        self.propose(lambda: plans.plan_revoke_lease(self.reader.cluster_name, lease, held_by_this_app=is_own))


def read_with_holdings(store: EtcdHandle, job: Job) -> tuple[CoordinationState, tuple[HeldLease, ...]]:
    """Read the coordination data, and the leases, locks and candidacies that this window holds."""
    return read_coordination(store, job), store.held_leases.all()


def _error_text(error: NasError | None) -> str:
    return error.message_with_hint if error is not None else ""
