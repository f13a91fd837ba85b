"""The steps that set up Ceph."""

import shutil
import subprocess
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import CephProfile, NodeProfile, Profile
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE, CephSetupFacts, CephSetupNode
from nasclustergui.subsystems.ceph.setup.steps import ceph_setup_steps

NODES = tuple(CephSetupNode(f"node{n}", f"10.0.0.{n}", hostname=f"nas{n}", boot_id=str(n)) for n in range(1, 5))
PROFILE = Profile(name="office", nodes=tuple(NodeProfile(node.name, node.address) for node in NODES))


def setup_steps(nodes, profile=PROFILE):
    facts = CephSetupFacts(tuple(nodes))
    return ceph_setup_steps(profile, facts, [node.name for node in nodes]).steps


def written_configuration(steps):
    [content] = {step.command.stdin for step in steps if CONFIGURATION_FILE in step.command.argv}
    return content.decode()


def key_sources(steps):
    """Return, for each step that writes a keyring, its node and the node that provides the key."""
    writes = (step for step in steps if {"generate", "receive"} & set(step.command.argv))
    return [(step.node, step.command.stdin_file.node if step.command.stdin_file else "new") for step in writes]


def test_each_key_is_generated_once_by_the_first_node():
    assert key_sources(setup_steps(NODES[:3])) == 2 * [("node1", "new"), ("node2", "node1"), ("node3", "node1")]


def test_managers_start_after_the_workaround_for_their_modules():
    titles = [step.title for step in setup_steps(NODES) if step.node == "node2"]
    assert "bcrypt.py" in titles[titles.index("Create and start the manager") - 1]


def test_interrupted_setup_keeps_its_keys():
    begun = replace(
        NODES[1],
        configuration=written_configuration(setup_steps(NODES)),
        has_admin_keyring=True,
        has_monitor_keyring=True,
        running_daemons=frozenset({"mon"}),
    )
    assert key_sources(setup_steps([NODES[0], begun, NODES[2]])) == 2 * [("node1", "node2"), ("node3", "node2")]


@pytest.mark.parametrize(
    ("third", "reason"),
    [
        ([], "three nodes"),
        ([replace(NODES[2], configuration="[global]\n")], "already has"),
        ([replace(NODES[2], has_daemon_data=True)], "already has"),
        ([replace(NODES[2], hostname="nas1")], "unique host names"),
        ([replace(NODES[2], address="fd00::3")], "IPv4"),
    ],
)
def test_unsuitable_nodes_are_refused(third, reason):
    with pytest.raises(InvalidInput, match=reason):
        setup_steps([*NODES[:2], *third])


def test_later_node_gets_the_same_configuration_and_no_monitor():
    configuration = written_configuration(setup_steps(NODES[:3]))
    members = [replace(node, configuration=configuration, has_admin_keyring=True) for node in NODES[:3]]
    profile = replace(PROFILE, ceph=CephProfile(tuple(node.name for node in members)))
    steps = setup_steps([*members, NODES[3]], profile)
    assert written_configuration(steps) == configuration
    assert {step.node for step in steps} == {"node4", ""}
    assert not [step for step in steps if "monitor" in step.title]


@pytest.mark.skipif(not shutil.which("ceph-authtool"), reason="needs ceph-authtool")
def test_keyring_is_replaced_only_by_a_complete_key_and_is_backed_up(tmp_path):
    original = tmp_path / "original"
    keyring = tmp_path / "keyring"
    keyring.write_text("earlier")
    script = next(step for step in setup_steps(NODES) if "generate" in step.command.argv).command.argv[:-2]
    subprocess.run((*script, "generate", original), check=True)
    for length in (0, 15, 35):
        assert subprocess.run(
            (*script, "receive", keyring), input=original.read_bytes()[:length], check=False
        ).returncode
    assert keyring.read_text() == "earlier"
    subprocess.run((*script, "receive", keyring), input=original.read_bytes(), check=True)
    assert keyring.read_text() == original.read_text()
    assert keyring.stat().st_mode & 0o777 == 0o600
    assert (tmp_path / "keyring.~1~").read_text() == "earlier"
