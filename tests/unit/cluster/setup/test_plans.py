"""What the setup plans for fresh and completed machines, and what it does with stored profiles."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.setup.model import SetupFacts, SystemFacts
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.profile import profile_from_description, save_merged_profile, with_current_roles
from nasclustergui.cluster.setup.read import parse_system_facts
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.cluster.setup.steps.firewall import port_rules
from nasclustergui.cluster.setup.steps.time_sync import time_packages, time_steps, time_warnings
from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, UnexpectedOutput
from nasclustergui.core.ports import PortRule
from nasclustergui.core.profile import NodeProfile, Profile, with_role, without_node
from nasclustergui.core.script import to_script
from nasclustergui.local import profiles
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey
from nasclustergui.machines.packages import required_packages
from tests.support.setup_facts import ALL_SERVICES, BLANK_DISK, completed_facts, fresh_facts


def titles(facts: SetupFacts, node: str) -> list[str]:
    return [step.title for step in plan_setup(facts).steps if step.node == node]


def with_first_machine(facts: SetupFacts, **changes: object) -> SetupFacts:
    return replace(facts, machines=(replace(facts.machines[0], **changes), *facts.machines[1:]))


def test_edge_node_is_no_peer_and_opens_no_port() -> None:
    facts = fresh_facts()
    assert "Install systemd-timesyncd, glusterfs-client, etcd-client" in titles(facts, "nas5")
    probes = [title for title in titles(facts, "nas1") if "pool" in title]
    assert probes == [f"Add nas{n} to the pool" for n in (2, 3, 4)]
    assert not list(port_rules(facts, facts.machines[4]))


def test_every_peer_waits_for_the_others_before_the_volume_is_created() -> None:
    steps = plan_setup(fresh_facts()).steps
    create = [step.title for step in steps].index("Create volume data")
    waits = [(step.title, step.node, step.command.argv[-1]) for step in steps[create - 4 : create]]
    assert waits == [("Wait until all peers are connected", f"nas{n}", "3") for n in (1, 2, 3, 4)]


def test_packages_of_all_services_are_checked_in_advance() -> None:
    packages = required_packages(plan_setup(fresh_facts(ALL_SERVICES)))
    assert packages["nas1"] >= {"etcd-server", "keepalived", "docker.io", "prometheus"}
    assert "etcd-server" not in packages["nas5"]


def test_only_a_new_cluster_gets_round_trips() -> None:
    assert "Enable round trips in the profile" in titles(fresh_facts(), "")
    assert "Create .nascluster-probe/gluster in volume data" in titles(fresh_facts(), "nas1")
    assert "Enable round trips in the profile" not in titles(completed_facts(but="nas4"), "")


def test_completed_machines_are_left_alone() -> None:
    with pytest.raises(AlreadyInEffect):
        plan_setup(completed_facts())


def test_completed_machines_only_learn_of_a_new_one() -> None:
    facts = completed_facts(but="nas4")
    assert titles(facts, "nas1") == [
        "Add the nodes to /etc/hosts",
        "Add nas4 to the pool",
        "Wait until all peers are connected",
    ]
    assert list(port_rules(facts, facts.machines[0])) == [PortRule(2380, sources=("10.0.0.4",))]
    assert plan_setup(facts).takes_cluster_lock


def test_removed_node_is_not_brought_back() -> None:
    facts = completed_facts()
    with pytest.raises(InvalidInput, match="nas4 was set up earlier"):
        plan_setup(replace(facts, existing_profile=without_node(facts.description.ssh_only_profile, "nas4")))
    with pytest.raises(InvalidInput, match="no profile"):
        plan_setup(replace(facts, existing_profile=None))


def test_used_disk_prevents_the_plan() -> None:
    used = replace(BLANK_DISK, findings=(DiskFinding(DiskFindingKind.SIGNATURE, "ext4"),))
    with pytest.raises(InvalidInput, match="/dev/sdb on nas1 is not blank"):
        plan_setup(with_first_machine(fresh_facts(), disk_survey=DiskSurvey("nas1", (used,))))


def test_volume_of_an_interrupted_run_is_only_started() -> None:
    system = parse_system_facts("nas1", Result(0, "@volume data\n@never-started data\n@end\n"))
    facts = with_first_machine(fresh_facts(), system=system)
    assert [title for title in titles(facts, "nas1") if "volume" in title] == ["Start volume data"]
    assert "Store the verification schedule of data" in titles(facts, "nas1")
    assert "Store the verification schedule of data" not in titles(completed_facts(but="nas4"), "nas1")


def test_clone_loses_the_loopback_entry_of_its_original() -> None:
    system = SystemFacts(etc_hosts_entries=frozenset({("127.0.0.1", "localhost"), ("127.0.1.1", "nas2")}))
    removals = [title for title in titles(with_first_machine(fresh_facts(), system=system), "nas1") if "loop" in title]
    assert removals == ["Remove nas2 from the loopback addresses in /etc/hosts"]


def test_truncated_facts_are_refused() -> None:
    with pytest.raises(UnexpectedOutput):
        parse_system_facts("nas1", Result(0, "@hostname nas1\n"))


@pytest.mark.parametrize(("unit", "is_configurable"), [("chrony", True), ("ntpsec", False)])
def test_running_time_service_is_kept(unit: str, is_configurable: bool) -> None:
    units = frozenset({unit})
    machine = replace(fresh_facts().machines[0], system=SystemFacts(enabled_units=units, active_units=units))
    assert not time_packages(machine.system)
    assert not list(time_steps(machine.name, machine.system, ()))
    assert any(time_steps(machine.name, machine.system, ["ntp.example.org"])) is is_configurable
    assert any(time_warnings(machine.name, machine.system, ["ntp.example.org"])) is not is_configurable


def test_all_but_the_swarm_is_exported_without_pauses() -> None:
    facts = fresh_facts(replace(ALL_SERVICES, swarm=False))
    facts = replace(facts, description=replace(facts.description, location="Köln"))
    script = to_script(plan_setup(facts), facts.description.ssh_only_profile)
    assert "listen web-ui" in script
    assert "press Enter" not in script


@pytest.mark.parametrize("node", [NodeProfile("other", "10.9.0.1"), NodeProfile("nas1", "10.9.0.1")])
def test_profile_of_another_cluster_is_not_touched(node: NodeProfile) -> None:
    other = Profile("office", (node,))
    file = profiles.save_profile(other)
    description = fresh_facts().description
    with pytest.raises(NameTaken):
        SetupSession(description)
    with pytest.raises(NameTaken):
        save_merged_profile(description.ssh_only_profile)
    assert profiles.load_profile(file) == other


def test_later_changes_to_the_profile_are_kept() -> None:
    description = fresh_facts(ALL_SERVICES).description
    changed = replace(with_role(description.ssh_only_profile, "nas3", "worker"), colour="#112233", balancers=("nas1",))
    stored = without_node(changed, "nas5")
    file = profiles.save_profile(stored)
    file.write_text("# my note\n" + file.read_text())
    current = with_current_roles(description, stored)
    assert [machine.name for machine in current.managers] == ["nas1", "nas2"]
    assert save_merged_profile(profile_from_description(current, stored)) == file
    assert profiles.load_profile(file) == changed
    assert file.read_text().startswith("# my note\n")
