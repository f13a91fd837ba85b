"""The parsers, against answers recorded from real clusters."""

import json
import random
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.subsystems.ceph.addresses import ip_of
from nasclustergui.subsystems.ceph.hosts import parse_host
from nasclustergui.subsystems.ceph.image_listing import parse_images
from nasclustergui.subsystems.ceph.model import CephHost, CephState, ImageMapping
from nasclustergui.subsystems.ceph.parse import NodeLocator, parse_documents, parse_state
from nasclustergui.subsystems.ceph.read import MANAGER_QUERIES

RECORDED = Path(__file__).parents[3] / "recorded" / "ceph"
HOSTS = tuple(CephHost(f"nas{n}", addresses=(f"10.77.0.1{n}",)) for n in (1, 2, 3))


def recorded(name: str = "16-degraded") -> dict[str, Any]:
    return json.loads((RECORDED / f"{name}.json").read_text("utf-8"))


def test_degraded_cluster_with_cephfs_and_a_gateway() -> None:
    state = parse_state(recorded(), HOSTS)
    assert [(osd.node, osd.size) for osd in state.osds] == [("nas1", 10 << 30), ("nas2", 10 << 30), ("nas3", None)]
    assert [monitor.node for monitor in state.monitors if not monitor.in_quorum] == ["nas3"]
    assert {groups.acting for groups in state.placement_groups} == {frozenset({0, 1})}
    assert [(entry.name, entry.is_available) for entry in state.file_systems] == [("shared", True)]
    assert [(daemon.kind, daemon.node, daemon.status, daemon.file_system_or_zone) for daemon in state.daemons] == [
        ("mgr", "nas1", "active", ""),
        ("mds", "nas2", "active", "shared"),
        ("mds", "nas2", "standby", ""),
        ("rgw", "nas2", "active", "default"),
    ]
    assert from_json_data(CephState, to_json_data(state)) == state


@pytest.mark.parametrize("release", ["16.2.15", "18.2.7", "20.2.4"])
def test_releases(release: str) -> None:
    """Queries that were not recorded for a release are answered from the degraded cluster."""
    answers = recorded() | recorded(release)
    state = parse_state(answers, ())
    assert state.versions == (release,)
    assert [osd.is_up and osd.size > 0 for osd in state.osds] == [True] * 3
    assert state.pool("vms").can_hold_images
    assert state.pool("vms").available_bytes > 0
    (image,) = parse_images("vms", ["a"], Result(0, json.dumps(answers["rbd ls --long"])))
    assert (image.size, [snapshot.protected for snapshot in image.snapshots]) == (64 << 20, [False])


def test_figures_of_a_missing_manager_are_unknown() -> None:
    state = parse_state({query: answer for query, answer in recorded().items() if query not in MANAGER_QUERIES}, HOSTS)
    assert {pool.stored for pool in state.pools} | {osd.used for osd in state.osds} == {None}


def test_damaged_answers_raise_only_unexpected_output() -> None:
    generator = random.Random(1)
    refused = 0
    for _attempt in range(300):
        answers = value = recorded()
        while value and isinstance(value, dict | list) and (value is answers or generator.random() < 0.8):
            parent = value
            key = generator.choice(list(parent) if isinstance(parent, dict) else range(len(parent)))
            value = parent[key]
        parent[key] = generator.choice((None, "", [], {}, -1, float("inf")))
        try:
            parse_state(answers, HOSTS)
        except UnexpectedOutput:
            refused += 1
    assert refused


def test_wrapper_messages_and_bare_infinity_are_tolerated() -> None:
    output = 'Inferring fsid 1\n\n{"read_balance":{"score":inf}\n}\n[]\n'
    assert parse_documents(output) == [{"read_balance": {"score": None}}, []]


@pytest.mark.parametrize(
    ("address", "ip"), [("10.0.0.1:6789/0", "10.0.0.1"), ("v2:[fd00::1]:3300/0", "fd00::1"), ("fd00::1", "fd00::1")]
)
def test_addresses(address: str, ip: str) -> None:
    assert ip_of(address) == ip


def test_shared_address_falls_back_to_the_host_name() -> None:
    locator = NodeLocator([CephHost(f"nas{n}", f"host{n}.example", ("172.17.0.1",)) for n in (1, 2)])
    assert locator.node_of("172.17.0.1:6800/1", "host2") == "nas2"
    assert locator.node_of("172.17.0.1:6800/1", "container") == ""


def test_mappings_of_another_cluster_are_left_out() -> None:
    output = "@hostname a\n@mapping 0\tours\tvms\t\tmy disk\t-\n@mapping 1\tother\tvms\t\tweb\t-\n@boot plain\n@end\n"
    host = parse_host("nas1", Result(0, output), fsid="ours")
    assert host.mappings == (ImageMapping("nas1", "vms/my disk", "/dev/rbd0"),)
    assert host.rbdmap_images == ("rbd/plain",)


@pytest.mark.parametrize("message", ["[INFO] Using an image", "[2026-01-31 12:00] ceph", "[4711] started"])
def test_wrapper_message_in_brackets_is_skipped(message: str) -> None:
    assert parse_documents(f'{message}\n[0,1]\n["a"]\n[\n  {{}}\n]\n') == [[0, 1], ["a"], [{}]]


def test_osds_inherit_the_flags_of_their_root_and_device_class() -> None:
    answers = recorded()
    answers["osd dump"] |= {"crush_node_flags": {"default": ["nodown"]}, "device_class_flags": {"hdd": ["noup"]}}
    state = parse_state(answers, HOSTS)
    assert state.flags_of(state.osds[0]) >= {"nodown", "noup"}


def test_missing_copies_do_not_increase_the_available_space() -> None:
    answers = recorded()
    pool = parse_state(answers, HOSTS).pool("vms")
    usage = {"stored": 1, "objects": 1, "max_avail": 450, "avail_raw": 900}
    answers["df detail"] = {"pools": [{"id": pool.id, "stats": usage}]}
    assert parse_state(answers, HOSTS).pool("vms").available_bytes == 300
