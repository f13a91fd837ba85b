"""Locked files that have lost a brick to an earlier restart."""

import pytest

from nasclustergui.core.impact import Harm
from nasclustergui.subsystems.gluster.liveness.locks import (
    FileLock,
    files_losing_quorum,
    last_lock_holders,
    lock_effects,
)
from tests.recorded.pools import volume


@pytest.mark.parametrize(
    ("counts", "is_suspect"),
    [((1, 1, 1), False), ((0, 1, 1), True), ((1, 0, 1), False), ((1, 2, 2), True), ((None, 1, 1), False)],
)
def test_file_needs_a_quorum_of_bricks_that_have_it_open(counts: tuple[int | None, ...], is_suspect: bool) -> None:
    data = volume()
    pairs = zip(data.bricks, counts, strict=True)
    handles = {brick.name: {"id": count} if count else {} for brick, count in pairs if count is not None}
    assert any(files_losing_quorum(data, data.bricks, handles, frozenset({"node2"}))) is is_suspect


@pytest.mark.parametrize(
    ("host", "process", "harms"),
    [
        ("node3", "postgres", [Harm.OUTAGE]),
        ("node3", "smbd", [Harm.DEGRADED]),
        ("node3", "ctdb_mutex_fcnt", []),
        ("elsewhere", "smbd", [Harm.OUTAGE]),
    ],
)
def test_harm_depends_on_the_holder(host: str, process: str, harms: list[Harm]) -> None:
    effects = lock_effects([FileLock("data", "id", "/db", host, "7")], {"node3": {"7": process}})
    assert [effect.harm for effect in effects] == harms


@pytest.mark.parametrize(("uptimes", "ages"), [((60, 900, 30), [60]), ((60, 900, 900), []), ((899, 900, 899), [])])
def test_oldest_brick_alone_has_the_older_locks(uptimes: tuple[int, ...], ages: list[int]) -> None:
    bricks = volume().bricks
    by_name = {brick.name: uptime for brick, uptime in zip(bricks, uptimes, strict=True)}
    assert list(last_lock_holders(bricks, by_name, frozenset({"node2"})).values()) == ages
