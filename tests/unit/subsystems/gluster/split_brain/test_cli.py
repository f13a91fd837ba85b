"""`gluster volume split-brain` finds the specified entries and never reports an unknown state as clean."""

from argparse import Namespace
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.split_brain import cli as split_brain_cli
from nasclustergui.subsystems.gluster.split_brain.compare import summary_text
from nasclustergui.subsystems.gluster.split_brain.model import SplitBrainEntry, SplitBrainKind, SplitBrainList
from tests.recorded.pools import state, volume
from tests.support.parsers import application_parser

GFID = "gfid:585f837e-d4e7-4642-b6ec-f92b02e9bc5b"
FOUND = SplitBrainList(
    "data",
    (
        SplitBrainEntry(GFID, "/a", 1, SplitBrainKind.DATA, ()),
        SplitBrainEntry("/d/n", "/d/n", 1, SplitBrainKind.GFID, ()),
    ),
    1,
)


class FakeSession:
    """Returns a fixed state. It can't answer queries that need a running volume."""

    def __init__(self, now: GlusterState) -> None:
        self.nodes = self.gluster = self.pool = self
        self.now = now

    def connect_all(self) -> None:
        """Do nothing."""

    def read_full_state(self, _job: Job) -> GlusterState:
        return self.now

    def require_manager(self, _service: object) -> object:
        """Return the only manager."""
        return self.gluster


def parse_arguments(*said: str) -> Namespace:
    return application_parser("gluster").parse_args(["gluster", "volume", "split-brain", "data", *said])


@pytest.mark.parametrize("said", [["list"], ["list", "--json"], ["show", "/a"], ["resolve", "--all"]])
def test_stopped_volume_is_not_reported_free_of_split_brain(
    said: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    stopped = replace(volume(VolumeType.REPLICATE, (1, 2), name="data"), status=VolumeStatus.STOPPED)
    session: Any = FakeSession(state(stopped))
    with pytest.raises(InvalidInput, match="not started"):
        split_brain_cli.run(session, parse_arguments(*said))
    assert capsys.readouterr().out == ""


def test_list_takes_no_paths() -> None:
    session: Any = FakeSession(state())
    with pytest.raises(InvalidInput, match="takes no paths"):
        split_brain_cli.run(session, parse_arguments("list", "/a"))


def test_entry_given_under_several_names_is_selected_once() -> None:
    named = split_brain_cli.find_entries(FOUND, ["/a", "a", GFID, "/d/n", "/a"])
    assert [entry.path for entry in named] == ["/a", "/d/n"]


def test_summary_includes_names_that_glusterfs_does_not_count() -> None:
    assert summary_text(FOUND) == "1 entry in split-brain, plus 1 directory entry with a GFID or type mismatch"
    assert summary_text(replace(FOUND, entries=FOUND.entries[:1])) == "1 entry in split-brain"
    assert summary_text(replace(FOUND, total=5000)) == "5,000 entries in split-brain"


LARGE_DIRECTORY = SplitBrainEntry(GFID, "/d", 1, SplitBrainKind.ENTRY, (), names_truncated=True)


@pytest.mark.parametrize(
    "incomplete",
    [
        replace(FOUND, total=1001),
        replace(FOUND, total=2),  # the name conflict must not count as the second entry
        replace(FOUND, entries=(LARGE_DIRECTORY,)),
        replace(FOUND, unreadable_bricks={"node1:/bricks/d1/data": "offline"}),
    ],
)
def test_entry_missing_from_incomplete_list_is_not_reported_as_clean(incomplete: SplitBrainList) -> None:
    with pytest.raises(InvalidInput, match="unknown whether /d/other is in split-brain"):
        split_brain_cli.find_entry(incomplete, "/d/other")


@pytest.mark.parametrize("complete", [FOUND, replace(FOUND, entries=(LARGE_DIRECTORY,))])
def test_entry_missing_from_complete_list_is_not_in_split_brain(complete: SplitBrainList) -> None:
    with pytest.raises(InvalidInput, match="/other is not in split-brain"):
        split_brain_cli.find_entry(complete, "/other")
