"""Split-brain: decoding the copies, selecting the winner, the plan, and its checks."""

import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import cast
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.core.text import printable
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.heal import require_split_brain_resolved
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.split_brain import backup, commands, contents, decode, driver, gfid_paths, read
from nasclustergui.subsystems.gluster.split_brain.compare import blames_text, comparison_rows, differing_labels
from nasclustergui.subsystems.gluster.split_brain.model import (
    AfrChangelog,
    BrickCopy,
    FileType,
    SplitBrainEntry,
    SplitBrainKind,
)
from nasclustergui.subsystems.gluster.split_brain.plans import MAX_ENTRIES_PER_PLAN, plan_resolve
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy, decide, decide_all
from tests.support.gluster_checks import precondition_difference

BRICKS = tuple(Brick(f"node{n}", "/bricks/d1/sb", f"uuid{n}", f"node{n}") for n in (1, 2))
ONE, TWO = (brick.name for brick in BRICKS)
VOLUME = Volume("sb", "id-sb", VolumeType.REPLICATE, VolumeStatus.STARTED, BRICKS, replica=2)
IDS = {"sb-client-0": ONE, "sb-client-1": TWO}
GFID = "2876e0c9-da96-4626-a263-d174b2be6737"
OTHER = "c111003e-939f-43cd-a68e-662f77e5d8a2"
PEERS = tuple(Peer(f"uuid{n}", (f"node{n}",), f"node{n}", True, PeerState.CONNECTED) for n in (1, 2))
STATE = GlusterState((VOLUME,), PEERS, queried_node="node1")
# Recorded with GlusterFS 10.3: node1's copy of /d/data1, which is in split-brain.
FACTS = "81a4 15 0 0 2 1795435863.675691706 1795436068.970231739 1795435835.302207292\nroot\ndomain users"
ATTRIBUTES = (
    "trusted.afr.dirty=0x000000000000000000000000\n"
    "trusted.afr.sb-client-1=0x000000020000000100000000\n"
    "trusted.gfid=0x2876e0c9da964626a263d174b2be6737\n"
    "trusted.glusterfs.mdata=0x010000000000000000000000006b042d57000000002838f116"
    "000000006b042d57000000002838f116000000006b042d3b0000000010ea2f1c"
)


def copy(n: int, **more: object) -> BrickCopy:
    """Return a file's copy on node `n` that blames the other copy for missed data changes."""
    other = TWO if n == 1 else ONE
    values: dict[str, object] = {
        "gfid": GFID,
        "type": FileType.FILE,
        "path": "/d/data1",
        "size": 10 * n,
        "mode": 0o644,
        "owner": "root",
        "group": "root",
        "nlink": 1,
        "mtime_ns": 1000 * n,
        "blames": {other: AfrChangelog(data=2)},
    }
    return BrickCopy(BRICKS[n - 1].name, f"node{n}", **(values | more))  # type: ignore[arg-type]


def entry(kind: SplitBrainKind = SplitBrainKind.DATA, one: Mapping[str, object] | None = None,
          two: Mapping[str, object] | None = None,
          path: str = "/d/data1", item: str = f"gfid:{GFID}") -> SplitBrainEntry:  # fmt: skip
    return SplitBrainEntry(item, path, 1, kind, (copy(1, path=path, **(one or {})), copy(2, path=path, **(two or {}))))


def conflict(name: str = "name", **more: object) -> SplitBrainEntry:
    return entry(SplitBrainKind.GFID, more, {"gfid": OTHER, **more}, f"/d/{name}", f"/d/{name}")


def directory(**more: object) -> SplitBrainEntry:
    facts = {"type": FileType.DIRECTORY, "blames": {}}
    return replace(entry(SplitBrainKind.ENTRY, facts, facts, "/d"), **more)  # type: ignore[arg-type]


# ---- Decoding


def test_copy_is_decoded_from_stat_and_attributes() -> None:
    found = decode.decode_copy(BRICKS[0], ("gfid:" + GFID, "/d/data1", FACTS, "", ATTRIBUTES), IDS)
    assert (found.gfid, found.type, found.size, found.mode, found.nlink) == (GFID, FileType.FILE, 15, 0o644, 1)
    assert (found.owner, found.group) == ("root", "domain users")
    assert found.blames == {TWO: AfrChangelog(2, 1, 0)}
    assert not found.dirty
    assert found.mtime_ns == 0x6B042D57 * 10**9 + 0x2838F116  # the time that clients see, not the brick's
    assert blames_text(found) == "node2: data 2, metadata 1"


