"""Virtual IPs: edits preserve the rest of keepalived.conf, and no plan lets two nodes hold the same address."""

import json
import shutil
import subprocess
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.plan import Plan
from nasclustergui.core.resources import bundled_path
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp import (
    VrrpInstanceSpec,
    instance_block,
    parse,
    parse_instances,
    remove_instance,
    write_instance,
)
from nasclustergui.subsystems.balancer.vrrp_nodes import KeepalivedReading, parse_keepalived, virtual_ips
from nasclustergui.subsystems.balancer.vrrp_plans import plan_delete_vip, plan_move_vip, plan_set_vip, read_vip_spec

HAND_WRITTEN = b"""\
! written by hand, \xe4 is no UTF-8
global_defs {
\trouter_id left   # this machine
}

vrrp_script alive { # each second
    script "/usr/local/bin/alive --quick"
    interval 1
    weight 2
}

vrrp_instance office
{
  state MASTER
  interface ens18
  virtual_router_id 7
@left  priority 101   # more than on the right
@right priority 100
  authentication {
    auth_type PASS
    auth_pass 12!comment
  }
  virtual_ipaddress {
      192.0.2.10/24 dev ens18 label ens18:1   # the old one
      192.0.2.11/24
  }
  track_script {
      alive
  }
}"""

NEW = VrrpInstanceSpec(
    name="web",
    addresses=("10.0.0.100/24",),
    router_id=51,
    interface="eth0",
    priority=200,
    unicast_source_ip="10.0.0.1",
    unicast_peers=("10.0.0.2",),
)


def changed_lines(old: bytes, new: bytes) -> list[bytes]:
    return [line for line in new.split(b"\n") if line not in old.split(b"\n")]


def test_hand_written_file_is_parsed() -> None:
    (office,) = parse_instances(HAND_WRITTEN)
    assert (office.name, office.router_id, office.interface) == ("office", 7, "ens18")
    assert office.addresses == ("192.0.2.10/24", "192.0.2.11/24")
    assert office.routers[0].base_priority == 101
    part = instance_block(HAND_WRITTEN, "office")
    assert part is not None
    assert [entry.words for entry in part.entries("track_script")] == [["alive"]]
    assert [entry.words[1] for entry in part.entries("authentication")] == ["PASS", "12"]


def test_adding_and_removing_vip_preserves_rest_of_file() -> None:
    new = write_instance(HAND_WRITTEN, NEW)
    assert new.startswith(HAND_WRITTEN)
    assert [ip.name for ip in parse_instances(new)] == ["office", "web"]
    assert b"global_defs" not in new[len(HAND_WRITTEN) :]  # it could block existing scripts
    assert remove_instance(new, "web") == HAND_WRITTEN + b"\n"
    assert remove_instance(write_instance(b"", NEW), "web") == b""


def test_track_script_is_kept_while_another_vip_uses_it() -> None:
    both = write_instance(
        write_instance(b"", NEW), replace(NEW, name="two", router_id=52, addresses=("10.0.0.102/24",))
    )
    assert both.count(b"vrrp_script nas_haproxy") == 1
    assert remove_instance(both, "two") == write_instance(b"", NEW)


def test_change_affects_only_its_own_lines() -> None:
    wish = VrrpInstanceSpec("office", ("192.0.2.99/24", "192.0.2.11/24"), 8, "ens18", 101)
    lines = changed_lines(HAND_WRITTEN, write_instance(HAND_WRITTEN, wish))
    assert lines == [b"  virtual_router_id 8", b"      192.0.2.99/24 dev ens18 label ens18:1   # the old one"]
    assert (
        write_instance(HAND_WRITTEN, replace(wish, router_id=7, addresses=("192.0.2.10/24", "192.0.2.11/24")))
        == HAND_WRITTEN
    )
    fewer = write_instance(HAND_WRITTEN, replace(wish, router_id=7, addresses=("192.0.2.10/24",)))
    assert fewer == HAND_WRITTEN.replace(b"      192.0.2.11/24\n", b"")


def test_excluded_addresses_stay_in_their_block() -> None:
    raw = HAND_WRITTEN.replace(b"      192.0.2.11/24\n", b"  }\n  virtual_ipaddress_excluded {\n      192.0.2.11/24\n")
    assert parse_instances(raw)[0].addresses == ("192.0.2.10/24", "192.0.2.11/24")
    assert write_instance(raw, VrrpInstanceSpec("office", ("192.0.2.10/24", "192.0.2.11/24"), 7, "ens18", 101)) == raw


def test_line_endings_are_preserved() -> None:
    new = write_instance(
        HAND_WRITTEN.replace(b"\n", b"\r\n"), replace(NEW, name="office", addresses=("192.0.2.10/24", "192.0.2.9"))
    )
    assert new.count(b"\n") == new.count(b"\r\n")


