"""Benchmark feeding 10 MB to the terminal emulator, with scrollback, against pyte's own Screen, which has none."""

import time
from collections.abc import Callable, Iterator

import pyte

from nasclustergui.subsystems.terminal.emulator.terminal import FEED_SLICE_BYTES, TerminalEmulator
from tests.bench.measure import Figure, fraction

COLUMNS = 120
LINES = 40
MEGABYTES = 10
PYTE_BYTES = 300_000  # pyte needs half a minute for 10 MB, and its rate does not depend on the amount
TINY = {"MEGABYTES": 0.02, "PYTE_BYTES": 20_000}

YES = b"y\r\n"
LOG = b"".join(
    b"Jun 12 03:02:%02d node1 kernel: [%d.123] XFS (sdb1): Mounting V5 Filesystem\r\n" % (n % 60, n) for n in range(97)
)
COLOURS = b"".join(
    b"\x1b[%d;%dm word%d \x1b[0m\x1b[38;5;%dmx %d\x1b[0m\r\n" % (n % 2, 30 + n % 8, n, n % 256, n) for n in range(97)
)
SCREENS = b"".join(b"\x1b[%d;%dH\x1b[3%dm|||\x1b[K" % (n % 40 + 1, n * 7 % 120 + 1, n % 8) for n in range(97))


def feed_emulator(data: bytes) -> None:
    """Feed the application's emulator in slices, as a session does."""
    terminal = TerminalEmulator(COLUMNS, LINES, lambda _answer: None)
    view = memoryview(data)
    for offset in range(0, len(data), FEED_SLICE_BYTES):
        terminal.feed(view[offset : offset + FEED_SLICE_BYTES])


def feed_pyte(data: bytes) -> None:
    """Feed unmodified pyte."""
    stream = pyte.ByteStream(pyte.Screen(COLUMNS, LINES))
    for offset in range(0, len(data), FEED_SLICE_BYTES):
        stream.feed(data[offset : offset + FEED_SLICE_BYTES])


def cpu_seconds_per_mb(feed: Callable[[bytes], None], data: bytes) -> float:
    """Return this thread's CPU seconds per megabyte, as the better of two runs."""
    best = float("inf")
    for _ in range(2):
        began = time.thread_time()
        feed(data)
        best = min(best, time.thread_time() - began)
    return best / (len(data) / 1e6)


def run() -> Iterator[Figure]:
    """Measure the output of `yes`, a log, coloured lines and a full-screen program."""
    for title, piece, goal in (
        ("`yes`", YES, 20.0),
        ("a log", LOG, 5.0),
        ("coloured lines", COLOURS, 1.2),
        ("a full-screen program", SCREENS, 1.2),
    ):
        full_input = piece * int(MEGABYTES * 1_000_000 // len(piece))
        pyte_input = piece * (PYTE_BYTES // len(piece))
        emulator_time = cpu_seconds_per_mb(feed_emulator, full_input)
        pyte_time = cpu_seconds_per_mb(feed_pyte, pyte_input)
        detail = f"{1 / emulator_time:.1f} MB/s / {1 / pyte_time:.2f} MB/s of CPU, {len(full_input) / 1e6:.0f} MB"
        yield fraction(f"10 MB of {title} / plain pyte", emulator_time, pyte_time, goal, detail)
