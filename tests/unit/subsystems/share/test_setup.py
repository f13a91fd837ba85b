"""The plans that set up clustered SMB, and CTDB's part when nodes join, leave or are drained."""

import subprocess
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.machines.addresses import EXCLUDE_CTDB_IPS_SCRIPT
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.share.lifecycle import lifecycle_steps
from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag, CtdbMember, PublicAddress
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.config import DROP_IN_FILE, LOG_FILTER, NODES_FILE, ctdb_files
from nasclustergui.subsystems.share.setup.drop_in import read_drop_in_needs
from nasclustergui.subsystems.share.setup.membership import join_steps, leave_steps
from nasclustergui.subsystems.share.setup.model import SambaFacts, SmbClusterSpec, SmbSetupFacts
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.setup.read import vfs_package_for
from tests.plans.smb_setup import CTDB, FRESH, OWN_SAMBA, SPEC, STANDALONE, TWO_MEMBERS, changed
from tests.support.platforms import needs_linux


def nodes_files(steps: Iterable[Step]) -> dict[str, list[str]]:
    return {step.node: step.command.stdin.decode().split() for step in steps if step.command.argv[-1] == NODES_FILE}


def without_node2(facts: SmbSetupFacts) -> SmbSetupFacts:
    nodes = {name: node for name, node in facts.nodes.items() if name != "node2"}
    return replace(facts, nodes=nodes, errors={"node2": "node2 is not responding."})


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("volume", ""),
        ("volume", "../etc"),
        ("nodes", ("node9",)),
        ("addresses", ()),
        ("addresses", ("10.0.0.9", "10.0.0.9/24")),
        *(("addresses", (text,)) for text in ("10.0.0.2", "10.0.0.255", "10.1.0.9", "10.0.0.9/16", "fd00::1", "nas")),
        *(("name", text) for text in ("NAS\n", "A\n[x]", "%h", "BÜRO", "A" * 16)),
        ("workgroup", "A\\"),
    ],
)
def test_bad_input_is_refused_at_its_field(field: str, value: object) -> None:
    with pytest.raises(InvalidInput) as caught:
        plan_set_up_smb(FRESH, replace(SPEC, **{field: value}))
    assert caught.value.field == field


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"samba": SambaFacts(global_parameters={"security": "ADS", "realm": "EXAMPLE.ORG"})}, "EXAMPLE.ORG"),
        ({"samba": SambaFacts(global_parameters={"bind interfaces only": "Yes"})}, "would not listen"),
        ({"samba": SambaFacts(has_share_acls=True)}, "share permissions"),
        ({"samba": SambaFacts(is_valid=False)}, "testparm"),
        ({"smb_listeners": ("haproxy",)}, "haproxy uses port 445"),
    ],
)
def test_server_that_would_be_damaged_is_left_alone(changes: dict, reason: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        plan_set_up_smb(changed(FRESH, "node3", **changes), SPEC)
    assert reason in caught.value.message_with_hint
    join = join_steps(changed(TWO_MEMBERS, "node3", **changes), "node3")
    assert not join.steps
    assert reason in join.consequences[0].text


def test_existing_shares_and_conflicting_users_are_shown() -> None:
    plan = plan_set_up_smb(changed(STANDALONE, "node3", samba=OWN_SAMBA), SPEC)
    texts = {consequence.title: consequence.text for consequence in plan.consequences}
    assert texts["Existing shares are kept"].startswith("node2: scans; node3: scans.")
    assert "Only one password remains for alice" in texts


def test_central_configuration_provides_the_names() -> None:
    plan = plan_set_up_smb(replace(FRESH, central_netbios_name="FILES", central_workgroup="OFFICE"), SPEC)
    assert sum(b"netbios name = FILES\n   workgroup = OFFICE\n" in step.command.stdin for step in plan.steps) == 3


def test_second_setup_tells_the_same_cluster_from_another() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_set_up_smb(TWO_MEMBERS, SPEC)
    with pytest.raises(NameTaken):
        plan_set_up_smb(TWO_MEMBERS, replace(SPEC, addresses=("10.0.0.203",)))


def test_interrupted_setup_accepts_its_own_addresses() -> None:
    facts = changed(FRESH, "node1", ctdb=replace(CTDB, is_setup_unfinished=True), all_addresses=("10.0.0.201",))
    plan = plan_set_up_smb(facts, SPEC)
    assert [step.node for step in plan.steps if step.title == "Configure CTDB"] == ["node1", "node2", "node3"]
    assert not any("unused" in step.title for step in plan.steps)


def test_joining_node_gets_a_new_number_and_access_to_the_members() -> None:
    facts = changed(TWO_MEMBERS, "node1", "node3", firewall=FirewallFacts(FirewallKind.UFW))
    steps = join_steps(facts, "node3").steps
    assert nodes_files(steps) == {name: [*CTDB.nodes_file_lines, "10.0.0.3"] for name in ("node1", "node2")}
    opened = {step.node: step.title for step in steps if "ufw" in step.title}
    assert opened == {"node1": "Open 4379/tcp in ufw", "node3": "Open 445/tcp, 4379/tcp in ufw"}


def test_no_node_is_added_while_a_member_is_unreachable() -> None:
    with pytest.raises(InvalidInput, match=r"10\.0\.0\.2"):
        plan_set_up_smb(without_node2(TWO_MEMBERS), SmbClusterSpec(nodes=("node3",)))


@pytest.mark.parametrize("facts", [TWO_MEMBERS, without_node2(TWO_MEMBERS)])
def test_leaving_node_keeps_its_line_as_a_comment(facts: SmbSetupFacts) -> None:
    assert nodes_files(leave_steps(facts, "node2").steps) == {"node1": ["10.0.0.1", "#10.0.0.3", "#10.0.0.2"]}
    assert not leave_steps(facts, "node3").steps


@pytest.mark.parametrize(("other_flags", "commands"), [((), ["ctdb disable"]), ((CtdbFlag.UNHEALTHY,), [])])
def test_drain_never_disables_the_last_healthy_node(other_flags: tuple[CtdbFlag, ...], commands: list[str]) -> None:
    members = (CtdbMember(0, "10.0.0.1", "node1"), CtdbMember(1, "10.0.0.2", "node2", other_flags))
    address = PublicAddress("10.0.0.201", "node1", configured_nodes=("node1", "node2"))
    state = ShareState(nodes=(ShareNode("node1"), ShareNode("node2")), ctdb=Ctdb(members, (address,)))
    assert [str(step.command) for step in lifecycle_steps(state, "node1", LifecycleEvent.DRAIN).steps] == commands


@needs_linux("the tools of a node")
def test_addresses_of_ctdb_are_not_taken_for_the_nodes_own(tmp_path: Path) -> None:
    file = tmp_path / "public_addresses"
    script = EXCLUDE_CTDB_IPS_SCRIPT.replace("/etc/ctdb/public_addresses", str(file))
    own = "10.0.0.2\n2: eth0    inet 10.0.0.2/24 scope global eth0\n"
    both = own + "10.9.0.201\n2: eth0    inet6 fd00::9/64 scope global\n"
    assert subprocess.check_output(("sh", "-c", script), input=both, text=True) == both
    file.write_text("# 10.0.0.2/24 eth0\n10.9.0.201/24 eth0\n  fd00::9/64\teth0\n")
    assert subprocess.check_output(("sh", "-c", script), input=both, text=True) == own


def test_earlier_drop_in_gets_the_directory_of_the_socket() -> None:
    drop_ins = {
        "node1": "[Service]\nRestart=always\n[Unit]\nAfter=own.service\n",
        "node2": ctdb_files(SPEC, FRESH.nodes["node2"], [])[DROP_IN_FILE],
        "node3": "",
    }
    nodes = {name: Mock(run=Mock(return_value=Result(0, text))) for name, text in drop_ins.items()}
    state = Mock(clustered_nodes=[ShareNode(name) for name in nodes])
    (need,) = read_drop_in_needs(state, nodes, Job("read"))
    (step,) = need.steps
    assert step.node == "node1"
    added = f"RuntimeDirectory=ctdb\n{LOG_FILTER}\n"
    assert step.command.stdin.decode() == f"[Service]\n{added}Restart=always\n[Unit]\nAfter=own.service\n"


def test_earlier_drop_in_gets_the_log_filter() -> None:
    nodes = {"node1": Mock(run=Mock(return_value=Result(0, "[Service]\nRuntimeDirectory=own\n")))}
    (need,) = read_drop_in_needs(Mock(clustered_nodes=[ShareNode("node1")]), nodes, Job("read"))
    assert need.steps[0].command.stdin.decode() == f"[Service]\n{LOG_FILTER}\nRuntimeDirectory=own\n"


@pytest.mark.parametrize(
    ("distribution", "package"),
    [
        ("ubuntu-22.04", "samba-vfs-modules"),
        ("ubuntu-24.04", "samba-vfs-modules-extra"),
        ("debian-13", "samba-vfs-glusterfs"),
    ],
)
def test_glusterfs_modules_come_from_the_package_of_the_distribution(distribution: str, package: str) -> None:
    assert vfs_package_for(distribution) == package
