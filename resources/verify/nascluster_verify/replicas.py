"""The agents of all bricks of a set, as the coordinating node uses them."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from itertools import chain
from typing import Any

from nascluster_verify.changes import ChangedEntry
from nascluster_verify.channel import Channel, connect
from nascluster_verify.model import FILE, Copy, Report, VerifyError
from nascluster_verify.volumes import BrickSet

Connector = Callable[[BrickSet, int], Channel]


class Replicas:
    def __init__(self, brick_set: BrickSet, channels: list[Channel], connector: Connector) -> None:
        self.brick_set = brick_set
        self._channels = channels
        self._connector = connector
        self.report = max(map(Report.from_text, self.call("read_report")), key=lambda report: report.sequence)

    def call(self, *request: object, on: Iterable[int] | None = None) -> list[Any]:
        """Run an operation in parallel on the bricks at these positions, or on all."""
        channels = self._channels if on is None else [self._channels[position] for position in on]
        pending = []
        results = []
        errors = []
        try:
            for channel in channels:
                channel.send(request)
                pending.append(channel)
        finally:
            for channel in pending:  # An answer that is left unread would be taken for the next one.
                try:
                    results.append(channel.receive())
                except VerifyError as error:
                    errors.append(error)
        if errors:
            raise errors[0]
        return results

    def describe(self, path: str, *, with_content: bool = False) -> list[Copy]:
        """Return each brick's copy. With the content comes all else that a verdict needs."""
        copies = [Copy(*fields) for fields in self.call("describe", path, with_content)]
        gfids = {copy.gfid for copy in copies if copy.kind == FILE and copy.gfid}
        if with_content and len(gfids) == 1:
            for position, copy in enumerate(copies):
                if not copy.exists:
                    (moved,) = self.call("read_move_time", *gfids, on=[position])
                    copies[position] = copy._replace(moved=moved)
        return copies

    def describe_changes(self, paths: list[str], age: float | None) -> dict[str, list[ChangedEntry]]:
        """Return what each brick has, by path."""
        answers = self.call("describe_changes", paths, age)
        return {
            path: [ChangedEntry(Copy(*copy), *fields) for copy, *fields in rows] for path, *rows in zip(paths, *answers)
        }

    def save_report(self) -> None:
        self.report.sequence += 1
        self.report.updated = time.time()
        self.call("write_report", self.report.to_text())

    @contextmanager
    def stream(self, *request: object, rate: int) -> Iterator[list[Iterator[Any]]]:
        """Yield the rows of each brick. They have their own connections, so that `call` can be used meanwhile."""
        with ExitStack() as stack:
            streams = []
            for position in range(len(self._channels)):
                channel = stack.enter_context(closing(self._connector(self.brick_set, position)))
                channel.send(["set_rate", rate])
                channel.receive()
                channel.send(request)
                streams.append(chain.from_iterable(iter(channel.receive, None)))
            yield list(streams)


@contextmanager
def lock_replicas(brick_set: BrickSet, connector: Connector = connect) -> Iterator[Replicas]:
    """Lock the bricks in order, so that exactly one of several nodes succeeds. The others get SetBusy."""
    with ExitStack() as stack:
        channels = []
        for position in range(len(brick_set.bricks)):
            channel = stack.enter_context(closing(connector(brick_set, position)))
            channel.send(["lock"])
            channel.receive()
            channels.append(channel)
        replicas = Replicas(brick_set, channels, connector)
        yield replicas
        replicas.call("unlock")
