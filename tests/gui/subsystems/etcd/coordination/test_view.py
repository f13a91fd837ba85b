"""Tests of the Coordination tab with an in-memory store."""

from collections.abc import Iterator
from types import SimpleNamespace

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.cluster_lock import LockHolder, LockState, LockStatus
from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLeaseKind, acquire
from nasclustergui.subsystems.etcd.coordination.view.rows import clock_offset_text
from nasclustergui.subsystems.etcd.coordination.view.section import CoordinationSection
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support import cluster_scenes
from tests.support.etcd_memory_store import MemoryStore, StoreClient

LOCK = "/cluster/locks/backup"
ELECTION = "/cluster/elections/cron"


@pytest.fixture
def memory() -> MemoryStore:
    return MemoryStore()


@pytest.fixture
def store(memory: MemoryStore) -> Iterator[EtcdHandle]:
    made = EtcdHandle(StoreClient(memory), SimpleNamespace(), lambda _job: None)  # type: ignore[arg-type,return-value]
    yield made
    memory.down = None
    made.held_leases.close()


@pytest.fixture
def section(qtbot: QtBot, store: EtcdHandle) -> Iterator[CoordinationSection]:
    jobs = JobRunner()
    desk = EtcdReader(cluster_scenes.PROFILE, jobs, lambda: store)
    made = CoordinationSection(desk)
    qtbot.addWidget(made)
    made.resize(1000, 600)
    yield made
    made.on_hidden()
    jobs.close()


def show(qtbot: QtBot, section: CoordinationSection) -> None:
    section.show()
    qtbot.waitUntil(lambda: section.coordination is not None)


def refresh(qtbot: QtBot, section: CoordinationSection) -> None:
    before = section.coordination
    section.reader.invalidated.emit()  # as after a plan
    qtbot.waitUntil(lambda: section.coordination is not before)


def cells(section: CoordinationSection, view: str, key: str) -> list[str]:
    tree = getattr(section, view).tree
    row = tree.tree_model.row(tree.tree_model.find(key))
    return [cell.text.replace("\u00a0", " ") for cell in row.cells] if row is not None else []


def add_foreign_contender(memory: MemoryStore, name: str, value: str = "") -> int:
    lease = memory.grant_lease(60)
    memory.put(f"{name}/{lease:x}", value, lease=lease)
    return lease


def collect_plans(section: CoordinationSection) -> list[Plan]:
    plans: list[Plan] = []
    section.plan_proposed.connect(plans.append)
    return plans


def test_empty_state(qtbot: QtBot, section: CoordinationSection) -> None:
    show(qtbot, section)
    assert section.stack.current_view_name() == "content"
    assert section.queues._empty.isVisible()
    assert not section.queues.tree.isVisible()
    assert not section.queues.buttons["release"].isEnabled()
    assert not section._holdings_label.isVisible()


def test_own_and_foreign_queue_entries(
    qtbot: QtBot, section: CoordinationSection, store: EtcdHandle, memory: MemoryStore
) -> None:
    acquire(store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=60, job=Job("x"))
    waits = add_foreign_contender(memory, LOCK)
    leader = add_foreign_contender(memory, ELECTION, "node1")
    show(qtbot, section)
    assert cells(section, "queues", f"queue:{LOCK}") == [LOCK, "Lock", "Held here", "1", "—", "59 s of 1 min"]
    assert cells(section, "queues", f"queue:{ELECTION}")[1:5] == ["Election", "Has leader", "0", "node1"]
    assert cells(section, "queues", f"place:{LOCK}/{waits:x}")[2] == "Waiting"
    assert section._holdings_label.text() == f"Held by this window until it is closed: lock {LOCK}."
    plans = collect_plans(section)
    section.queues.tree.select_key(f"queue:{LOCK}")
    assert section.queues.buttons["release"].text() == "Release…"
    section.queues.buttons["release"].click()
    section.queues.tree.select_key(f"place:{ELECTION}/{leader:x}")
    assert section.queues.buttons["release"].text() == "Force resignation…"
    section.queues.buttons["release"].click()
    assert [(plan.risk, plan.confirmation_name) for plan in plans] == [(Risk.SAFE, ""), (Risk.DESTRUCTIVE, ELECTION)]


def test_leases_show_their_purpose(
    qtbot: QtBot, section: CoordinationSection, store: EtcdHandle, memory: MemoryStore
) -> None:
    beat = memory.grant_lease(15)
    memory.put("/cluster/nodes/node1/ip", "10.0.0.1", lease=beat)
    operation = memory.grant_lease(15)
    memory.put("/cluster/locks/operation", "{}", lease=operation)
    bare = memory.grant_lease(60)
    ours = acquire(
        store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=60, job=Job("x")
    ).lease
    show(qtbot, section)
    holds = [cells(section, "leases", f"lease:{lease:x}")[4] for lease in (beat, operation, bare, ours)]
    assert holds == [
        "Heartbeat of node1", "Cluster lock", "No keys attached", f"Queue entry for {LOCK}",
    ]  # fmt: skip
    assert cells(section, "leases", f"lease:{ours:x}")[1] == "By this window"
    plans = collect_plans(section)
    section.select("leases")
    section.leases.tree.select_key(f"lease:{ours:x}")
    assert not section.leases.buttons["keep"].isEnabled()
    section.leases.buttons["revoke"].click()
    section.leases.tree.select_key(f"lease:{beat:x}")
    section.leases.buttons["keep"].click()
    section.leases.buttons["revoke"].click()
    assert [plan.risk for plan in plans] == [Risk.SAFE, Risk.SAFE, Risk.DESTRUCTIVE]


