"""Tests that the live feed shows every change exactly once and in order, despite faults.

A second client writes 20 times a second while the leader is killed and the watched member is unplugged or, in long
runs, frozen. The rows of the feed, including heartbeats, are then compared with the history that etcdctl reports.

The test takes about a minute. With NAS_WATCH_SECONDS=600 it takes ten, with a fault every 40 s.
"""

import base64
import itertools
import json
import os
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from nasclustergui.keyvalue.changes.feed import HEARTBEAT_SUFFIX, ChangeKind, KeyChange
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd.changes.view.navigation import ChangeViews
from nasclustergui.subsystems.etcd.subsystem import ETCD
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword, client_of
from tests.lab.services.etcd import etcdctl

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd_auth=True)

SECONDS = float(os.environ.get("NAS_WATCH_SECONDS", "60"))
RATE = 20  # writes per second
KEYS = 10
PREFIX = "/cluster/watched/"
OUTAGE_SECONDS = 8.0  # seconds; shorter than the TTL of the nodes' leases
ChangeRecord = tuple[int, str, str, bytes]  # revision, "put" or "delete", key, value


@pytest.fixture
def app(cluster: Lab) -> Iterator[App]:
    with App.on(cluster, credentials=EtcdPassword(cluster)) as window:
        yield window


class Writer(threading.Thread):
    """Writes numbers to a few keys at a steady rate, and catches up after a fault."""

    def __init__(self, client: EtcdClient) -> None:
        super().__init__(daemon=True, name="writer")
        self._client = client
        self._ended = threading.Event()
        self.written: list[tuple[str, bytes, int]] = []  # key, value, acknowledged revision
        self.longest = 0.0  # duration of the slowest write in seconds
        self.error: Exception | None = None

    def run(self) -> None:
        begin = time.monotonic()
        number = 0
        try:
            while not self._ended.wait(max(0.0, begin + number / RATE - time.monotonic())):
                self.write(f"{PREFIX}{number % KEYS}", str(number))
                number += 1
        except Exception as error:  # reported by `end`
            self.error = error

    def write(self, key: str, value: str) -> None:
        """Write one key, retrying until a member accepts it."""
        started = time.monotonic()
        revision = self._client.put(key, value, timeout_seconds=30)
        self.longest = max(self.longest, time.monotonic() - started)
        self.written.append((key, value.encode(), revision))

    def end(self) -> None:
        """Stop after the current write."""
        self._ended.set()
        self.join(40)
        assert self.error is None, self.error
        assert not self.is_alive()


@dataclass
class FeedRecorder:
    """Records the rows of the live feed in the order in which they appear."""

    section: ChangeViews
    changes: list[KeyChange] = field(default_factory=list)
    live: list[bool] = field(default_factory=list)

    def collect(self) -> None:
        """Record the rows that were added since the last call. The newest row is at the top."""
        self.live.append(self.section.live.feed.status.is_live)
        model = self.section.live.tree.tree_model
        last = self.changes[-1].sequence_number if self.changes else 0
        new: list[KeyChange] = []
        for n in range(model.rowCount()):
            row = model.row(model.index(n, 0))
            assert row is not None
            assert isinstance(row.data, KeyChange)
            if row.data.sequence_number <= last:
                break
            new.append(row.data)
        self.changes += reversed(new)


def live_section(app: App) -> ChangeViews:
    app.page("config")
    app.workspace.services["etcd"].run_action("config.changes:")
    section = app.workspace.services["etcd"].change_views
    assert isinstance(section, ChangeViews)
    app.wait(lambda: section.live.feed.status.is_live, "the live feed")
    section.live.heartbeats_checkbox.setChecked(True)
    return section


def member_numbers(cluster: Lab) -> dict[str, int]:
    """Return {endpoint: node number}."""
    return {f"{cluster.address(n)}:2379": n for n in cluster.spec.etcd_numbers}


def leader(cluster: Lab) -> int:
    told = json.loads(etcdctl(cluster.spec, "endpoint", "status", "-w", "json").stdout)
    for one in told:
        if one["Status"]["leader"] == one["Status"]["header"]["member_id"]:
            return member_numbers(cluster)[one["Endpoint"].partition("://")[2]]
    raise AssertionError(told)


def watched_node(section: ChangeViews, cluster: Lab) -> int:
    return member_numbers(cluster)[section.live.feed.status.endpoint.partition("://")[2]]


def kill_leader(app: App, recorder: FeedRecorder, cluster: Lab) -> str:
    """Kill the leader's process with SIGKILL, and start it again later."""
    n = leader(cluster)
    cluster.sh(n, "kill -9 $(systemctl show -p MainPID --value etcd.service)")
    record_for(recorder, 4.0)
    cluster.sh(n, "systemctl reset-failed etcd.service; systemctl start etcd.service", timeout=60)
    return "leader killed"


def unplug_watched(app: App, recorder: FeedRecorder, cluster: Lab) -> str:
    """Unplug the member that the window is watching."""
    n = watched_node(recorder.section, cluster)
    cluster.unplug(n)
    try:
        record_for(recorder, OUTAGE_SECONDS)
    finally:
        cluster.plug(n)
    return f"watched member unplugged {OUTAGE_SECONDS:.0f} s"


def freeze_watched(app: App, recorder: FeedRecorder, cluster: Lab) -> str:
    """Freeze the member that the window is watching. Its kernel still acknowledges packets."""
    n = watched_node(recorder.section, cluster)
    cluster.freeze(n)
    try:
        record_for(recorder, OUTAGE_SECONDS)
    finally:
        cluster.thaw(n)
    return f"watched member frozen {OUTAGE_SECONDS:.0f} s"


