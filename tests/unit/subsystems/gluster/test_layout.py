"""Validation of the names, paths and layout of a new volume, and automatic brick placement."""

import random
from collections import Counter
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.layout import (
    BrickSpec,
    VolumeSpec,
    check_bricks,
    check_shape,
    check_spec,
    layout_findings,
    preview_volume,
)
from nasclustergui.subsystems.gluster.model import PeerState, VolumeType
from nasclustergui.subsystems.gluster.names import (
    check_brick_path,
    check_host,
    check_volfile_name_length,
    check_volume_name,
)
from nasclustergui.subsystems.gluster.placement import arrange_disks, brick_on_disk, pool_host_name
from tests.recorded.pools import GIB, peer, spec_brick, state, volume, with_bricks


def spec(kind: VolumeType = VolumeType.REPLICATE, nodes: tuple[int, ...] = (1, 2, 3), **more: object) -> VolumeSpec:
    size = more.pop("set_size", 1 if kind is VolumeType.DISTRIBUTE else len(nodes))
    bricks = tuple(spec_brick(n, f"/bricks/d1/new{i}") for i, n in enumerate(nodes))
    return VolumeSpec("new", kind, bricks, size, **more)  # type: ignore[arg-type]


@pytest.mark.parametrize("name", ["data", "a_b-c", "_x", "9x", "info", "A" * 128])
def test_valid_volume_names_are_accepted(name: str) -> None:
    check_volume_name(name)


