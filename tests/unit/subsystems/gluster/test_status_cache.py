"""When the status cache refreshes the brick status."""

from collections.abc import Iterator

import pytest

from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.status_cache import StatusCache
from nasclustergui.subsystems.gluster.status_reader import StatusReading


class CountingReader:
    """Counts its readings, and returns `reply` for each."""

    def __init__(self) -> None:
        self.count = 0
        self.reply = StatusReading(read_at=1.0)

    def read(self, volumes: object, absent: object, before: StatusReading, job: Job) -> StatusReading:
        self.count += 1
        return self.reply


@pytest.fixture
def reader() -> CountingReader:
    return CountingReader()


@pytest.fixture
def keeper(reader: CountingReader) -> Iterator[StatusCache]:
    made = StatusCache(reader)  # type: ignore[arg-type]
    yield made
    made.close()


def renew(keeper: StatusCache, absent: tuple[str, ...] = (), failed: tuple[str, ...] = ()) -> None:
    keeper.refresh((), absent, failed)
    keeper.wait(10, Job("poll", unlisted=True))


def test_reads_immediately_and_then_waits(keeper: StatusCache, reader: CountingReader) -> None:
    renew(keeper)
    renew(keeper)
    assert (reader.count, keeper.latest_reading) == (1, StatusReading(read_at=1.0))


def test_peer_change_triggers_immediate_reading(keeper: StatusCache, reader: CountingReader) -> None:
    renew(keeper)
    renew(keeper, ("node2",))
    renew(keeper)
    assert reader.count == 3


def test_first_node_failure_triggers_reading_then_backs_off(keeper: StatusCache, reader: CountingReader) -> None:
    renew(keeper)
    reader.reply = StatusReading(error="it hangs")
    renew(keeper, failed=("node2",))
    assert reader.count == 2
    renew(keeper, failed=("node2", "node3"))
    assert reader.count == 2


def test_expire_triggers_reading(keeper: StatusCache, reader: CountingReader) -> None:
    renew(keeper)
    keeper.expire()
    renew(keeper)
    assert reader.count == 2
