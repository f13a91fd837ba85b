"""Changing addresses and names: refusals, plans, and the edits that run on the nodes."""

import subprocess
import sys
from dataclasses import replace
from unittest.mock import MagicMock

import pytest

from nasclustergui.cluster.addresses.checks import describe_disconnected_heal_daemon
from nasclustergui.cluster.addresses.cli import parse_move
from nasclustergui.cluster.addresses.plans import plan_change_addresses
from nasclustergui.cluster.addresses.validation import (
    check_new_name,
    complete_moves,
    require_moved,
    require_supported_services,
)
from nasclustergui.core.errors import (
    InvalidInput,
)
from nasclustergui.core.job import Job
from nasclustergui.core.profile_nodes import with_changed_address, with_renamed_node
from nasclustergui.core.resources import bundled_path, resource_text
from nasclustergui.machines.firewall.addresses import move_rules_steps
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind, RuleList
from nasclustergui.machines.references import (
    address_substitution,
    rewrite_step,
)
from nasclustergui.subsystem.addresses import ChangeSteps, NameChange
from nasclustergui.subsystems.gluster import address_change as gluster
from nasclustergui.subsystems.gluster.clients.model import ClientKind, ClientList, VolumeClient
from nasclustergui.subsystems.logs import address_change as logs
from nasclustergui.subsystems.logs.collect.model import sender_config
from nasclustergui.subsystems.monitoring import address_change as monitoring
from nasclustergui.subsystems.monitoring.commands import federation_targets_text
from nasclustergui.subsystems.share import address_change as share
from nasclustergui.subsystems.share.ctdb.address_plans import plan_change_floating_addresses
from tests.plans.addresses import CHANGE, CTDB_NODES, FACTS, MOVE, OFFICE, PROFILE, REFERENCES
from tests.recorded import pools
from tests.support.platforms import needs_linux


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("node3", "neither"),
        ("node9=10.0.0.9", "no node"),
        ("node3=attic", "not an IPv4"),
        ("node3=127.0.0.1", "cannot be"),
        ("node3=10.0.0.3", "already has"),
        ("node3=10.0.0.2", "in use on node2"),
        ("node3=10.0.0.2 node2=10.0.0.3", "twice"),
    ],
)
def test_bad_requests_are_refused(words, message):
    with pytest.raises(InvalidInput, match=message):
        complete_moves(PROFILE, map(parse_move, words.split()))


@pytest.mark.parametrize("name", ["", "NODE1", "a/b", "-a", "12", "localhost"])
def test_bad_names_are_refused(name):
    with pytest.raises(InvalidInput):
        check_new_name(PROFILE, "node3", name)


@pytest.mark.parametrize("fields", [{"held_addresses": (MOVE.old, MOVE.new)}, {"addresses": ()}])
def test_the_machine_must_have_moved(fields):
    require_moved(CHANGE)
    with pytest.raises(InvalidInput):
        require_moved(replace(CHANGE, references=(replace(REFERENCES[2], **fields),)))


@pytest.mark.parametrize("unit", ["ceph-osd@2", "ceph-1234@mon.node3", "consul", "k3s-agent", "drbd"])
def test_unsupported_services_are_refused_even_if_the_profile_omits_them(unit):
    with pytest.raises(InvalidInput, match="takes part in"):
        require_supported_services(PROFILE, replace(REFERENCES[2], units=(unit,)))


def test_the_plan_names_what_it_does_not_change():
    plan = plan_change_addresses(replace(FACTS, parts=(ChangeSteps(left_out=["Not the swarm."]),)))
    assert [item.text for item in plan.consequences[:2]] == ["Not the swarm.", "/etc/exports (node1, node2, node3)"]
    assert plan.steps[-1].driver == "profile"
    assert "nothing_left_out" in [condition.verifier for condition in plan.steps[-1].postconditions]


