"""Run events on one cluster, and record what the judges and the application say after each."""

import json
import os
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path
from random import Random

from nasclustergui.console.exit_codes import Exit
from tests.faults.clients import ClientFailure
from tests.faults.life import failover
from tests.faults.life.events import EVENTS, Event, draw_events, is_possible
from tests.faults.life.features import FEATURES, set_up_office
from tests.faults.life.judges import JUDGES, expecting_alert
from tests.faults.life.office import CommandFailure, Office
from tests.faults.life.storage import GLUSTER, Storage
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.node_logs import keep_for_test
from tests.lab.paths import LabError, LabPaths
from tests.lab.patient_program import PATIENT_PROGRAM
from tests.lab.program import PROGRAM

NO_EVENT = "none"  # only runs the judges
COMMANDS = "commands"  # stands for the event itself among the failures
SETTLE_SECONDS = 180


@dataclass
class EventResult:
    seed: int
    event: str
    is_patient: bool
    failures: dict[str, str] = field(default_factory=dict)  # by judge
    seconds: int = 0
    load: float = 0  # of the host, over the last five minutes

    @contextmanager
    def recording(self, judge: str) -> Iterator[None]:
        """Record a failure of the block, and go on."""
        try:
            yield
        except (ClientFailure, CommandFailure, LabError, OSError) as error:
            self.failures[judge] = str(error)
            print(f"  {judge}: {error}", flush=True)

    def __str__(self) -> str:
        verdict = f"FAILED ({', '.join(self.failures)})" if self.failures else "passed"
        return f"{self.event:20} {self.seconds:5} s  load {self.load:4.1f}  {verdict}"


@dataclass(frozen=True)
class LifeCampaign:
    seed: int
    lab_name: str
    output: Path
    keeps_lab: bool = False
    is_patient: bool = False
    storage: Storage = GLUSTER

    @property
    def events(self) -> Mapping[str, Event]:
        return failover.EVENTS if self.storage.is_failover else EVENTS

    def drawn_events(self, count: int | None = None) -> list[str]:
        return draw_events(self.seed, self.storage.events_per_seed if count is None else count, self.events)

    def run(self, count: int | None = None, named_events: Sequence[str] = ()) -> list[EventResult]:
        """Run the named events, or those of the seed that the lab has not seen. A failed command ends the run."""
        self.output.parent.mkdir(parents=True, exist_ok=True)
        results = []
        with self._open_office() as office:
            for event, action in self._actions(office, count, named_events):
                results.append(self._run_event(office, event, action))
                if COMMANDS in results[-1].failures:
                    break
        return results

    @contextmanager
    def _open_office(self) -> Iterator[Office]:
        is_continued = self.keeps_lab and LabPaths(self.lab_name).spec.exists()
        lab = Lab.open(self.lab_name) if is_continued else Lab.up(name=self.lab_name, **self.storage.lab_options)
        try:
            program = PATIENT_PROGRAM if self.is_patient else PROGRAM
            yield Office(lab, self.storage, log=self.output.with_suffix(".log"), program=program)
        finally:
            if not self.keeps_lab:
                lab.down()

    def _actions(
        self, office: Office, count: int | None, named_events: Sequence[str]
    ) -> Iterator[tuple[str, Callable[[], None]]]:
        if len(office.state.finished_features) < len(FEATURES):
            yield "setup", partial(set_up_office, office)
        for event in named_events or self.drawn_events(count)[len(office.state.past_events) :]:
            yield event, partial(self._apply, office, event)

    def _apply(self, office: Office, event: str) -> None:
        past_events = office.state.past_events
        if event == NO_EVENT:
            return
        if event not in self.events:
            raise LabError(f"the event {event} does not apply to this kind of storage")
        if not is_possible(event, past_events):
            raise LabError(f"the cluster has nothing to {event}")
        past_events.append(event)
        try:
            with on_hub(self.lab_name), office.documents.being_written():
                self.events[event](office, Random(f"{self.seed}:{len(past_events)}"))
        finally:
            office.save()

    def _run_event(self, office: Office, event: str, action: Callable[[], None]) -> EventResult:
        print(time.strftime("%X"), event, flush=True)
        started_at = time.monotonic()
        result = EventResult(self.seed, event, self.is_patient)
        with result.recording(COMMANDS):
            action()
        if not result.failures:
            _ask_application(office, result)
            with on_hub(self.lab_name):
                _ask_judges(office, result)
        result.seconds = round(time.monotonic() - started_at)
        result.load = round(os.getloadavg()[1], 1)
        with self.output.open("a") as file:
            print(json.dumps(asdict(result)), file=file)
        print(result, flush=True)
        if result.failures:
            name = f"{len(office.state.past_events)}-{event}"
            print(keep_for_test(self.lab_name, name, self.output.parent / "lab-logs"), flush=True)
        return result


def _ask_application(office: Office, result: EventResult) -> None:
    with result.recording("status"):
        _wait_until_healthy(office.run)
    with result.recording("drift"):
        report = _repeat_until_settled(office.run, "drift", only_status=Exit.UNREACHABLE)
        if "No drift" not in report:
            raise CommandFailure(report)
    with result.recording("second-administrator"):
        office.run_as_second_administrator("cluster update-profile --ensure --yes")
        if "status" not in result.failures:
            _wait_until_healthy(office.run_as_second_administrator)


def _wait_until_healthy(run: Callable[[str], str]) -> None:
    _repeat_until_settled(run, f"status --check --timeout={SETTLE_SECONDS}")


def _repeat_until_settled(run: Callable[[str], str], line: str, *, only_status: Exit | None = None) -> str:
    """Repeat a command while it fails, with `only_status` if that is given, and return its output."""
    deadline = time.monotonic() + SETTLE_SECONDS
    while True:
        try:
            return run(line)
        except CommandFailure as failure:
            if only_status not in (None, failure.status) or time.monotonic() > deadline:
                raise
            time.sleep(15)


def _ask_judges(office: Office, result: EventResult) -> None:
    """The other judges work while the alert is on its way."""
    judges = failover.JUDGES if office.storage.is_failover else JUDGES
    with result.recording("alert"), ExitStack() as stack:
        with result.recording("alert"):
            stack.enter_context(expecting_alert(office))
        for name, judge in judges.items():
            with result.recording(name):
                judge(office, office.documents)