def test_missing_copy_is_not_an_error() -> None:
    found = decode.decode_copy(BRICKS[1], ("/d/x", "/d/x", "", "", ""), IDS)
    assert not found.exists
    assert not found.read_error


@pytest.mark.parametrize(
    "row",
    [
        ("i", "/p", FACTS, "", ""),
        ("i", "/p", "garbage", "", ATTRIBUTES),
        ("i", "/p", FACTS, "", ATTRIBUTES.replace("0200000001", "02")),
        ("i", "/p", FACTS.replace("1795435863.675691706", "now"), "", ATTRIBUTES),
    ],
)
def test_malformed_row_raises(row: Sequence[str]) -> None:
    with pytest.raises(ValueError, match=r"."):
        decode.decode_copy(BRICKS[0], row, IDS)


@pytest.mark.parametrize(
    ("one", "two", "kind"),
    [
        (AfrChangelog(2, 0, 0), AfrChangelog(1, 0, 0), SplitBrainKind.DATA),
        (AfrChangelog(0, 1, 0), AfrChangelog(0, 3, 0), SplitBrainKind.METADATA),
        (AfrChangelog(1, 1, 0), AfrChangelog(1, 1, 0), SplitBrainKind.DATA_AND_METADATA),
        (AfrChangelog(0, 0, 8), AfrChangelog(0, 0, 8), SplitBrainKind.ENTRY),
        (AfrChangelog(0, 1, 8), AfrChangelog(0, 1, 8), SplitBrainKind.ENTRY_AND_METADATA),
        # they blame each other for different things
        (AfrChangelog(2, 0, 0), AfrChangelog(0, 1, 0), SplitBrainKind.UNCLEAR),
        # only one blames the other, so self-heal can resolve it
        (AfrChangelog(2, 0, 0), AfrChangelog(), SplitBrainKind.UNCLEAR),
    ],
)
def test_kind_is_the_aspect_in_which_copies_blame_each_other(
    one: AfrChangelog, two: AfrChangelog, kind: SplitBrainKind
) -> None:
    assert decode.classify_split_brain([copy(1, blames={TWO: one}), copy(2, blames={ONE: two})]) is kind


def test_one_good_copy_of_three_is_not_split_brain() -> None:
    third = replace(copy(1), brick="node3:/b", node="node3", blames={ONE: AfrChangelog(1), TWO: AfrChangelog(1)})
    assert decode.classify_split_brain([copy(1), copy(2), third]) is SplitBrainKind.UNCLEAR
    blamed = replace(copy(1), blames={TWO: AfrChangelog(1), "node3:/b": AfrChangelog(1)})
    assert decode.classify_split_brain([blamed, copy(2), third]) is SplitBrainKind.DATA


def test_name_conflicts_are_classified() -> None:
    assert decode.classify_name_conflict([copy(1), copy(2)]) is None
    assert decode.classify_name_conflict([copy(1), copy(2, gfid=OTHER)]) is SplitBrainKind.GFID
    assert decode.classify_name_conflict([copy(1), copy(2, gfid=OTHER, type=FileType.DIRECTORY)]) is SplitBrainKind.TYPE


def test_index_yields_only_mutually_blamed_gfids() -> None:
    said = (
        f"# file: 28/76/{GFID}\ntrusted.afr.sb-client-1=0x000000020000000000000000\n\n"
        f"# file: c1/11/{OTHER}\ntrusted.afr.sb-client-1=0x000000010000000000000000\n\n"
    )
    one = commands.parse_index(_answer(said))
    two = {GFID: {"sb-client-0": b"\0\0\0\1" + bytes(8)}, OTHER: {"sb-client-0": bytes(12)}}
    assert decode.mutually_blamed_gfids({ONE: one, TWO: two}, IDS) == [GFID]
    with pytest.raises(UnexpectedOutput):
        commands.parse_index(_answer("# file: something else\n"))


