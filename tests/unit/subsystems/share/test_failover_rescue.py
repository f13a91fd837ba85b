"""When a rescue is offered, and how its program finds objects and shares. tests/lab runs it with a real Ceph."""

import errno
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.resources import bundled_path
from nasclustergui.subsystems.share.failover.rescue.health import rescue_problems
from nasclustergui.subsystems.share.failover.rescue.plans import plan_end_rescue, plan_rescue
from nasclustergui.subsystems.share.model.failover_reports import RescueReport
from tests.support.failover_states import HEALTHY, HOLDER_UNREAD, ONE_LEFT, RESCUING, with_rescue
from tests.support.shares import with_nodes

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("failover_rescue"))
    from nascluster_rescue.encoding import object_hash
    from nascluster_rescue.image import Overlay, StoredImage
    from nascluster_rescue.layout import RescueError
    from nascluster_rescue.pool import StoredPool
    from nascluster_rescue.samba import rescue_sections


@pytest.mark.parametrize("state", [HEALTHY, HOLDER_UNREAD, replace(ONE_LEFT, ctdb=HEALTHY.ctdb)])
def test_rescue_is_refused_while_another_node_lives(state) -> None:
    assert list(rescue_problems(state)) == []
    with pytest.raises(InvalidInput, match="still answer"):
        plan_rescue(state, "office")


def test_reinstalled_nodes_count_as_lost() -> None:
    state = with_nodes(ONE_LEFT, "node2", "node3", error="")
    assert {step.node for step in plan_rescue(state, "office").steps} == {"node1"}


def test_start_and_end_are_not_repeated() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_rescue(RESCUING, "office")
    with pytest.raises(AlreadyInEffect):
        plan_end_rescue(ONE_LEFT, "office")


def test_rescue_whose_samba_has_ended_can_be_started_again() -> None:
    state = with_nodes(RESCUING, "node1", smbd_running=False)
    assert "is not complete" in next(rescue_problems(state)).title
    assert plan_rescue(state, "office").steps


def test_doubts_about_the_copy_are_stated() -> None:
    (problem,) = rescue_problems(with_rescue(RescueReport(is_mounted=True, was_down=True, is_incomplete=True)))
    assert all(words in problem.text for words in ("probably outdated", "incomplete", "age is unknown"))


def test_returning_nodes_lead_to_the_end_of_the_rescue() -> None:
    (problem,) = rescue_problems(with_rescue(RescueReport(is_mounted=True), HEALTHY))
    assert problem.action.id == "share.failover.end-rescue"


def test_hash_is_that_of_ceph() -> None:
    assert object_hash("foo") == 0x7FC1F406  # As `ceph osd map` prints it


def store_with(path: Path, *seeds: int) -> Path:
    """The groups do not say how far they have got, so they count as incomplete."""
    for seed in seeds:
        (path / f"2.{seed:x}_head").mkdir()
        (path / f"2.{seed:x}_head" / "bitwise_hash_bits").write_text("1\n")
    return path


def test_node_with_a_part_of_the_pool_is_refused(tmp_path: Path) -> None:
    with pytest.raises(RescueError, match="only 50 %"):
        StoredPool(2, [store_with(tmp_path, 1)])


def test_missing_data_is_an_error_and_writes_stay_in_memory(tmp_path: Path) -> None:
    pool = StoredPool(2, [store_with(tmp_path, 0, 1)])
    files = {
        ("rbd_id.fast", "data"): b"\2\0\0\0ab",
        ("rbd_header.ab", "omap/size"): (16384).to_bytes(8, "little"),
        ("rbd_header.ab", "omap/order"): bytes([13]),
        ("rbd_header.ab", "omap/object_prefix"): b"\1\0\0\0d",
        (f"d.{0:016x}", "data"): b"stored",
    }
    for (name, part), content in files.items():
        path = pool.object_directory(name) / part
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    overlay = Overlay(StoredImage(pool, "fast"))
    overlay.write(4096, b"x" * 4096)
    assert overlay.read(0, 8192) == b"stored".ljust(4096, b"\0") + b"x" * 4096
    assert path.read_bytes() == b"stored"
    with pytest.raises(OSError, match="is missing") as raised:
        overlay.read(8192, 4096)
    assert raised.value.errno == errno.EIO


def test_only_the_volumes_shares_are_served_with_their_rules_and_read_only() -> None:
    cluster = {
        "global": {"include": "registry", "hosts allow": "192.0.2."},
        "board": {"path": "/srv/failover/fast/board", "valid users": "anna", "read only": "No", "write list": "anna"},
        "other": {"path": "/srv/failover/faster/other"},
        "team": {"path": "/srv/gluster/files/team"},
    }
    sections = rescue_sections(cluster, ["fast"])
    assert list(sections) == ["global", "board"]
    assert (sections["global"]["hosts allow"], sections["global"].get("include")) == ("192.0.2.", None)
    expected = {"path": "/srv/rescue/fast/board", "valid users": "anna", "read only": "yes", "write list": ""}
    assert expected.items() <= sections["board"].items()
