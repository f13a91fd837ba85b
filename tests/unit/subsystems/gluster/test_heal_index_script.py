"""The script that reads a heal index. getfattr is replaced, since only root can set trusted attributes."""

import os
import subprocess
from pathlib import Path

import pytest

from nasclustergui.subsystems.gluster.commands import heal_indices
from nasclustergui.subsystems.gluster.commands.heal import HealIndex
from nasclustergui.subsystems.gluster.missing_changes import find_missing_changes
from nasclustergui.subsystems.gluster.model import VolumeType
from tests.recorded.pools import volume
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")

GFIDS = ("75854fde-c1de-435d-8dd1-481a2f74e30d", "d53b7782-3b8a-4a46-bf53-0d6863d33824")
DIRTY = "trusted.ec.dirty=0x00000000000000010000000000000001"
VERSION_0 = "trusted.ec.version=0x00000000000000000000000000000000"
VERSION_1 = "trusted.ec.version=0x00000000000000010000000000000001"
GETFATTR = """#!/bin/sh
pattern=$3
shift 5
for file do
  echo "# file: $file"
  grep -E "$pattern" "indices/xattrop/${file##*/}" | sort
  echo
done
"""


def read_index(brick: Path, *entries: list[str]) -> HealIndex:
    """Run the script on a brick that lists entries with these attributes."""
    index = brick / ".glusterfs/indices/xattrop"
    index.mkdir(parents=True)
    for gfid, attributes in zip(GFIDS, entries, strict=False):
        (index / gfid).write_text("\n".join(attributes))
    (brick / "getfattr").write_text(GETFATTR)
    (brick / "getfattr").chmod(0o755)
    environment = {"PATH": f"{brick}{os.pathsep}{os.environ['PATH']}"}
    count, *marks = subprocess.check_output(heal_indices([str(brick)]).argv, env=environment, text=True).split()
    return HealIndex(int(count), frozenset(marks))


@pytest.mark.parametrize(
    ("entries", "partner_entries", "is_outdated"),
    [
        pytest.param([[DIRTY]], [[DIRTY, VERSION_0]], False, id="healed without a version"),
        pytest.param([[DIRTY]], [[DIRTY, VERSION_1]], True, id="not yet healed"),
        pytest.param([], [[DIRTY, VERSION_0]], True, id="missed a change at version zero"),
        pytest.param([], [[DIRTY]], True, id="missed a change without a version"),
        pytest.param([[DIRTY], [DIRTY, VERSION_1]], [[VERSION_0], [VERSION_1]], False, id="next entry is equal"),
        pytest.param([[DIRTY], [DIRTY, VERSION_0]], [[DIRTY], [DIRTY, VERSION_1]], True, id="next entry is older"),
    ],
)
def test_listed_fragment_without_a_version_has_version_zero(tmp_path, entries, partner_entries, is_outdated):
    dispersed = volume(VolumeType.DISPERSE)
    brick, partner = (brick.name for brick in dispersed.bricks[:2])
    indices = {brick: read_index(tmp_path / "a", *entries), partner: read_index(tmp_path / "b", *partner_entries)}
    missing = find_missing_changes(dispersed, indices, before=indices)
    assert bool(missing[brick]) is is_outdated
    assert not missing[partner]


def test_replica_names_only_the_bricks_that_it_blames(tmp_path):
    attributes = [
        "trusted.afr.data-client-0=0x000000000000000000000000",
        "trusted.afr.data-client-2=0x000000020000000000000001",
        "trusted.afr.dirty=0x000000010000000000000000",
    ]
    assert read_index(tmp_path, attributes) == HealIndex(1, frozenset({"client-2:data:names"}))