def test_lost_lock_is_reported_once(
    qtbot: QtBot, section: CoordinationSection, store: EtcdHandle, memory: MemoryStore
) -> None:
    held = acquire(
        store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=LOCK, ttl=60, job=Job("x")
    )
    notices: list[str] = []
    section.toast_requested.connect(lambda _state, text: notices.append(text))
    show(qtbot, section)
    memory.expire(held.lease)
    refresh(qtbot, section)
    refresh(qtbot, section)
    assert cells(section, "queues", f"lost:{held.lease:x}")[2] == "Lost"
    assert notices == [f"This window no longer holds {LOCK}."]
    assert not section._holdings_label.isVisible()


def test_heartbeats(qtbot: QtBot, section: CoordinationSection, memory: MemoryStore) -> None:
    names = [node.name for node in cluster_scenes.PROFILE.nodes]
    lease = memory.grant_lease(15)
    memory.put(f"/cluster/nodes/{names[0]}/last_heartbeat", "2020-01-01T00:00:00Z", lease=lease)
    memory.put(f"/cluster/nodes/{names[1]}/ip", "10.0.0.2")
    show(qtbot, section)
    # the lease is alive, so the old timestamp is ignored
    assert cells(section, "heartbeats", f"node:{names[0]}")[1:3] == ["Alive", "—"]
    assert cells(section, "heartbeats", f"node:{names[1]}")[1:3] == ["No lease", "—"]
    assert cells(section, "heartbeats", f"node:{names[2]}")[1] == "Not registered"
    memory.put(f"/cluster/nodes/{names[0]}/last_heartbeat", "2020-01-01T00:00:05Z", lease=lease)
    refresh(qtbot, section)
    row = cells(section, "heartbeats", f"node:{names[0]}")
    assert row[2] == "0 s"  # years old by the node's clock, but just seen to change
    assert row[4].startswith("−")


def test_stale_values_are_marked(qtbot: QtBot, section: CoordinationSection, memory: MemoryStore) -> None:
    memory.down = StoreError("No etcd endpoint is reachable.", hint="Check that etcd runs.")
    section.show()
    qtbot.waitUntil(lambda: section.stack.current_view_name() == "failed")
    memory.down = None
    lease = memory.grant_lease(15)
    name = cluster_scenes.PROFILE.nodes[0].name
    memory.put(f"/cluster/nodes/{name}/ip", "10.0.0.1", lease=lease)
    section.stack.retry_requested.emit()
    qtbot.waitUntil(lambda: section.stack.current_view_name() == "content")
    memory.down = StoreError("No etcd endpoint is reachable.")
    section.reader.invalidated.emit()
    qtbot.waitUntil(lambda: cells(section, "heartbeats", f"node:{name}")[1] == "Not read")


def test_services(qtbot: QtBot, section: CoordinationSection, memory: MemoryStore) -> None:
    memory.put("/cluster/services/web/replicas", "3")
    memory.put("/cluster/services/web/port", "8080")
    show(qtbot, section)
    assert cells(section, "services", "service:web") == ["web", "3", "—", "Permanently", "port = 8080"]
    section.set_filter("nothing like it")
    assert section.services.tree.tree_model.visible_row_count() == 0


def test_cluster_lock_status_is_always_shown(qtbot: QtBot, section: CoordinationSection) -> None:
    show(qtbot, section)
    holder = LockHolder("bert@desk-4", "b", "Heal volume data", started_at=1795452153.0)
    commands: list[str] = []
    section.command_requested.connect(commands.append)
    for state, text, broken in (
        (LockState.FREE, "No change is running on the cluster", False),
        (LockState.HELD_BY_OTHER, holder.description, True),
        (LockState.HELD_BY_US, "This window is running “Heal volume data”.", False),
        (LockState.UNAVAILABLE, "Cluster lock unavailable", False),
        (LockState.UNKNOWN, "The cluster lock has not been read yet", False),
    ):
        section.reader.set_lock_status(LockStatus(state, holder, "etcd did not respond in time."))
        assert section.lock_status.text.text() == text
        assert section.lock_status.break_button.isVisible() == broken
    section.lock_status.break_button.click()
    assert commands == ["operation.break"]


def test_dialogs_propose_plans(qtbot: QtBot, section: CoordinationSection) -> None:
    show(qtbot, section)
    plans = collect_plans(section)
    section.create_new()
    dialog = section.dialog
    assert dialog is not None
    assert not dialog.review_button.isEnabled()  # the prefix alone is not a valid name
    dialog.name.setText(LOCK)  # type: ignore[attr-defined]
    dialog.review_button.click()
    section.queues.buttons["elect"].click()
    dialog = section.dialog
    dialog.name.setText(ELECTION)  # type: ignore[attr-defined]
    dialog.review_button.click()
    section.leases.buttons["create"].click()
    section.dialog.review_button.click()
    assert [str(plan.steps[0].command).split()[:2] for plan in plans] == [
        ["etcdctl", "lock"], ["etcdctl", "elect"], ["etcdctl", "lease"],
    ]  # fmt: skip
    assert not any(plan.takes_cluster_lock for plan in plans)


@pytest.mark.parametrize(
    ("ahead", "text"), [(None, "—"), (3.0, "in sync"), (-4.9, "in sync"), (12.0, "+12 s"), (-3600.0, "−1 h")]
)
def test_clock_offset_text(ahead: float | None, text: str) -> None:
    assert clock_offset_text(ahead).replace("\u00a0", " ") == text
