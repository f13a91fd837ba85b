"""Container logs as Docker's API streams them."""

from collections.abc import Iterator, Mapping

import pytest

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.subsystems.docker.logs import LogStream

SILENT = ServiceDown("Docker on node1 gave no answer within 5 s.")


def frame(text: str) -> bytes:
    data = f"2026-05-04T03:02:01.5Z {text}\n".encode()
    return bytes((1, 0, 0, 0)) + len(data).to_bytes(4) + data


def test_received_lines_are_kept_if_stream_stalls() -> None:
    def ask(_job: Job, _options: Mapping[str, object]) -> Iterator[bytes]:
        both = frame("first") + frame("second")
        yield both[:40]
        yield both[40:]
        raise SILENT

    lines = LogStream(ask, ("node1", "web")).tail(Job("logs"), 500)
    assert [line.text for line in lines] == ["first", "second", str(SILENT)]
    assert [line.error for line in lines] == [False, False, True]


def test_stream_that_never_starts_is_error() -> None:
    def ask(_job: Job, _options: Mapping[str, object]) -> Iterator[bytes]:
        raise SILENT
        yield b""

    with pytest.raises(ServiceDown):
        LogStream(ask, ("node1", "web")).tail(Job("logs"), 500)


@pytest.mark.parametrize("text", ["1/3\r2/3\r3/3", "page\fbreak", "a\x1cb\u2028c\x85d", "first\nwithout a time"])
def test_only_line_feed_ends_line(text: str) -> None:
    lines = LogStream(lambda _job, _options: iter([frame(text)]), ("node1", "web")).tail(Job("logs"), 500)
    assert [line.text for line in lines] == text.split("\n")
    assert len({line.at for line in lines}) == 1