def test_brick_ids_are_parsed() -> None:
    said = "brick\nhostname=node1\npath=/bricks/d1/sb\nbrick-id=sb-client-2\nbrick\nhostname=node2\npath=/b\n"
    assert commands.parse_brick_ids(_answer(said)) == {"sb-client-2": ONE}


# ---- Incomplete output


def test_truncated_inspect_output_raises() -> None:
    whole = f"gfid:{GFID}\0/d\0\0\0\0"
    assert commands.parse_inspect(_answer(whole), [f"gfid:{GFID}"])
    for said in (whole[:-1], whole[:-9], "", whole + "x"):
        with pytest.raises(UnexpectedOutput):
            commands.parse_inspect(_answer(said), [f"gfid:{GFID}"])
    with pytest.raises(UnexpectedOutput):
        commands.parse_inspect(_answer(whole), ["gfid:another"])
    with pytest.raises(CommandFailed):
        commands.parse_inspect(_answer("", 123, "there is no brick at /b"), [f"gfid:{GFID}"])


def test_directory_names_are_parsed() -> None:
    found = commands.parse_directory_listings(
        _answer("gfid:a\0changes\0/x\0/y\nz\0\0gfid:b\0all\0\0"), ["gfid:a", "gfid:b"]
    )
    assert found == {"gfid:a": (True, frozenset({"x", "y\nz"})), "gfid:b": (False, frozenset())}
    for said in ("gfid:a\0changes\0/x\0", "gfid:b\0all\0\0", "gfid:a\0what\0\0"):
        with pytest.raises(UnexpectedOutput):
            commands.parse_directory_listings(_answer(said), ["gfid:a"])


def test_checksum_and_backup_space_are_parsed() -> None:
    assert contents.parse_checksum(_answer("a" * 64 + "  -\n")) == "a" * 64
    with pytest.raises(UnexpectedOutput):
        contents.parse_checksum(_answer("a" * 63 + "  -\n"))
    room = backup.parse_backup_space(_answer("/dev/sda1 1000 400 600 40% /\n"))
    assert room == backup.BackupSpace(1024000, 614400, "/")
    assert backup.has_enough_space(room, [copy(1, size=500_000)])
    assert not backup.has_enough_space(room, [copy(1, size=600_000)])  # the reserve must remain free
    assert not backup.has_enough_space(None, [])


def test_resolved_paths_must_match_request_order() -> None:
    assert gfid_paths.parse_resolve(_answer(f"{GFID}\0/a\nb\0{OTHER}\0\0"), [GFID, OTHER]) == {
        GFID: "/a\nb",
        OTHER: None,
    }
    with pytest.raises(UnexpectedOutput):
        gfid_paths.parse_resolve(_answer(f"{OTHER}\0\0{GFID}\0/a\0"), [GFID, OTHER])


@pytest.mark.skipif(sys.platform != "linux" or not shutil.which("find"), reason="the script is for Linux nodes")
def test_gfid_is_resolved_by_search_without_attributes(tmp_path: Path) -> None:
    """Run the real script on a handmade brick without GlusterFS attributes, which works on any file system."""
    brick = tmp_path / "brick"
    folder = brick / "with blank" / "deep"
    folder.mkdir(parents=True)
    names = ("new\nline\n", "quo'te\"", os_name(b"lat\xe9n"))
    gfids = [f"0000000{n}-1111-2222-3333-444444444444" for n in range(5)]
    for name, gfid in zip(names, gfids, strict=False):
        (folder / name).write_text(name.encode("utf-8", "surrogateescape").decode("latin-1"))
        _handle(brick, gfid).hardlink_to(folder / name)
    _handle(brick, gfids[3]).symlink_to("../../00/00/00000000-0000-0000-0000-000000000001/with blank")
    _handle(brick, gfids[4]).symlink_to(f"../../00/00/{gfids[3]}/deep")
    root = "00000000-0000-0000-0000-000000000001"
    wanted = [*gfids, root, "99999999-1111-2222-3333-444444444444"]
    command = shell(gfid_paths.RESOLVE_SCRIPT, str(brick), *wanted)
    done = subprocess.run(command.argv, capture_output=True, check=False)
    said = GlusterResponse(command, Result(done.returncode, done.stdout.decode("utf-8", "surrogateescape")))
    found = gfid_paths.parse_resolve(said, wanted)
    assert list(found.values()) == [
        *(f"/with blank/deep/{name}" for name in names), "/with blank", "/with blank/deep", "/", None
    ]  # fmt: skip