FAULTS: tuple[Callable[[App, FeedRecorder, Lab], str], ...] = (kill_leader, unplug_watched, freeze_watched)


def record_for(recorder: FeedRecorder, seconds: float) -> None:
    """Run the event loop for a while, recording the feed's rows."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        pause(200)
        recorder.collect()


def healthy(cluster: Lab) -> bool:
    return etcdctl(cluster.spec, "endpoint", "health", check=False).returncode == 0


def run_faults(app: App, recorder: FeedRecorder, cluster: Lab) -> list[str]:
    """Inject the faults in turn until the time is up. A short run covers only the first two."""
    done: list[str] = []
    end = time.monotonic() + SECONDS
    every = max(18.0, min(40.0, SECONDS / 3))
    record_for(recorder, 6.0)
    while time.monotonic() + OUTAGE_SECONDS + 12 < end:
        begin = time.monotonic()
        done.append(FAULTS[len(done) % len(FAULTS)](app, recorder, cluster))
        app.wait(lambda: healthy(cluster), "all members to answer", 60)
        app.wait(
            lambda: recorder.collect() or recorder.section.live.feed.status.is_live, "the feed to be live again", 30
        )
        record_for(recorder, max(0.0, begin + every - time.monotonic()))
    record_for(recorder, max(0.0, end - time.monotonic()))
    return done


def etcdctl_history(cluster: Lab, since: int, until: int) -> list[ChangeRecord]:
    """Return the history according to etcdctl."""
    words = ("timeout", "8", "etcdctl", *_login(cluster), "watch", "--prefix", f"--rev={since}", "-w", "json")
    printed = cluster.hub("env", "ETCDCTL_API=3", *words, "/cluster/", check=False, timeout=60).stdout
    found: list[ChangeRecord] = []
    for line in printed.splitlines():
        for event in json.loads(line).get("Events") or []:
            kv = event["kv"]
            kind = "delete" if event.get("type") == 1 else "put"
            key = base64.b64decode(kv["key"]).decode()
            value = base64.b64decode(kv.get("value", ""))
            found.append((kv["mod_revision"], kind, key, value))
    assert found, printed[:500]
    assert found[-1][0] >= until, "etcdctl was given too little time"
    return [one for one in found if one[0] <= until]


def _login(cluster: Lab) -> list[str]:
    pki = cluster.spec.paths.pki
    ends = ",".join(f"https://{address}" for address in member_numbers(cluster))
    files = {"cacert": "ca.crt", "cert": "root.crt", "key": "root.key"}
    return [f"--endpoints={ends}", *(f"--{option}={pki / name}" for option, name in files.items())]


def to_record(change: KeyChange) -> ChangeRecord:
    kind = "delete" if change.kind is ChangeKind.DELETED else "put"
    return change.revision, kind, change.name, change.new_value or b""


def test_every_change_is_shown_once_and_in_order_despite_faults(app: App, cluster: Lab, output: Path) -> None:
    section = live_section(app)
    recorder = FeedRecorder(section)
    first = section.live.feed.status.next_revision
    writer = Writer(client_of(cluster))
    writer.start()
    faults = run_faults(app, recorder, cluster)
    app.shot(output, "lab-changes-after-faults")
    writer.end()
    writer.write(f"{PREFIX}end", "end")
    last = writer.written[-1][2]
    app.wait(
        lambda: recorder.collect() or (recorder.changes and recorder.changes[-1].revision >= last),
        "the last change",
        60,
    )
    shown = [to_record(change) for change in recorder.changes if change.revision <= last]
    wanted = etcdctl_history(cluster, min(first, shown[0][0]), last)  # some arrived before the revision was read
    report(recorder, writer, faults, shown, wanted)
    assert shown == wanted  # complete, without duplicates, and in order
    present = Counter((key, value) for _revision, _kind, key, value in shown)
    assert all(present[key, value] >= 1 for key, value, _revision in writer.written)
    assert section.live.feed.gap_count == 0
    assert len(faults) >= 2
    assert len(writer.written) >= 0.9 * RATE * SECONDS
    beats = Counter(key for _revision, _kind, key, _value in shown if key.encode().endswith(HEARTBEAT_SUFFIX))
    assert set(beats) == {f"/cluster/nodes/node{n}/last_heartbeat" for n in (1, 2, 3)}
    app.wait(lambda: len(registered(app)) == 3, "all nodes registered", 60)


def registered(app: App) -> list[str]:
    state = app.controller.state.state_of(ETCD)
    return [] if state is None else [one.name for one in state.registrations]


def report(
    recorder: FeedRecorder, writer: Writer, faults: list[str], shown: list[ChangeRecord], wanted: list[ChangeRecord]
) -> None:
    """Print the figures that docs/design/etcd.md quotes."""
    both = len(set(shown) & set(wanted))
    repeated = len(writer.written) - len({value for _key, value, _revision in writer.written})
    beats = sum(change.is_heartbeat for change in recorder.changes)
    print(f"\n{SECONDS:.0f} s, {len(faults)} faults: {dict(Counter(faults))}")
    print(f"written {len(writer.written)} (same value twice: {repeated}), longest write {writer.longest:.1f} s")
    print(f"etcd tells {len(wanted)} changes, the window showed {len(shown)}: {beats} heartbeats among them")
    print(
        f"missed {len(wanted) - both}, twice {len(shown) - len(set(shown))}, out of order {_count_out_of_order(shown)}"
    )
    standing = recorder.section.live.feed.status
    away = recorder.live.count(False)
    print(
        f"connection lost {standing.reconnections} times; not live in {away} of {len(recorder.live)} looks, 0.2 s apart"
    )


def _count_out_of_order(shown: list[ChangeRecord]) -> int:
    return sum(a[0] > b[0] for a, b in itertools.pairwise(shown))
