"""Bitrot: parsing the scrub status, verifying copies, and plans that never remove the only good copy."""

from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, CommandFailed, InvalidInput, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.subsystems.gluster.bitrot import cli, plans, read
from nasclustergui.subsystems.gluster.bitrot.copies import (
    heal_blocking_reason,
    parse_copy,
    parse_signature,
    read_copies,
)
from nasclustergui.subsystems.gluster.bitrot.heal import plan_heal_corrupted
from nasclustergui.subsystems.gluster.bitrot.model import CopyIntegrity, CorruptedFile, FileCopy
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.model import Volume, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool
from tests.recorded.fake_gluster import FakeNodes, make_response, recorded
from tests.recorded.plan_text import to_json
from tests.recorded.pools import state, volume
from tests.support.gluster_checks import precondition_difference
from tests.support.thin_pools import suspect_volume

GFID = "95e0345b-da87-4a2e-ad97-50ddc2a2ef22"
ENABLED_VOLUME = replace(volume(), options={"features.bitrot": "on"})
STATUS = f"""
Volume name : data

State of scrub: Active (Idle)

Scrub impact: aggressive

Scrub frequency: daily

Bitrot error log location: /var/log/glusterfs/bitd.log


=========================================================

Node: localhost

Number of Scrubbed files: 3

Number of Skipped files: 1

Last completed scrub time: 2026-11-23 12:50:04 +0000

Duration of last scrub (D:M:H:M:S): 0:0:1:2

Error count: 1

Corrupted object's [GFID]:

{GFID} ==> BRICK: /bricks/d1/b
 path: /dir/e2:/dir/e


=========================================================

Node: node3

Number of Scrubbed files: 0

Number of Skipped files: 0

Last completed scrub time: Scrubber pending to complete.

Duration of last scrub (D:M:H:M:S): 0:0:0:0

Error count: 0

=========================================================
"""
STATUS_COMMAND = "gluster --mode=script volume bitrot data scrub status"


def test_scrub_status_is_parsed() -> None:
    scrub = read.parse_scrub(make_response(STATUS_COMMAND, STATUS))
    assert (scrub.running, scrub.paused, scrub.throttle, scrub.frequency) == (False, False, "aggressive", "daily")
    first, second = scrub.nodes
    assert (first.scrubbed_count, first.skipped_count, first.error_count, first.last_run_seconds) == (3, 1, 1, 62.0)
    assert first.last_run_at == 1_795_438_204.0
    assert second.last_run_at is None
    # Gluster joins the hard links of a file with a colon, so its path is ignored.
    assert scrub.corrupted_files == (CorruptedFile(GFID, "/bricks/d1/b"),)
    assert read.parse_scrub(make_response(STATUS_COMMAND, STATUS.replace("Active (Idle)", "pause (Idle)"))).paused
    assert read.parse_scrub(make_response(STATUS_COMMAND, STATUS.replace("(Idle)", "(In Progress)"))).running


@pytest.mark.parametrize("cut", ["Error count: 1", "State of scrub: Active (Idle)", "Number of Skipped files: 1"])
def test_scrub_status_with_a_missing_line_is_rejected(cut: str) -> None:
    with pytest.raises(UnexpectedOutput):
        read.parse_scrub(make_response(STATUS_COMMAND, STATUS.replace(cut, "")))


def test_disabled_bitrot_raises_command_failed() -> None:
    with pytest.raises(CommandFailed, match="disabled for this volume"):
        read.parse_scrub(
            make_response(STATUS_COMMAND, "", 1, "Bitrot command failed : Bitrot is not enabled on volume data")
        )


CHECKSUM = "ab" * 32
OTHER_CHECKSUM = "cd" * 32
SIGNATURE = "01" + "0200000000000000" + CHECKSUM


def test_copy_integrity_is_parsed() -> None:
    def copy(text: str) -> FileCopy:
        return parse_copy("node1:/b", Result(0, text))

    assert parse_signature(SIGNATURE) == CHECKSUM
    assert parse_signature("-") == ""
    assert copy(f"plain 10 {CHECKSUM} {SIGNATURE}\n").integrity is CopyIntegrity.VERIFIED
    # not scrubbed yet, but the checksum does not match
    assert copy(f"plain 10 {OTHER_CHECKSUM} {SIGNATURE}\n").integrity is CopyIntegrity.CORRUPT
    assert copy(f"marked 10 {CHECKSUM} {SIGNATURE}\n").integrity is CopyIntegrity.CORRUPT
    assert copy(f"plain 10 {CHECKSUM} -\n").integrity is CopyIntegrity.UNSIGNED
    assert copy("missing\n").integrity is CopyIntegrity.MISSING
    for text in ("", "plain 10", f"plain x {CHECKSUM} -"):
        with pytest.raises(UnexpectedOutput):
            copy(text)


