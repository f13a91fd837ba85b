"""Mounts with caches are reported, and remounted on one node at a time."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.subsystems.share.cache_health import cache_problems
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.volumes import MountOrigin, PoolVolume
from nasclustergui.subsystems.share.mounts import UNCACHED_OPTIONS
from nasclustergui.subsystems.share.parse.status import _long_caches
from nasclustergui.subsystems.share.remount.plans import plan_remount_volumes
from tests.support.shares import MOUNT, NODES, OFFICE, with_caching_mounts, with_flag, with_nodes

UNCACHED = dict(option.rsplit("=", 1) for option in UNCACHED_OPTIONS)
OPTIONS = ",".join(UNCACHED_OPTIONS)


@pytest.mark.parametrize(
    ("options", "reported"),
    [
        ({}, "entry-timeout=1, attribute-timeout=1, md-cache-timeout=1, direct-io-mode=auto"),
        (UNCACHED | {"negative-timeout": "0.5"}, "negative-timeout=0.5"),
        (UNCACHED | {"entry-timeout": "0.0", "direct-io-mode": "yes"}, None),
    ],
)
def test_every_cache_counts_even_by_default(options: dict[str, str], reported: str | None) -> None:
    assert dict(_long_caches({MOUNT.path: options})).get(MOUNT.path) == reported


def test_nodes_take_turns_with_the_leader_last() -> None:
    state = with_nodes(with_caching_mounts(), "node3", long_mount_caches={})
    (problem,) = cache_problems(state)
    assert "on node1, node2 has" in problem.text
    steps = plan_remount_volumes(state, "lab").steps
    assert [step.node for step in steps] == ["node2"] * 3 + ["node1"] * 3
    assert not any(step.parallel_group for step in steps)
    assert b"--entry-timeout=0" in steps[0].command.stdin


def test_mounts_without_caches_or_shares_are_left_alone() -> None:
    for state in (OFFICE, replace(with_caching_mounts(), shares=())):
        assert not list(cache_problems(state))
        with pytest.raises(AlreadyInEffect):
            plan_remount_volumes(state, "lab")


def test_options_of_the_volume_are_corrected_first() -> None:
    volume = PoolVolume("files", risky_cache_options=("performance.open-behind",))
    plan = plan_remount_volumes(with_nodes(with_caching_mounts(), *NODES, volumes=(volume,)), "lab")
    assert plan.steps[0].command.argv[-3:] == ("files", "performance.open-behind", "off")


def test_drained_node_prevents_the_plan() -> None:
    state = replace(with_caching_mounts(), ctdb=with_flag(CtdbFlag.DISABLED, "node3").ctdb)
    with pytest.raises(InvalidInput, match="these are not: node3"):
        plan_remount_volumes(state, "lab")


def test_mount_of_unknown_origin_gets_advice_instead_of_a_plan() -> None:
    state = with_caching_mounts(MountOrigin.OTHER)
    (problem,) = cache_problems(state)
    assert "entry-timeout=0" in problem.advice[0]
    with pytest.raises(InvalidInput, match="neither /etc/fstab"):
        plan_remount_volumes(state, "lab")


@pytest.mark.skipif(sys.platform != "linux", reason="runs a script for the nodes")
@pytest.mark.parametrize(
    ("before", "after"),
    [("acl,entry-timeout=5,_netdev", f"acl,_netdev,{OPTIONS}"), (OPTIONS, OPTIONS), ("xlator-option=*dht.a=b", None)],
)
def test_only_the_cache_options_change_in_fstab(tmp_path: Path, before: str, after: str | None) -> None:
    text = f"#a:/files {MOUNT.path} glusterfs ro\na:/b\t/b  glusterfs ro\na:/files {MOUNT.path}/ glusterfs {{}} 0 0\n"
    fstab = tmp_path / "fstab"
    fstab.write_text(text.format(before))
    command = plan_remount_volumes(with_caching_mounts(MountOrigin.FSTAB), "lab").steps[0].command
    argv = [word.replace("/etc/fstab", str(fstab)).replace("systemctl", "true") for word in command.argv]
    assert (subprocess.run(argv, check=False).returncode == 0) == bool(after)
    assert fstab.read_text() == text.format(after or before)
