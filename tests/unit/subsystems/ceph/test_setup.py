"""The steps that set up Ceph."""

from __future__ import annotations

import subprocess
from dataclasses import replace

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.profile import CephProfile, NodeProfile, Profile
from nasclustergui.subsystems.ceph.setup.model import CONFIGURATION_FILE, CephSetupFacts, CephSetupNode
from nasclustergui.subsystems.ceph.setup.steps import ceph_setup_steps
from tests.support.platforms import needs_linux

NODES = tuple(CephSetupNode(f"node{n}", f"10.0.0.{n}", hostname=f"nas{n}", boot_id=str(n)) for n in range(1, 5))
PROFILE = Profile(name="office", nodes=tuple(NodeProfile(node.name, node.address) for node in NODES))


def setup_steps(nodes, profile=PROFILE):
    facts = CephSetupFacts(tuple(nodes), admin_key=Secret("s3cr3t-admin"), monitor_key=Secret("s3cr3t-monitor"))
    return ceph_setup_steps(profile, facts, [node.name for node in nodes]).steps


def written_configuration(steps):
    [content] = {step.command.stdin for step in steps if CONFIGURATION_FILE in step.command.argv}
    return content.decode()


def test_keys_are_neither_shown_nor_passed_as_arguments():
    assert not [
        step for step in setup_steps(NODES) if "s3cr3t" in step.command_text + step.command.unmasked_command_line()
    ]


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
    members = [replace(node, configuration=configuration) for node in NODES[:3]]
    profile = replace(PROFILE, ceph=CephProfile(tuple(node.name for node in members)))
    steps = setup_steps([*members, NODES[3]], profile)
    assert written_configuration(steps) == configuration
    assert {step.node for step in steps} == {"node4", ""}
    assert not [step for step in steps if "monitor" in step.title]


@needs_linux("the tools of a node")
def test_keyring_is_replaced_only_by_a_complete_key_and_is_backed_up(tmp_path):
    keyring = tmp_path / "keyring"
    keyring.write_text("earlier")
    argv = (*setup_steps(NODES)[0].command.argv[:-1], keyring)
    assert subprocess.run(argv, input=b"AQ", check=False).returncode
    assert keyring.read_text() == "earlier"
    subprocess.run(argv, input=b"AQB=\n", check=True)
    assert keyring.read_text().startswith("[client.admin]\nkey = AQB=\ncaps mon")
    assert keyring.stat().st_mode & 0o777 == 0o600
    assert (tmp_path / "keyring.~1~").read_text() == "earlier"