def copies(*integrities: tuple[CopyIntegrity, str]) -> tuple[FileCopy, ...]:
    """Return the copies of a file. The first one, on node1, is corrupted."""
    names = [brick.name for brick in ENABLED_VOLUME.bricks]
    bad = FileCopy(
        brick=names[0],
        integrity=CopyIntegrity.CORRUPT,
        size=10,
        checksum=OTHER_CHECKSUM,
        signed_checksum=CHECKSUM,
        error=True,
    )
    return (bad, *(FileCopy(n, w, 10, c) for n, (w, c) in zip(names[1:], integrities, strict=False)))


@pytest.mark.parametrize(
    ("others", "why"),
    [
        (((CopyIntegrity.VERIFIED, CHECKSUM), (CopyIntegrity.VERIFIED, CHECKSUM)), ""),
        (((CopyIntegrity.VERIFIED, CHECKSUM), (CopyIntegrity.MISSING, "")), ""),
        # matches the signature on the corrupted brick
        (((CopyIntegrity.UNSIGNED, CHECKSUM), (CopyIntegrity.MISSING, "")), ""),
        # two unsigned copies that match
        (((CopyIntegrity.UNSIGNED, "11" * 32), (CopyIntegrity.UNSIGNED, "11" * 32)), ""),
        (((CopyIntegrity.UNSIGNED, "11" * 32), (CopyIntegrity.MISSING, "")), "cannot be verified"),
        (((CopyIntegrity.VERIFIED, CHECKSUM), (CopyIntegrity.UNSIGNED, "11" * 32)), "differ from each other"),
        (((CopyIntegrity.CORRUPT, OTHER_CHECKSUM), (CopyIntegrity.MISSING, "")), "No other copy is good"),
        (((CopyIntegrity.VERIFIED, CHECKSUM), (CopyIntegrity.UNKNOWN, "")), "cannot be checked"),
    ],
)
def test_only_good_copy_is_never_removed(others: tuple[tuple[CopyIntegrity, str], ...], why: str) -> None:
    reason = heal_blocking_reason(ENABLED_VOLUME, ENABLED_VOLUME.bricks[0].name, copies(*others))
    assert reason == "" if not why else why in reason


def test_suspect_copies_do_not_vouch_for_each_other() -> None:
    suspect = suspect_volume(1, 2, of=ENABLED_VOLUME)
    equally_damaged = copies(*[(CopyIntegrity.UNSIGNED, "11" * 32)] * 2)
    assert "are suspect" in heal_blocking_reason(suspect, suspect.bricks[0].name, equally_damaged)
    assert not heal_blocking_reason(suspect, suspect.bricks[0].name, copies(*[(CopyIntegrity.UNSIGNED, CHECKSUM)] * 2))


def test_distributed_and_dispersed_volumes() -> None:
    spread = volume(VolumeType.DISTRIBUTE)
    bad = FileCopy(spread.bricks[0].name, CopyIntegrity.CORRUPT, 1, OTHER_CHECKSUM)
    assert "only copy" in heal_blocking_reason(spread, bad.brick, [bad])
    parts = volume(VolumeType.DISPERSE, (1, 2, 3, 4, 5, 6), redundancy=2)
    names = [brick.name for brick in parts.bricks]
    good = [FileCopy(name, CopyIntegrity.VERIFIED, 1, str(i)) for i, name in enumerate(names[1:])]
    bad = FileCopy(names[0], CopyIntegrity.CORRUPT, 1, OTHER_CHECKSUM)
    assert heal_blocking_reason(parts, bad.brick, [bad, *good]) == ""
    assert "Only 3 other fragments" in heal_blocking_reason(parts, bad.brick, [bad, *good[:3]])
    assert "not marked" in heal_blocking_reason(ENABLED_VOLUME, ENABLED_VOLUME.bricks[0].name, ())