def os_name(name: bytes) -> str:
    return name.decode("utf-8", "surrogateescape")


def _handle(brick: Path, gfid: str) -> Path:
    folder = brick / ".glusterfs" / gfid[:2] / gfid[2:4]
    folder.mkdir(parents=True, exist_ok=True)
    return folder / gfid


# ---- Policies


def test_larger_file_wins() -> None:
    decision = decide(entry(), ResolutionPolicy.BIGGER_FILE)
    assert decision.winner is not None
    assert decision.winner.brick == TWO
    assert [loser.brick for loser in decision.losers] == [ONE]
    assert decision.loses_content


def test_most_recently_modified_copy_wins() -> None:
    decision = decide(entry(one={"mtime_ns": 5000}), ResolutionPolicy.LATEST_MTIME)
    assert decision.winner is not None
    assert decision.winner.brick == ONE


@pytest.mark.parametrize(
    ("found", "policy", "why"),
    [
        (entry(one={"size": 20}), ResolutionPolicy.BIGGER_FILE, "the same size"),
        (entry(one={"mtime_ns": 2000}), ResolutionPolicy.LATEST_MTIME, "same modification time"),
        (entry(SplitBrainKind.METADATA), ResolutionPolicy.BIGGER_FILE, "source brick"),
        (entry(SplitBrainKind.METADATA), ResolutionPolicy.LATEST_MTIME, "source brick"),
        (entry(SplitBrainKind.TYPE), ResolutionPolicy.LATEST_MTIME, "different file types"),
        (entry(SplitBrainKind.UNCLEAR), ResolutionPolicy.LATEST_MTIME, "Refresh the list"),
        (entry(two={"type": None}), ResolutionPolicy.LATEST_MTIME, "no copy"),
        (entry(two={"type": None, "read_error": "unreachable"}), ResolutionPolicy.LATEST_MTIME, "unreachable"),
        (conflict(type=FileType.DIRECTORY), ResolutionPolicy.BIGGER_FILE, "Only files"),
        (entry(), ResolutionPolicy.SOURCE_BRICK, "Select the source brick"),
        (entry(two={"brick_offline": True}), ResolutionPolicy.BIGGER_FILE, "is offline"),
    ],
)
def test_undecidable_entry_has_reason(found: SplitBrainEntry, policy: ResolutionPolicy, why: str) -> None:
    decision = decide(found, policy)
    assert decision.winner is None
    assert why in decision.unresolved_reason


def test_source_brick_must_have_content() -> None:
    arbiter = entry(two={"arbiter": True})
    assert "arbiter" in decide(arbiter, ResolutionPolicy.SOURCE_BRICK, TWO).unresolved_reason
    assert (
        decide(entry(SplitBrainKind.METADATA, two={"arbiter": True}), ResolutionPolicy.SOURCE_BRICK, TWO).winner
        is not None
    )
    assert "not in this entry's set" in decide(entry(), ResolutionPolicy.SOURCE_BRICK, "node9:/b").unresolved_reason
    biggest = decide(entry(two={"arbiter": True, "size": 99}), ResolutionPolicy.BIGGER_FILE)
    assert biggest.winner is not None
    assert biggest.winner.brick == ONE


def test_directory_merges_once_its_name_conflicts_are_decided() -> None:
    parent = directory(name_conflict_count=2)
    alone = decide_all([parent], ResolutionPolicy.LATEST_MTIME)
    assert "2 entries" in alone[0].unresolved_reason
    together = decide_all([conflict("a"), conflict("b"), parent], ResolutionPolicy.LATEST_MTIME)
    assert together[2].merges_entries
    assert not together[2].loses_content


# ---- The plan