@pytest.mark.parametrize(
    "name", ["", "a b", "a.b", "-x", "all", "volume", "help", "é", "a;b", "a/b", "a\n", "$(x)", "A" * 129, "a\udce9"]
)
def test_invalid_volume_names_are_rejected(name: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        check_volume_name(name)
    assert caught.value.field == "name"
    assert "\n" not in str(caught.value)


@pytest.mark.parametrize("path", ["/bricks/d1/data", "/bricks/uté", "/a/b-c_d.e+f=g@h,i~", "/bricks/tr/"])
def test_valid_brick_paths_are_accepted(path: str) -> None:
    check_brick_path(path)


@pytest.mark.parametrize(
    ("path", "word"),
    [
        ("bricks/d1", "start with /"),
        ("", "start with /"),
        ("/", "must name a directory"),
        ("/bricks/../etc", "must name a directory"),
        ("/bricks//d1", "must name a directory"),
        ("/bricks/sp ace", "would truncate it"),
        ("/bricks/new\nline", "would truncate it"),
        ("/bricks/tab\tx", "would truncate it"),
        ("/bricks/q'uote", "may prevent the brick from starting"),
        ('/bricks/q"uote', "may prevent the brick from starting"),
        ("/bricks/a;b", "may prevent the brick from starting"),
        ("/bricks/$(reboot)", "may prevent the brick from starting"),
        ("/bricks/100%", "may prevent the brick from starting"),
        ("/bricks/back\\slash", "may prevent the brick from starting"),
        ("/bricks/co:lon", "colon"),
        ("/bricks/lat\udce9n", "not valid UTF-8"),
        ("/" + "x" * 300, "too long"),
    ],
)
def test_invalid_brick_paths_are_rejected(path: str, word: str) -> None:
    with pytest.raises(InvalidInput, match=word) as caught:
        check_brick_path(path)
    assert caught.value.field == "path"
    str(caught.value).encode("utf-8")  # must be printable


@given(st.text())
def test_accepted_paths_contain_no_whitespace_or_shell_characters(text: str) -> None:
    try:
        check_brick_path("/b/" + text)
    except InvalidInput:
        return
    assert not set(text) & set(" \t\n'\"\\;:%$`&|<>*?(){}[]!#")
    assert text.isprintable()


@pytest.mark.parametrize("host", ["node1", "nas-1.example.org", "10.0.0.1", "2001:db8::1"])
def test_valid_hosts_are_accepted(host: str) -> None:
    check_host(host)


@pytest.mark.parametrize("host", ["", "no de", "-x", "a;b", "a/b", "ü\n"])
def test_invalid_hosts_are_rejected(host: str) -> None:
    with pytest.raises(InvalidInput):
        check_host(host)


def test_combined_length_of_names_is_limited() -> None:
    check_volfile_name_length("data", "node1", "/bricks/d1/data")
    with pytest.raises(InvalidInput, match="too long when combined"):
        check_volfile_name_length("v" * 120, "node1", "/" + "p" * 120)


def test_valid_spec_can_be_previewed_as_volume() -> None:
    check_spec(spec(), state())
    previewed = preview_volume(spec(VolumeType.ARBITER))
    assert [brick.arbiter for brick in previewed.bricks] == [False, False, True]
    assert previewed.usable_bytes == 100 * GIB
    assert preview_volume(spec(VolumeType.DISPERSE, (1, 2, 3, 4), redundancy=1)).usable_bytes == 300 * GIB
    check_shape(spec(VolumeType.DISPERSE, tuple(range(1, 19)), redundancy=2))  # 16 data bricks is the maximum


@pytest.mark.parametrize(
    ("wanted", "word"),
    [
        (spec(nodes=(1, 2, 3, 4), set_size=3), "cannot be divided into sets of 3"),
        (spec(nodes=()), "cannot have 0"),
        (spec(nodes=(1,), set_size=1), "cannot have 1"),
        (spec(VolumeType.DISTRIBUTE, (1, 2), set_size=2), "cannot have 2"),
        (spec(VolumeType.ARBITER, (1, 2, 3, 4), set_size=4), "cannot have 4"),
        (spec(VolumeType.DISPERSE, (1, 2, 3, 4), redundancy=2), "cannot have a redundancy of"),
        (spec(VolumeType.DISPERSE, (1, 2, 3), redundancy=0), "cannot have a redundancy of"),
        (spec(VolumeType.DISPERSE, tuple(range(1, 20)), redundancy=2), "cannot have 17 data bricks"),
        (replace(spec(), name="data"), "already"),
        (replace(spec(), name="a b"), "not a valid volume name"),
    ],
)
def test_invalid_layouts_are_rejected(wanted: VolumeSpec, word: str) -> None:
    with pytest.raises(InvalidInput, match=word):
        check_spec(wanted, state(volume()))


def distributed_spec(*bricks: BrickSpec) -> VolumeSpec:
    return VolumeSpec("new", VolumeType.DISTRIBUTE, bricks)


@pytest.mark.parametrize(
    ("bricks", "word"),
    [
        ([BrickSpec("node9", "/b/x")], "not a member of the pool"),
        ([BrickSpec("node4", "/b/x")], "is not connected"),
        ([BrickSpec("node1", "/b/x"), BrickSpec("node1", "/b/x/y")], "overlap"),
        ([BrickSpec("node1", "/b/x"), BrickSpec("node1", "/b/x/")], "overlap"),
        ([BrickSpec("node1", "/bricks/d1/data0")], "volume data"),
        ([BrickSpec("node1", "/bricks/d1")], "volume data"),
        ([BrickSpec("node1", "/bricks/d1/data0/sub")], "volume data"),
        ([BrickSpec("node1", "relative")], "start with /"),
    ],
)
def test_unusable_bricks_are_rejected(bricks: list[BrickSpec], word: str) -> None:
    peers = [peer(1), peer(2), peer(3), peer(4, PeerState.DISCONNECTED)]
    with pytest.raises(InvalidInput, match=word):
        check_bricks("new", bricks, state(volume(), peers=peers))


def test_sibling_of_used_directory_is_accepted() -> None:
    check_bricks(
        "new", [BrickSpec("node1", "/bricks/d1/data01"), BrickSpec("node4", "/bricks/d1/data0")], state(volume())
    )


@pytest.mark.parametrize(
    ("wanted", "word", "severity"),
    [
        (spec(nodes=(1, 1, 2)), "If that node fails", Severity.WARN),
        (distributed_spec(spec_brick(1, "/bricks/d1")), "mount point", Severity.WARN),
        (distributed_spec(spec_brick(1, "/srv/x", mount_point="/")), "system disk", Severity.WARN),
    ],
)
def test_risky_layouts_require_force(wanted: VolumeSpec, word: str, severity: Severity) -> None:
    (found,) = layout_findings(wanted)
    assert (found.severity, found.needs_force) == (severity, True)
    with pytest.raises(InvalidInput, match=word) as caught:
        check_spec(wanted, state())
    assert "force" in caught.value.hint
    check_spec(replace(wanted, force=True), state())


def test_advisory_findings_do_not_require_force() -> None:
    (two,) = layout_findings(spec(nodes=(1, 2)))
    assert "split-brain" in two.text
    assert not two.needs_force
    uneven = replace(spec(), bricks=(spec_brick(1), spec_brick(2, free=50 * GIB), spec_brick(3)))
    (found,) = layout_findings(uneven)
    assert (found.severity, found.needs_force) == (Severity.INFO, False)
    assert "50.0" in found.text
    small_arbiter = replace(spec(VolumeType.ARBITER), bricks=(spec_brick(1), spec_brick(2), spec_brick(3, free=GIB)))
    assert layout_findings(small_arbiter) == ()


def disk(node: int, name: str = "d1", rack: str = "", free: int = 100, **more: object) -> Disk:
    return Disk(
        node=f"node{node}",
        device=f"/dev/{name}",
        mount=f"/bricks/{name}",
        filesystem="xfs",
        size=100 * GIB,
        free=free * GIB,
        rack=rack,
        **more,
    )  # type: ignore[arg-type]


def test_sets_are_spread_over_nodes() -> None:
    disks = [disk(n, name) for n in (1, 2, 3, 4) for name in ("d1", "d2")]
    sets = arrange_disks(disks, 3)
    assert len(sets) == 2
    assert all(len({d.node for d in group}) == 3 for group in sets)
    assert len(arrange_disks(disks, 3, sets=1)) == 1


def test_nodes_with_few_disks_are_saved_for_later_sets() -> None:
    disks = [disk(1), disk(2), disk(3), disk(3, "d2"), disk(4), disk(4, "d2")]
    nodes = [{member.node for member in group} for group in arrange_disks(disks, 3)]
    assert nodes == [{"node1", "node3", "node4"}, {"node2", "node3", "node4"}]


def count_possible_sets(disks: list[Disk], set_size: int) -> int:
    """Count the sets formed by always drawing on the nodes with the most disks, which is optimal."""
    remaining = Counter(member.node for member in disks)
    count = 0
    while len(remaining) >= set_size:
        remaining -= Counter(node for node, _count in remaining.most_common(set_size))
        count += 1
    return count


def arrange_by_preference(disks: list[Disk], set_size: int) -> tuple[tuple[Disk, ...], ...]:
    """Arrange the disks by rack, node and size alone, without regard to later sets."""
    arranged: list[tuple[Disk, ...]] = []
    while True:
        used = [member for group in arranged for member in group]
        used_per_node = Counter(member.node for member in used)
        chosen: list[Disk] = []
        for _slot in range(set_size):
            racks = {member.rack for member in chosen if member.rack}
            by_rank = {
                (other.rack in racks, used_per_node[other.node], -other.free, other.key): other
                for other in disks
                if other not in used and all(other.node != member.node for member in chosen)
            }
            if not by_rank:
                return tuple(arranged)
            chosen.append(by_rank[min(by_rank)])
        arranged.append(tuple(chosen))


def test_all_possible_sets_are_formed_and_preferences_yield_only_if_necessary() -> None:
    for seed in range(500):
        generator = random.Random(seed)
        racks = generator.choices(["", "a", "b", "c"], k=generator.randint(0, 7))
        disks = [
            disk(node, f"d{number}", rack=rack, free=generator.choice([50, 100]))
            for node, rack in enumerate(racks)
            for number in range(generator.randint(1, 4))
        ]
        set_size = generator.randint(1, 4)
        requested = generator.choice([0, 0, 0, 1, 3, 20])
        expected = min(count_possible_sets(disks, set_size), requested or len(disks))
        arranged = arrange_disks(disks, set_size, sets=requested)
        assert [len({member.node for member in group}) for group in arranged] == [set_size] * expected, seed
        assert len({member.key for group in arranged for member in group}) == set_size * expected, seed
        preferred = arrange_by_preference(disks, set_size)
        if len(preferred) >= expected:
            assert arranged == preferred[:expected], seed


def test_rack_diversity_takes_priority_over_size() -> None:
    disks = [disk(1, rack="a"), disk(2, rack="a"), disk(3, rack="b", free=50), disk(4, rack="c", free=40)]
    (group,) = arrange_disks(disks, 3)
    assert {d.rack for d in group} == {"a", "b", "c"}


def test_used_and_faulty_disks_are_skipped() -> None:
    disks = [disk(1), disk(2, unusable_reason="read-only"), disk(3, used_by_volumes=("data",)), disk(4)]
    assert [[d.node for d in group] for group in arrange_disks(disks, 2)] == [["node1", "node4"]]
    assert arrange_disks(disks, 3) == ()


def test_brick_uses_pool_host_name_and_directory_below_mount_point() -> None:
    found = brick_on_disk(disk(2, rack="a"), "data", state())
    assert (found.name, found.node, found.rack, found.mount_point) == (
        "node2:/bricks/d1/data",
        "node2",
        "a",
        "/bricks/d1",
    )
    other_name = replace(peer(2), hostnames=("10.0.0.2", "storage-b"))
    known = with_bricks(volume(), None, {"host": "storage-b"})
    assert pool_host_name(state(known, peers=[peer(1), other_name]), "node2") == "storage-b"
    assert pool_host_name(state(peers=[peer(1), other_name]), "node2") == "10.0.0.2"
    with pytest.raises(InvalidInput, match="not a member"):
        pool_host_name(state(), "node9")
