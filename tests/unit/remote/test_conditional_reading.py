"""When a conditional reading is skipped, and when it is not."""

from collections.abc import Callable
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandTimeout, NasError, SudoRefused
from nasclustergui.core.job import Job
from nasclustergui.remote import conditional_reading
from nasclustergui.remote.conditional_reading import ChecksumCachedReader, FullReading

LIST = Command(("list",))


class Source:
    """A node with a value and its checksum. Counts the checks and the full readings."""

    def __init__(self) -> None:
        self.name = "node1"
        self.link = SimpleNamespace(info=SimpleNamespace(since=1.0))
        self.recorded: list[tuple[str, Command, Result]] = []
        self.recorder = SimpleNamespace(record_result=lambda *entry: self.recorded.append(entry))
        self.checksum: Result | NasError = Result(0, "a")
        self.value: str | NasError = "first"
        self.answering_node = self.name
        self.checks = 0
        self.full_readings = 0
        self.reading = ChecksumCachedReader[str](Command(("checksum",)))

    def run(self, _command: Command, _job: Job) -> Result:
        self.checks += 1
        if isinstance(self.checksum, NasError):
            raise self.checksum
        return self.checksum

    def read_fully(self) -> FullReading[str]:
        self.full_readings += 1
        if isinstance(self.value, NasError):
            raise self.value
        return FullReading(self.value, self.answering_node, {LIST: Result(0, self.value)})

    def poll(self, times: int = 1) -> str:
        return [self.reading.read(self, self.read_fully, Job("poll", unlisted=True)) for _poll in range(times)][-1]


@pytest.fixture
def source() -> Source:
    settled = Source()
    settled.poll(times=2)
    return settled


def test_confirmed_value_is_recorded_but_not_read_again(source: Source) -> None:
    assert source.poll(times=3) == "first"
    assert source.full_readings == 2
    assert source.recorded == [("node1", LIST, Result(0, "first"))] * 3


@pytest.mark.parametrize(
    "event",
    [
        lambda source: setattr(source, "checksum", Result(0, "b")),
        lambda source: setattr(source, "checksum", Result(1, "a")),
        lambda source: setattr(source, "checksum", CommandTimeout("node1", "no response")),
        lambda source: setattr(source.link.info, "since", 2.0),
        lambda source: source.reading.invalidate_cache(),
    ],
    ids=["changed", "failed", "timed out", "reconnected", "expired"],
)
def test_next_poll_reads_fully(source: Source, event: Callable[[Source], None]) -> None:
    source.value = "second"
    event(source)
    assert source.poll() == "second"


def test_timeout_is_reported_before_the_full_reading() -> None:
    source = Source()
    timeouts: list[tuple[str, int]] = []
    source.reading = ChecksumCachedReader[str](
        Command(("checksum",)), on_timeout=lambda node: timeouts.append((node, source.full_readings))
    )
    source.checksum = CommandTimeout("node1", "no response")
    source.poll()
    source.checksum = Result(1, "")
    source.poll()
    assert timeouts == [("node1", 0)]


def test_old_value_is_read_again(source: Source, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(conditional_reading, "MAX_AGE", 0.0)
    source.value = "second"
    assert source.poll() == "second"


def test_brief_change_between_checksum_and_reading_is_not_kept() -> None:
    source = Source()
    source.value = "brief"
    source.poll()
    source.value = "first"
    assert source.poll() == "first"


def test_error_discards_the_value(source: Source) -> None:
    source.checksum = Result(1, "")
    source.value = NasError("down")
    with pytest.raises(NasError):
        source.poll()
    source.checksum = Result(0, "a")
    source.value = "second"
    assert source.poll() == "second"


def test_checksum_must_be_present_and_from_the_answering_node() -> None:
    silent = Source()
    silent.checksum = Result(0, "\n")
    elsewhere = Source()
    elsewhere.answering_node = "node2"
    for source in (silent, elsewhere):
        source.poll(times=4)
        assert source.full_readings == 4


def test_checksum_that_sudo_refuses_is_tried_once() -> None:
    source = Source()
    source.checksum = SudoRefused("node1", "not allowed")
    assert source.poll(times=3) == "first"
    assert source.checks == 1