def test_plan_backs_up_resolves_and_verifies() -> None:
    plan = plan_resolve(
        VOLUME,
        [decide(entry(), ResolutionPolicy.BIGGER_FILE), decide(conflict(), ResolutionPolicy.LATEST_MTIME)],
        STATE,
        "lab",
    )
    kept, first, second, heal = plan.steps
    assert kept.node == "node1"
    assert kept.command.argv[-4:] == (GFID, "/d/data1", GFID, "/d/name")
    assert str(first.command).endswith(f"split-brain source-brick {TWO} gfid:{GFID}")
    assert str(second.command).endswith(f"split-brain source-brick {TWO} /d/name")
    assert heal.background_task == "split_brain_equal"
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan.confirmation_name == "sb"
    assert all(step.precondition == "split_brain_unchanged" for step in (kept, first, second))
    assert "2 losing copies" in plan.consequences[0].title


def test_plan_without_backup_warns_of_permanent_loss() -> None:
    plan = plan_resolve(VOLUME, [decide(entry(), ResolutionPolicy.BIGGER_FILE)], STATE, "lab", back_up_losers=False)
    assert len(plan.steps) == 2
    assert "permanently lost" in plan.consequences[0].text
    assert "cannot be undone" in plan.undo_text


def test_metadata_resolution_lists_overwritten_permissions() -> None:
    found = entry(SplitBrainKind.METADATA, {"mode": 0o600}, {"mode": 0o640})
    plan = plan_resolve(VOLUME, [decide(found, ResolutionPolicy.SOURCE_BRICK, TWO)], STATE, "lab")
    assert plan.risk is Risk.CAUTION
    assert "0600 root:root on node1 becomes 0640 root:root" in plan.consequences[0].text


def test_without_self_heal_each_step_resolves_and_verifies_itself() -> None:
    off = replace(VOLUME, options={"cluster.self-heal-daemon": "off"})
    decisions = decide_all([conflict(), directory(name_conflict_count=1)], ResolutionPolicy.LATEST_MTIME)
    with_daemon = plan_resolve(VOLUME, decisions, STATE, "lab")
    without = plan_resolve(off, decisions, STATE, "lab")
    assert [step.background_task for step in with_daemon.steps] == ["", "", "split_brain_equal"]
    assert [step.background_task for step in without.steps] == ["", "split_brain_resolved", "split_brain_resolved"]
    assert any("self-heal daemon" in meaning.title for meaning in without.consequences)


def test_invalid_selections_are_refused() -> None:
    with pytest.raises(InvalidInput) as none:
        plan_resolve(VOLUME, [decide(entry(SplitBrainKind.TYPE), ResolutionPolicy.LATEST_MTIME)], STATE, "lab")
    assert "different file types" in none.value.hint
    many = [decide(entry(), ResolutionPolicy.BIGGER_FILE)] * (MAX_ENTRIES_PER_PLAN + 1)
    with pytest.raises(InvalidInput, match="too many"):
        plan_resolve(VOLUME, many, STATE, "lab")
    with pytest.raises(InvalidInput, match="not started"):
        plan_resolve(
            replace(VOLUME, status=VolumeStatus.STOPPED), [decide(entry(), ResolutionPolicy.BIGGER_FILE)], STATE, "lab"
        )


# ---- Checks before and after a step


class FakePool:
    """A fake pool whose bricks have these copies, given as rows of the inspect command's output."""

    read_volume = Pool.read_volume
    query_node = Pool.query_node

    def __init__(self, rows: Mapping[str, Sequence[str]], up: Sequence[str] = ("node1", "node2")) -> None:
        self.rows = rows
        self.up = up
        self.found = VOLUME

    def read_volumes_and_peers(self, _job: Job) -> GlusterState:
        return replace(STATE, volumes=(self.found,))

    def query(self, command: Command, parse: object, _job: Job) -> object:
        if command.argv[0] == "sh":
            raise CommandFailed("node1", "sh", 1, "")
        nodes = "".join(
            f"<node><hostname>node{n}</hostname><path>/bricks/d1/sb</path><peerid>uuid{n}</peerid>"
            f"<status>{int(f'node{n}' in self.up)}</status><port>1</port><pid>1</pid></node>"
            for n in (1, 2)
        )
        text = (
            "<cliOutput><opRet>0</opRet><opErrno>0</opErrno><opErrstr/><volStatus><volumes><volume>"
            f"<volName>sb</volName><nodeCount>2</nodeCount>{nodes}<tasks/></volume></volumes></volStatus></cliOutput>"
        )
        return parse(GlusterResponse(command, Result(0, text)))  # type: ignore[operator]

    def run_on_node(self, node: str, _command: Command, _job: Job) -> Result:
        row = self.rows[node]
        return Result(0, "".join(f"{field}\0" for field in row))


