"""The life campaign draws possible orders of events, and notices every kind of wrong file."""

from contextlib import suppress
from pathlib import Path

from tests.faults.clients import ClientFailure
from tests.faults.life.campaign import EventResult
from tests.faults.life.documents import Documents
from tests.faults.life.events import EVENTS, draw_events
from tests.faults.life.storage import GLUSTER


def test_events_come_once_and_after_their_prerequisites() -> None:
    for seed in range(50):
        drawn = draw_events(seed, len(EVENTS))
        assert sorted(drawn) == sorted(EVENTS)
        assert drawn.index("grow") < drawn.index("shrink")
        assert drawn.index("add") < drawn.index("remove")
        assert draw_events(seed, 30)[: len(drawn)] == drawn


def test_first_three_seeds_draw_every_event() -> None:
    assert {event for seed in (1, 2, 3) for event in draw_events(seed, GLUSTER.events_per_seed)} == set(EVENTS)


def test_only_unacknowledged_changes_are_excused(tmp_path: Path) -> None:
    documents = Documents(tmp_path, addresses=())
    for name, content in {"intact": b"1", "changed": b"2", "lost": b"3", "deleted": None}.items():
        with documents.changing("team", name, content):
            pass
    with suppress(ClientFailure), documents.changing("team", "interrupted", b"4"):
        raise ClientFailure
    served = tmp_path / "served"
    served.mkdir()
    for name in ("intact", "changed", "deleted", "interrupted"):
        (served / name).write_bytes(b"1")
    assert documents.wrong_files("team", served) == ["changed", "deleted", "lost"]


def test_failed_judge_is_recorded() -> None:
    result = EventResult(seed=1, event="grow", is_patient=False)
    with result.recording("nfs"):
        raise ClientFailure("refused")
    assert result.failures == {"nfs": "refused"}
    assert "FAILED (nfs)" in str(result)