def test_heal_plan() -> None:
    file = CorruptedFile(GFID, ENABLED_VOLUME.bricks[0].name, "/dir/a b")
    good = {file.key: copies((CopyIntegrity.VERIFIED, CHECKSUM), (CopyIntegrity.VERIFIED, CHECKSUM))}
    plan = plan_heal_corrupted(ENABLED_VOLUME, [file], good, state(ENABLED_VOLUME), "lab")
    assert from_json(to_json(plan)) == plan
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    remove, look, heal = plan.steps
    assert remove.node == "node1"
    assert remove.command.argv[4:] == (ENABLED_VOLUME.bricks[0].path, GFID, "/dir/a b")
    assert "bitrot_good_copies" in remove.precondition
    assert look.node == "node2"  # a good copy has all the hard links
    assert heal.background_task == "bitrot_healed"
    for found, known, text in (
        ([], good, "No file"),
        ([replace(file, path="")], good, "path"),
        ([file], {}, "not marked"),
        ([replace(file, brick="node9:/b")], good, "not on a node"),
    ):
        with pytest.raises(InvalidInput, match=text):
            plan_heal_corrupted(ENABLED_VOLUME, found, known, state(ENABLED_VOLUME), "lab")
    down = replace(
        ENABLED_VOLUME,
        bricks=(ENABLED_VOLUME.bricks[0], replace(ENABLED_VOLUME.bricks[1], online=False), ENABLED_VOLUME.bricks[2]),
    )
    with pytest.raises(InvalidInput, match="are offline"):
        plan_heal_corrupted(down, [file], good, state(down), "lab")


def test_enable_disable_and_settings() -> None:
    off: Volume = volume()
    pool = state(off)
    assert str(plans.plan_enable(off, pool, "lab").steps[0].command).endswith("volume bitrot data enable")
    assert "--xml" not in plans.plan_enable(off, pool, "lab").steps[0].command.argv
    for call in (plans.plan_disable, lambda v, s, c: plans.plan_scrub(v, "pause", s, c)):
        with pytest.raises(InvalidInput, match="is disabled"):
            call(off, pool, "lab")
    with pytest.raises(InvalidInput, match="already enabled"):
        plans.plan_enable(ENABLED_VOLUME, state(ENABLED_VOLUME), "lab")
    assert plans.plan_disable(ENABLED_VOLUME, state(ENABLED_VOLUME), "lab").risk is Risk.CAUTION
    current = {"scrub-frequency": "daily", "scrub-throttle": "lazy", "signing-time": "120"}
    wanted = {"scrub-frequency": "weekly", "scrub-throttle": "lazy", "signing-time": "10"}
    plan = plans.plan_settings(ENABLED_VOLUME, wanted, current, state(ENABLED_VOLUME), "lab")
    tails = [step.command.argv[-2:] for step in plan.steps]
    assert tails == [("scrub-frequency", "weekly"), ("signing-time", "10")]
    for bad in (
        {"scrub-frequency": "minute"},
        {"signing-time": "0"},
        {"bogus": "1"},
        {"scrub-throttle": "fast"},
        current,
    ):
        with pytest.raises(InvalidInput):
            plans.plan_settings(ENABLED_VOLUME, bad, current, state(ENABLED_VOLUME), "lab")


def test_scrub_requires_all_scrubbers_to_run() -> None:
    step = plans.plan_scrub(ENABLED_VOLUME, "ondemand", state(ENABLED_VOLUME), "lab").steps[0]
    assert "bitrot_scrubbers_run" in step.precondition
    assert (
        "bitrot_scrubbers_run"
        not in plans.plan_scrub(ENABLED_VOLUME, "pause", state(ENABLED_VOLUME), "lab").steps[0].precondition
    )
    check = partial(precondition_difference, "bitrot_scrubbers_run")
    job = Job("scrub", unlisted=True)

    def said_by(text: str) -> Pool:
        client = GlusterClient(FakeNodes(lambda _node, _words: Result(0, text)))
        return Pool(client, client._nodes, lambda _job: state(ENABLED_VOLUME), lambda _job: state(ENABLED_VOLUME))

    status_xml = recorded("volume-status-arb-with-bitd").stdout
    assert check(said_by(status_xml), step, job) == ""
    scrubber = status_xml.rindex("Scrubber Daemon")
    down = status_xml[:scrubber] + status_xml[scrubber:].replace("<status>1<", "<status>0<", 1)
    assert "is not running on node" in check(said_by(down), step, job)
    assert "No scrubber" in check(said_by(status_xml.replace("Scrubber Daemon", "Other Daemon")), step, job)


def test_copies_on_nodes_outside_the_profile_are_unknown() -> None:
    unknown_nodes = replace(ENABLED_VOLUME, bricks=tuple(replace(brick, node="") for brick in ENABLED_VOLUME.bricks))
    found = read_copies(None, unknown_nodes, unknown_nodes.bricks[0].name, GFID, None)  # type: ignore[arg-type]
    assert {copy.integrity for copy in found} == {CopyIntegrity.UNKNOWN}


def test_ensuring_that_a_running_scrubber_is_resumed_names_the_scrubber() -> None:
    with pytest.raises(AlreadyInEffect, match="The scrubber on data is not paused"):
        cli._build_plan(Mock(), ENABLED_VOLUME, state(ENABLED_VOLUME), words=["scrub", "resume"], ensure=True)