def test_option_on_same_line_as_brace_is_rejected() -> None:
    tight = b"vrrp_instance web {\n virtual_router_id 51\n unicast_peer { 10.0.0.2 }\n}\n"
    with pytest.raises(InvalidInput, match="on its own line"):
        write_instance(tight, replace(NEW, unicast_peers=("10.0.0.2", "10.0.0.3")))


@given(st.lists(st.sampled_from([b"a", b"{", b"}", b"\n", b" ", b'"', b"#", b"\xff", b"\r\n", b"vrrp_instance"])))
def test_garbage_is_parsed_and_preserved(words: list[bytes]) -> None:
    raw = b"".join(words)
    parse_instances(raw)
    assert write_instance(raw, NEW).startswith(raw)
    assert parse(raw).last_line == raw.count(b"\n")


# ---- keepalived's output


def test_node_output_is_parsed() -> None:
    links = [{"ifname": "eth0", "addr_info": [{"local": "10.0.0.1", "prefixlen": 24, "scope": "global"}]}, {}]
    state = [{"data": {"iname": "web", "state": 2, "effective_priority": 100}, "stats": {}}]
    parts = {"vrrp": HAND_WRITTEN, "links": json.dumps(links).encode(), "routers": json.dumps(state).encode()}
    found = parse_keepalived(parts)
    assert found == KeepalivedReading(HAND_WRITTEN, {"eth0": ("10.0.0.1/24",)}, {"web": ("master", 100)})
    assert parse_keepalived({"links": b"[{", "routers": b""}) == KeepalivedReading()


# ---- Plans


def cluster(*texts: bytes, holder: int = 1) -> BalancerState:
    """Return a state whose nodes run these configurations. Node `holder` holds all virtual IPs."""
    nodes = {}
    for n, text in enumerate(texts, 1):
        moved = tuple(address for ip in parse_instances(text) for address in ip.addresses) if n == holder else ()
        routers = {
            ip.name: ("master" if n == holder else "backup", ip.routers[0].base_priority)
            for ip in parse_instances(text)
        }
        nodes[f"node{n}"] = KeepalivedReading(text, {"lo": (), "eth0": (f"10.0.0.{n}/24", *moved)}, routers)
    hosts = tuple(HaproxyNode(node, "2.6", running=True) for node in nodes)
    texts_ = {n: k.text for n, k in nodes.items()}
    links = {n: k.interface_addresses for n, k in nodes.items()}
    return BalancerState(hosts, virtual_ips=virtual_ips(nodes), keepalived_configs=texts_, interface_addresses=links)


VIP_SPEC = VirtualIpSpec("web", "10.0.0.100/24", 51, ("node1", "node2"))


def step_modes(plan: Plan) -> list[tuple[str, str]]:
    """Return the node and the write mode of each step."""
    return [(step.node, step.command.argv[6]) for step in plan.steps]


def state_after(state: BalancerState, plan: Plan, holder: int = 1) -> BalancerState:
    files = dict(state.keepalived_configs)
    for step in plan.steps:
        if step.command.argv[6] not in ("check", "free"):
            files[step.node] = step.command.stdin
    return cluster(*files.values(), holder=holder)


def test_create_starts_with_preferred_node() -> None:
    empty = cluster(b"", b"", b"")
    plan = plan_set_vip(empty, VIP_SPEC, "lab")
    assert step_modes(plan) == [("node1", "free"), ("node2", "free"), ("node1", "take"), ("node2", "stay")]
    created = state_after(empty, plan)
    (web,) = created.virtual_ips
    assert [(router.node, router.base_priority) for router in web.routers] == [("node1", 200), ("node2", 190)]
    assert (
        b"unicast_src_ip 10.0.0.2\n    unicast_peer {\n        10.0.0.1\n    }" in created.keepalived_configs["node2"]
    )
    with pytest.raises(AlreadyInEffect):
        plan_set_vip(created, VIP_SPEC, "lab")
    assert plan.rollback_on_failure
    assert [step.undo_command.stdin for step in plan.steps if step.undo_command] == [b"", b""]


def test_changed_vip_never_runs_in_two_versions() -> None:
    created = state_after(cluster(b"", b"", b""), plan_set_vip(cluster(b"", b"", b""), VIP_SPEC, "lab"))
    wish = replace(VIP_SPEC, address="10.0.0.101/24", nodes=("node1", "node2", "node3"))
    plan = plan_set_vip(created, wish, "lab")
    changes = [step for step in step_modes(plan) if step[1] not in ("check", "free")]
    assert changes == [("node2", "drop"), ("node1", "take"), ("node2", "stay"), ("node3", "stay")]
    assert read_vip_spec(state_after(created, plan), "web") == wish


