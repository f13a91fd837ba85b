"""Draw events for two failover volumes, and judge what their clients find afterwards."""

import json
import random
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path

from tests.faults.failover.events import EVENTS
from tests.lab.cluster import Lab, take_down
from tests.lab.failover_cluster import (
    CEPH_LAB,
    Writer,
    agent_logs,
    file_system_errors,
    holder,
    set_ceph_timeouts,
    unfenced_mappings,
    wait_until_recovered,
)
from tests.lab.office_worker import OfficeWorker
from tests.lab.paths import LabPaths
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app

VOLUMES = (VOLUME, "second")  # Each has a share of its own name.
DEFAULT_DRAWS = 100


@dataclass
class Outcome:
    event: str
    outage_seconds: float = 0.0
    confirmed_changes: int = 0
    failures: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        figures = f"outage {self.outage_seconds:.1f} s, {self.confirmed_changes} confirmed changes"
        return "\n  ".join((f"{self.event}: {'FAILED' if self.failures else 'passed'}; {figures}", *self.failures))


def draw_events(seed: int, count: int) -> list[str]:
    """Every event occurs once before any is repeated."""
    generator = random.Random(seed)
    events: list[str] = []
    while len(events) < count:
        events += generator.sample(sorted(EVENTS), len(EVENTS))
    return events[:count]


def set_up_volumes(lab: Lab) -> None:
    for volume in VOLUMES:
        run_app(lab, "failover-volume", "create", volume, "--size=1GB", f"--address={ADDRESS}", "--yes")
    create_user(lab, SMB_USER)
    for volume in VOLUMES:
        bin_option = "--recycle-bin" if volume == VOLUME else "--no-recycle-bin"
        run_app(lab, "share", "create", volume, volume, bin_option, "--yes")


@contextmanager
def running_lab(name: str, *, keeps_lab: bool) -> Iterator[Lab]:
    try:
        if keeps_lab and LabPaths(name).spec.exists():
            yield Lab.open(name)
        else:
            lab = Lab.up(name=name, shell="/bin/sh", **CEPH_LAB)
            set_up_volumes(lab)
            yield lab
    finally:
        if not keeps_lab:
            take_down(name)


def run_event(lab: Lab, name: str) -> Outcome:
    """Raises LabError if the cluster does not recover, since no further event could be judged then."""
    event = EVENTS[name]
    outcome = Outcome(name)
    writers = [Writer(lab, volume, flushes=True) for volume in VOLUMES]
    writers += [OfficeWorker(lab, volume, volume=volume) for volume in VOLUMES]

    def wait_for_service() -> None:
        for writer in writers:
            writer.wait_for_writes()

    with ExitStack() as stack:
        for writer in writers:
            stack.enter_context(writer)
        wait_for_service()
        time.sleep(3)
        with event.apply(lab, holder(lab, VOLUME)):
            if event.keeps_service:
                time.sleep(3)  # Until the fault has taken effect
                wait_for_service()
                for volume in VOLUMES:
                    if len(clients := unfenced_mappings(lab, volume)) > 1:
                        outcome.failures.append(f"{volume} has several writers: {clients}")
        wait_until_recovered(lab)
        wait_for_service()
    for writer in writers:
        _judge_files(writer, outcome)
    outcome.failures += filter(None, (file_system_errors(lab, volume) for volume in VOLUMES))
    if outcome.failures:
        outcome.failures.append(agent_logs(lab))
    for writer in writers:
        writer.delete_files()
    return outcome


def _judge_files(writer: Writer, outcome: Outcome) -> None:
    outcome.confirmed_changes += len(writer.acknowledged_at)
    outcome.outage_seconds = max(outcome.outage_seconds, writer.longest_outage())
    if lost := writer.lost_files():
        outcome.failures.append(f"{len(lost)} confirmed changes are lost from {writer.share}, such as {lost[:5]}")


def run_campaign(
    events: Sequence[str], lab_name: str, output: Path, *, keeps_lab: bool = False, has_short_timeouts: bool = False
) -> bool:
    outcomes = []
    output.parent.mkdir(parents=True, exist_ok=True)
    with running_lab(lab_name, keeps_lab=keeps_lab) as lab:
        set_ceph_timeouts(lab, short=has_short_timeouts)
        wait_until_recovered(lab)
        for name in events:
            outcomes.append(run_event(lab, name))
            print(time.strftime("%T"), outcomes[-1], flush=True)
            with output.open("a") as file:
                file.write(json.dumps(asdict(outcomes[-1])) + "\n")
    passed = sum(not outcome.failures for outcome in outcomes)
    print(f"{passed} of {len(outcomes)} passed")
    return passed == len(outcomes)