def test_profile_edits():
    moved = with_changed_address(PROFILE, MOVE.old, MOVE.new)
    assert moved.etcd.endpoints == ("https://10.0.0.23:2379", "https://10.0.0.33:2379")
    renamed = with_renamed_node(PROFILE, "node1", "attic")
    assert (renamed.nodes[0].name, renamed.balancers) == ("attic", ("attic",))
    assert with_renamed_node(renamed, "node1", "attic") == renamed


@needs_linux("the tools of a node")
def test_only_whole_addresses_are_replaced(tmp_path):
    file = tmp_path / "hosts"
    file.write_text("10.0.0.3:80,10.0.0.3 10.0.0.33 110.0.0.3 10x0.0.3\n")
    step = rewrite_step("node1", [str(file)], address_substitution(CHANGE.replacements))
    assert subprocess.run(step.postconditions[0].command.argv, check=False).returncode
    subprocess.run(step.command.argv, check=True)
    assert file.read_text() == "10.0.0.23:80,10.0.0.23 10.0.0.33 110.0.0.3 10x0.0.3\n"


@needs_linux("the tools of a node")
def test_the_new_name_is_added_to_the_hosts_once(tmp_path):
    file = tmp_path / "hosts"
    file.write_text("10.0.0.3 nas3.lan nas3 # nas3\n10.0.0.33 nas33\n127.0.1.1 nas3\n")
    for _run in range(2):
        file.write_bytes(
            subprocess.check_output(["perl", bundled_path("addresses", "rename_in_hosts.pl"), "nas3", "attic", file])
        )
    assert file.read_text() == "10.0.0.3 nas3.lan nas3 attic.lan attic # nas3\n10.0.0.33 nas33\n127.0.1.1 nas3 attic\n"


@needs_linux("the tools of a node")
def test_a_brick_path_that_contains_the_address_stays(tmp_path):
    files = {
        "peers/a": "hostname1=HOST\nhostname2=10.0.0.33\n",
        "vols/v/info": "auth.allow=10.0.0.3*,HOST\nbrick-0=HOST:-10.0.0.3\n",
        "vols/v/bricks/HOST:-10.0.0.3": "hostname=HOST\npath=/10.0.0.3\n",
        "vols/v/v.HOST.10.0.0.3.vol": "    option auth.addr./10.0.0.3.allow HOST\n",
        "vols/v/v.tcp-fuse.vol": "    option remote-host 10.0.0.3\n",
        "snaps/s/1/1.tcp-fuse.vol": "    option remote-host HOST\n",
    }
    for name, text in files.items():
        file = tmp_path / name.replace("HOST", MOVE.old)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text.replace("HOST", MOVE.old))
    for _run in range(2):
        subprocess.run(
            [sys.executable, bundled_path("gluster", "change_addresses.py"), tmp_path, f"{MOVE.old}={MOVE.new}"],
            check=True,
        )
    for name, text in files.items():
        assert (tmp_path / name.replace("HOST", MOVE.new)).read_text() == text.replace("HOST", MOVE.new)


def test_a_peer_outside_the_profile_is_refused():
    with pytest.raises(InvalidInput, match="not in the profile: b"):
        gluster.address_steps(CHANGE, {"node3": {"uuid": ["a"], "peer": ["b"]}})


def test_only_accepting_firewall_rules_move():
    rules = RuleList("", frozenset({"allow from 10.0.0.3", "deny from 10.0.0.3 to any port 22"}))
    add, delete = move_rules_steps("node1", FirewallFacts(FirewallKind.UFW, rule_lists=(rules,)), CHANGE.replacements)
    assert (add.command.argv[4:], delete.command.argv[4:]) == (("allow from 10.0.0.23",), ("allow from 10.0.0.3",))


def test_ctdb_keeps_its_databases_under_the_new_node_number():
    nodes = [replace(node, nodes_text="#10.0.0.9\n10.0.0.1\n10.0.0.2\n10.0.0.3\n") for node in CTDB_NODES]
    first = next(step for step in share.address_steps(CHANGE, nodes).steps if step.title != "Stop CTDB")
    assert (first.node, first.command.argv[-2:]) == ("node3", ("3", "4"))