def test_move_changes_only_priorities() -> None:
    created = state_after(cluster(b"", b""), plan_set_vip(cluster(b"", b""), VIP_SPEC, "lab"))
    plan = plan_move_vip(created, "web", "node2", "lab")
    assert step_modes(plan) == [("node1", "check"), ("node2", "check"), ("node1", ""), ("node2", "take")]
    assert [changed_lines(created.keepalived_configs[s.node], s.command.stdin) for s in plan.steps[2:]] == [
        [b"    priority 190"],
        [b"    priority 200"],
    ]
    with pytest.raises(AlreadyInEffect):
        plan_move_vip(created, "web", "node1", "lab")
    with pytest.raises(NotFound):
        plan_move_vip(created, "web", "node3", "lab")


def test_move_preserves_custom_settings() -> None:
    """The custom settings are an interface outside the address's network, a dedicated link, and small
    priority steps.
    """
    here = write_instance(
        b"",
        VrrpInstanceSpec(
            name="far",
            addresses=("203.0.113.1/32",),
            router_id=9,
            interface="eth0",
            priority=101,
            unicast_source_ip="192.168.0.1",
            unicast_peers=("192.168.0.2",),
        ),
    )
    there = write_instance(
        b"",
        VrrpInstanceSpec(
            name="far",
            addresses=("203.0.113.1/32",),
            router_id=9,
            interface="eth0",
            priority=100,
            unicast_source_ip="192.168.0.2",
            unicast_peers=("192.168.0.1",),
        ),
    )
    state = cluster(here, there)
    plan = plan_move_vip(state, "far", "node2", "lab")
    now = [changed_lines(state.keepalived_configs[step.node], step.command.stdin) for step in plan.steps[2:]]
    assert now == [[b"    priority 100"], [b"    priority 101"]]


def test_delete_removes_standby_nodes_first() -> None:
    created = state_after(cluster(b"", b""), plan_set_vip(cluster(b"", b""), VIP_SPEC, "lab"))
    plan = plan_delete_vip(created, "web", "lab")
    assert step_modes(plan) == [("node2", "drop"), ("node1", "drop")]
    assert [step.command.stdin for step in plan.steps] == [b"", b""]


def test_node_joining_hand_written_vip_copies_its_settings() -> None:
    office = HAND_WRITTEN.replace(b"ens18", b"eth0").replace(b"192.0.2.", b"10.0.0.")
    state = cluster(office, office.replace(b"priority 101", b"priority 100"), b"")
    plan = plan_set_vip(state, replace(read_vip_spec(state, "office"), nodes=("node1", "node2", "node3")), "lab")
    assert step_modes(plan) == [("node3", "check"), ("node3", "stay")]
    new = plan.steps[1].command.stdin
    for line in (b"priority 99", b"version 2", b"advert_int 1", b"auth_pass 12", b"virtual_router_id 7"):
        assert b"    " + line in new
    assert b"unicast" not in new  # the other nodes use multicast
    assert "input" not in plan.steps[1].driver_args  # the password is never shown


@pytest.mark.parametrize(
    ("wish", "field"),
    [
        (replace(VIP_SPEC, name="other"), "address"),
        (replace(VIP_SPEC, name="other", address="10.0.0.101/24"), "router_id"),
        (replace(VIP_SPEC, address="10.0.0.2/24"), "address"),
        (replace(VIP_SPEC, address="10.9.0.1/24"), "address"),
        (replace(VIP_SPEC, address="10.0.0.255/24"), "address"),
        (replace(VIP_SPEC, address="soon"), "address"),
        (replace(VIP_SPEC, address=""), "address"),
        (replace(VIP_SPEC, nodes=()), "nodes"),
        (replace(VIP_SPEC, nodes=("node9",)), "nodes"),
        (replace(VIP_SPEC, name="a b"), "name"),
    ],
)
def test_invalid_vip_spec_is_rejected_with_field(wish: VirtualIpSpec, field: str) -> None:
    created = state_after(cluster(b"", b""), plan_set_vip(cluster(b"", b""), VIP_SPEC, "lab"))
    with pytest.raises(InvalidInput) as error:
        plan_set_vip(created, wish, "lab")
    assert error.value.field == field
    assert isinstance(error.value, NameTaken) == (wish.name == "other" or wish.address == "10.0.0.2/24")


@pytest.mark.skipif(shutil.which("shellcheck") is None, reason="shellcheck is not installed")
def test_shellcheck_finds_nothing() -> None:
    script = str(bundled_path("balancer", "vrrp_write.sh"))
    found = subprocess.run(["shellcheck", script], capture_output=True, text=True, check=False)
    assert found.stdout == ""


def test_name_outside_file_encoding_is_rejected() -> None:
    latin = "! Büro\nglobal_defs {\n}\n".encode("latin-1")
    with pytest.raises(InvalidInput, match="is not encoded in UTF-8 and cannot contain “в”"):
        write_instance(latin, VrrpInstanceSpec("веб", ("10.0.0.9/24",), 51, "eth0"))
