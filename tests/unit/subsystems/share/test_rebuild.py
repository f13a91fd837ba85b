"""A rebuilt node rejoins CTDB only if it can serve all clients, and no node changes its number."""

from dataclasses import replace
from ipaddress import IPv4Interface

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import ServiceProfile
from nasclustergui.machines.config_copy import ConfigFile
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.rebuild import nodes_file_lines, restore_steps, with_private_address
from nasclustergui.subsystems.share.setup.member_config import MemberConfig, adapt_files
from tests.plans.smb_setup import CTDB, TWO_MEMBERS, changed
from tests.support.rebuild_targets import rebuild_target
from tests.support.shares import ANNOUNCED, DOMAIN_MEMBERS, MOUNT, OFFICE, STANDALONE

LINES = ("10.0.0.1", "10.0.0.3", "10.0.0.2")
FACTS = changed(replace(TWO_MEMBERS, share_state=OFFICE), "node1", "node2", ctdb=replace(CTDB, nodes_file_lines=LINES))
REBUILD = rebuild_target(3, 3, survivors=(1, 2), prefix="10.0.0.")
CONFIG = MemberConfig(
    ConfigFile("/etc/samba/smb.conf", "[global]", mode="644"),
    {},
    {MOUNT.path: f"localhost:/files {MOUNT.path} glusterfs acl 0 0"},
)


def test_node_numbers_are_kept() -> None:
    assert nodes_file_lines(LINES, REBUILD) == list(LINES)
    replacement = rebuild_target(3, 4, survivors=(1, 2), prefix="10.0.0.")
    lines = nodes_file_lines(LINES, replacement)
    assert lines == ["10.0.0.1", "#10.0.0.3", "10.0.0.2", "10.0.0.4"]
    assert nodes_file_lines(lines, replacement) == lines


def test_a_replaced_node_is_found_in_a_private_network() -> None:
    facts = changed(FACTS, "node1", "node2", ctdb=replace(CTDB, nodes_file_lines=("10.0.0.1", "10.9.0.5")))
    facts = replace(facts, profile=replace(facts.profile, share=ServiceProfile(("node1", "node5"))))
    assert with_private_address(facts, rebuild_target(5, 3, survivors=(1, 2))).former.is_known_as("10.9.0.5")


def test_accounts_and_mounts_precede_ctdb_and_survivors_are_untouched() -> None:
    steps = restore_steps(FACTS, REBUILD, CONFIG).steps
    titles = [step.title for step in steps]
    earlier = titles[: titles.index("Start and enable ctdb")]
    assert {"Create Unix user alice without a login", f"Mount volume files at {MOUNT.path}"} <= set(earlier)
    assert {step.node for step in steps} == {"node3"}


def test_a_node_that_would_fail_clients_is_left_out() -> None:
    in_domain = restore_steps(replace(FACTS, share_state=DOMAIN_MEMBERS), REBUILD, CONFIG)
    unknown_mount = restore_steps(FACTS, REBUILD, replace(CONFIG, fstab_lines={}))
    for part in (in_domain, unknown_mount):
        assert part.left_out
        assert not part.steps


def test_a_taken_id_and_a_stopped_cluster_are_refused() -> None:
    with pytest.raises(InvalidInput, match="alice needs the ID 2001"):
        restore_steps(changed(FACTS, "node3", users=(LocalUser("admin", 2001, 100),)), REBUILD, CONFIG)
    with pytest.raises(InvalidInput, match="CTDB must be running"):
        restore_steps(replace(FACTS, share_state=STANDALONE), REBUILD, CONFIG)


def test_the_machine_uses_its_own_interfaces_and_addresses() -> None:
    source = FACTS.nodes["node1"]
    machine = replace(FACTS.nodes["node3"], interfaces={IPv4Interface("10.0.0.3/24"): "ens3"})
    files = {
        "/etc/ctdb/public_addresses": ConfigFile("/etc/ctdb/public_addresses", "10.0.0.201/24 eth0"),
        "/etc/samba/smb.conf": ConfigFile("/etc/samba/smb.conf", "interfaces = 10.0.0.1\nhosts allow = 10.0.0.1"),
    }
    texts = [file.text for file in adapt_files(files, source, machine).values()]
    assert texts == ["10.0.0.201/24 ens3", "interfaces = 10.0.0.3\nhosts allow = 10.0.0.1"]
    with pytest.raises(InvalidInput, match="no interface in the network"):
        adapt_files(files, source, replace(machine, interfaces={}))


def test_the_machine_can_announce_the_cluster_before_it_gets_an_address() -> None:
    titles = [step.title for step in restore_steps(replace(FACTS, share_state=ANNOUNCED), REBUILD, CONFIG).steps]
    assert titles.index("Start and enable nascluster-announce") < titles.index("Start and enable ctdb")