def test_ctdb_has_stopped_everywhere_before_it_starts_anywhere():
    part = share.address_steps(CHANGE, CTDB_NODES)
    titles = [step.title for step in (*part.preparation, *part.steps) if step.title.endswith(" CTDB")]
    assert titles == ["Stop CTDB"] * 3 + ["Start CTDB"] * 3


def test_ctdb_gets_the_same_list_after_an_interruption():
    nodes = (replace(CTDB_NODES[0], nodes_text="10.0.0.1\n10.0.0.2\n10.0.0.3\n"), *CTDB_NODES[1:])
    part = share.address_steps(CHANGE, nodes)
    assert [step.command.stdin.decode() for step in part.steps if step.command.stdin] == [CTDB_NODES[0].nodes_text] * 3
    assert [step.node for step in part.preparation] == ["node3"]


@pytest.mark.parametrize(
    ("add", "remove", "message"),
    [
        (["10.0.0.2"], [], "in use on node2"),
        (["10.9.0.1"], [], "not a host address"),
        ([], ["10.0.0.201"], "must remain"),
        (["10.0.0.201"], ["10.0.0.202"], "already 10.0.0.201"),
    ],
)
def test_bad_floating_addresses_are_refused(add, remove, message):
    with pytest.raises(InvalidInput, match=message):
        plan_change_floating_addresses(OFFICE, CTDB_NODES, add, remove, "lab")


@needs_linux("the tools of a node")
def test_renaming_gives_the_settings_that_a_setup_would_write():
    def settings(name):
        prometheus = resource_text("monitoring", "prometheus.yml").replace("%NODE%", f'"{name}"')
        return {
            monitoring: prometheus + federation_targets_text({name: "10.0.0.3"}),
            logs: sender_config(name, "10.0.0.1")
            + resource_text("logs", "config.alloy").replace("@NODE@", f'"{name}"'),
        }

    for subsystem, text in settings("node").items():
        part = subsystem.read_rename_steps(MagicMock(), NameChange("node", "attic", ()), Job("read"))
        assert (
            subprocess.check_output(["perl", "-pe", part.name_substitution], input=text, text=True)
            == settings("attic")[subsystem]
        )


def test_each_heal_daemon_must_be_connected_to_all_bricks() -> None:
    volume = pools.volume()
    bricks = tuple(brick.name for brick in volume.bricks)
    first = VolumeClient("node1", "", ClientKind.DAEMON, "Self-heal daemon", "", 1, 1, bricks, 0, 0, "")

    def describe(*clients: VolumeClient) -> str:
        others = (replace(first, host="node2"), replace(first, host="node3"))
        return describe_disconnected_heal_daemon(volume, ClientList(volume.name, (*clients, *others), bricks))

    assert describe(first) == ""
    assert f"on node1 is not connected to {bricks[2]}." in describe(replace(first, bricks=bricks[:2]))
    assert "on node1" in describe(replace(first, name="Mount"))


@pytest.mark.parametrize(
    ("hosts", "names"),
    [
        ("10.0.0.2\tnas2 attic # nascluster\n", ["nas2", "attic"]),
        ("10.0.0.2 nas2 # attic\n10.0.0.4 attic\n127.0.1.1 nas2 attic\n", ["nas2"]),
    ],
    ids=["renamed", "cloned"],
)
@needs_linux("the tools of a node")
def test_setup_recognises_a_renamed_node_but_not_a_clone(tmp_path, hosts, names):
    (tmp_path / "marker").write_text("office\nnas2\n")
    (tmp_path / "hosts").write_text(hosts)
    script = resource_text("setup", "owner.sh") + "print_owner marker hosts attic.example.org"
    output = subprocess.check_output(["sh", "-c", script], cwd=tmp_path, text=True)
    assert output.splitlines() == [f"@owner {name}" for name in ("office", *names)]