def rows_of(found: SplitBrainEntry, **changes: tuple[str, str]) -> dict[str, Sequence[str]]:
    """Return the inspect output for these copies. `node1=(old, new)` replaces text in that node's row."""
    out: dict[str, Sequence[str]] = {}
    for place, n in zip(found.copies, (1, 2), strict=True):
        facts = f"81a4 {place.size} 0 0 2 0.{place.mtime_ns:09d} 0.000000000 0.000000000\nroot\nroot"
        attributes = f"trusted.gfid=0x{place.gfid.replace('-', '')}\ntrusted.afr.sb-client-{2 - n}=0x00000002{'0' * 16}"
        if change := changes.get(f"node{n}"):
            facts = facts.replace(*change)
            attributes = attributes.replace(*change)
        out[f"node{n}"] = (found.heal_id, found.path, facts, "", attributes)
    return out


def check(bricks: FakePool) -> str:
    plan = plan_resolve(VOLUME, [decide(entry(), ResolutionPolicy.BIGGER_FILE)], STATE, "lab")
    return precondition_difference("split_brain_unchanged", cast(Pool, bricks), plan.steps[0], Job("check"))


def test_step_requires_copies_unchanged_since_display() -> None:
    assert check(FakePool(rows_of(entry()))) == ""
    assert "changed since it was displayed" in check(FakePool(rows_of(entry(), node2=("81a4 20", "81a4 21"))))
    assert "changed since it was displayed" in check(FakePool(rows_of(entry(), node1=("0.000001000", "0.000001001"))))
    assert "changed since it was displayed" in check(FakePool(rows_of(entry(), node1=("81a4", "8180"))))
    assert "no longer in split-brain" in check(FakePool(rows_of(entry(), node1=("0x00000002", "0x00000000"))))
    gone = {node: (*row[:2], "", "", "") for node, row in rows_of(entry()).items()}
    assert "changed since it was displayed" in check(FakePool(gone))


def test_step_requires_online_bricks_and_same_volume() -> None:
    assert f"{TWO} is offline" in check(FakePool(rows_of(entry()), up=("node1",)))
    other = FakePool(rows_of(entry()))
    other.found = replace(VOLUME, uuid="another")
    assert "no longer the same volume" in check(other)
    other.found = replace(VOLUME, status=VolumeStatus.STOPPED)
    assert "no longer started" in check(other)


def test_copies_are_identical_only_without_differences_or_blame() -> None:
    same = (copy(1, size=5, blames={}), copy(2, size=5, blames={}))
    assert driver.are_identical(same)
    assert not driver.are_identical((same[0], replace(same[1], size=6)))
    assert not driver.are_identical((same[0], replace(same[1], mode=0o600)))
    assert not driver.are_identical((same[0], replace(same[1], blames={ONE: AfrChangelog(1)})))
    assert not driver.are_identical((same[0], replace(same[1], gfid=OTHER)))
    assert driver.are_identical((same[0], replace(same[1], arbiter=True, size=0)))


def test_step_fails_if_entry_is_still_in_split_brain(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(driver, "RESOLVE_TIMEOUT", -1.0)
    step = plan_resolve(
        VOLUME, [decide(entry(), ResolutionPolicy.BIGGER_FILE)], STATE, "lab", back_up_losers=False
    ).steps[0]
    with pytest.raises(NasError, match="still in split-brain"):
        driver.follow_split_brain_resolved(cast(Pool, FakePool(rows_of(entry()))), step, Job("follow"))
    done = FakePool(rows_of(entry(), node1=("0x00000002", "0x00000000")))
    driver.follow_split_brain_resolved(cast(Pool, done), step, Job("follow"))


def test_only_started_replicated_volumes_are_read() -> None:
    assert read.can_have_split_brain(VOLUME)
    assert not read.can_have_split_brain(replace(VOLUME, type=VolumeType.DISPERSE))
    assert not read.can_have_split_brain(replace(VOLUME, status=VolumeStatus.STOPPED))


# ---- Comparison


def test_a_missing_checksum_is_no_difference() -> None:
    rows = {row.key: row for row in comparison_rows(entry(), {ONE: "a" * 64, TWO: "Not responding"})}
    assert not rows["sha256"].differs


def test_differences_are_marked() -> None:
    found = {line.key: line for line in comparison_rows(entry(), {ONE: "a" * 64, TWO: "b" * 64})}
    assert found["size"].differs
    assert found["sha256"].differs
    assert not found["mode"].differs
    assert "Size" in differing_labels(entry())
    assert printable("a\nb\udce9") == "a\\nb\\xe9"


def test_first_difference_of_text_and_binary_contents() -> None:
    text = contents.diff_contents("same\none\n", "same\ntwo\n", True, (ONE, TWO))
    assert text.first_difference == 5
    assert text.lines[-2:] == ("-one", "+two")
    assert "+éabd" in contents.diff_contents("éabc", "éabd", True, (ONE, TWO)).lines
    assert contents.diff_contents("a\0b", "a\0c", True, (ONE, TWO)) == contents.ContentDiff(2, True)
    assert contents.diff_contents("abc", "abc", False, (ONE, TWO)).first_difference is None
    assert contents.diff_contents("abc", "abcd", True, (ONE, TWO)).first_difference == 3


def _answer(stdout: str, status: int = 0, stderr: str = "") -> GlusterResponse:
    return GlusterResponse(Command(("sh",)), Result(status, stdout, stderr), "node1")


@pytest.mark.parametrize(
    ("said", "status", "sentence"),
    [
        ("Healing /d failed:Transport endpoint is not connected.\nVolume heal failed.\n", 1, "has locked it"),
        ("Healing /d failed: No bigger file.\nVolume heal failed.\n", 1, "do not differ"),
        ("Healing /d failed: No difference in mtime.\nVolume heal failed.\n", 1, "do not differ"),
        ("Lookup failed on /d/x:Input/output error.\nNo bigger file for file /d/x\n", 0, "different file types"),
        ("Lookup failed on /d/x:No such file or directory.\nVolume heal failed.\n", 22, "/d/x no longer exists"),
        (
            "'source-brick' option used on a directory (/d). Performing conservative merge.\n"
            "Healing /d failed:Operation not permitted.\nVolume heal failed.\n",
            1,
            "cannot be merged",
        ),
    ],
)
def test_glusterfs_refusals_have_readable_messages(said: str, status: int, sentence: str) -> None:
    """The messages were recorded with GlusterFS 10.3."""
    with pytest.raises(CommandFailed, match=sentence):
        require_split_brain_resolved(_resolution(said, status))


def test_unrecognised_resolution_output_raises() -> None:
    with pytest.raises(UnexpectedOutput):
        require_split_brain_resolved(_resolution("Custom.\n", 0))
    require_split_brain_resolved(_resolution("GFID split-brain resolved for file /d/nl\nname\n", 0))


def _resolution(said: str, status: int) -> GlusterResponse:
    return GlusterResponse(commands.resolve_command("sb", ONE, "/d"), Result(status, said), "node1")


@pytest.mark.parametrize(
    "second",
    [(), (copy(2, arbiter=True),), (copy(2, type=FileType.DIRECTORY),), (replace(copy(2), node=""),)],
    ids=["missing", "arbiter", "directory", "unknown node"],
)
def test_content_diff_does_not_treat_an_unreadable_copy_as_empty(second: tuple[BrickCopy, ...]) -> None:
    pool = Mock(query_node=Mock(return_value="content\n"))
    with pytest.raises(NasError, match=f"{TWO} cannot be read"):
        contents.read_content_diff(pool, VOLUME, replace(entry(), copies=(copy(1), *second)), (ONE, TWO), Job("diff"))


def test_content_diff_reports_a_failed_read() -> None:
    pool = Mock(query_node=Mock(side_effect=["content\n", NasError("Input/output error")]))
    with pytest.raises(NasError, match="Input/output error"):
        contents.read_content_diff(pool, VOLUME, entry(), (ONE, TWO), Job("diff"))
