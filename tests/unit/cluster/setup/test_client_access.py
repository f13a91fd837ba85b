"""Who may reach GlusterFS after the setup, and after it has run again."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.setup.description import ServicesDescription, StorageDescription
from nasclustergui.cluster.setup.description_file import format_description, parse_description
from nasclustergui.cluster.setup.model import SetupFacts, SystemFacts
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.cluster.setup.steps.client_access import gluster_port_rules
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from tests.support.setup_facts import completed_facts, fresh_facts
from tests.unit.cluster.setup.test_plans import titles, with_first_machine
from tests.unit.machines.test_firewall_membership import gluster_firewall

NODES = tuple(f"10.0.0.{n}" for n in range(1, 6))
DATA = frozenset({"data"})


def with_networks(facts: SetupFacts, networks: tuple[str, ...] | None) -> SetupFacts:
    return replace(facts, description=replace(facts.description, storage=StorageDescription(client_networks=networks)))


def allow_lists(facts: SetupFacts) -> list[list[str]]:
    commands = (step.command.argv for step in plan_setup(facts).steps)
    return [argv[argv.index("auth.allow") + 1].split(",") for argv in commands if "auth.allow" in argv]


def sources(facts: SetupFacts, index: int) -> set[tuple[str, ...]]:
    return {rule.sources for rule in gluster_port_rules(facts, facts.machines[index])}


def warnings(facts: SetupFacts) -> str:
    return " ".join(item.title for item in plan_setup(facts).consequences if item.severity is Severity.WARN)


@pytest.mark.parametrize("networks", [None, (), ("10.0.4.0/23", "10.0.9.1")])
def test_file_tells_no_clients_from_any_client(networks: tuple[str, ...] | None) -> None:
    description = with_networks(fresh_facts(), networks).description
    assert parse_description(format_description(description), "file") == description


@pytest.mark.parametrize("text", ["*", "0.0.0.0/0", "10.0.5.1/24", "fd00::/64", "10.1.0.0/25 10.2.0.0/25 10.3.0.0/25"])
def test_unusable_networks_are_refused(text: str) -> None:
    description = with_networks(fresh_facts(), tuple(text.split())).description
    with pytest.raises(InvalidInput, match="client network"):
        parse_description(format_description(description), "file")


def test_description_without_the_key_stays_open_with_a_warning() -> None:
    assert sources(fresh_facts(), 0) == {()}
    assert allow_lists(fresh_facts()) == []
    assert "opened to all addresses" in warnings(fresh_facts())


@pytest.mark.parametrize("system", [SystemFacts(), SystemFacts(volumes=DATA, never_started_volumes=DATA)])
def test_volume_is_restricted_before_it_starts(system: SystemFacts) -> None:
    facts = with_networks(with_first_machine(fresh_facts(), system=system), ("10.0.4.0/23",))
    assert sources(facts, 0) == {(*NODES, "10.0.4.0/23")}
    assert allow_lists(facts) == [[*NODES, "10.0.4.*", "10.0.5.*"]]
    order = titles(facts, "nas1")
    assert order.index("Restrict who can mount data") < order.index("Start volume data")
    assert "GlusterFS" not in warnings(facts)


def test_warns_without_firewall_and_volume() -> None:
    assert "cannot close the ports" in warnings(with_networks(fresh_facts(ServicesDescription()), ()))


def test_new_machine_gets_in_and_opens_nothing_even_without_the_key() -> None:
    facts = with_first_machine(
        completed_facts(but="nas4"), firewall=gluster_firewall("10.0.4.0/24"), allow_lists={"data": ("10.0.4.*",)}
    )
    assert sources(facts, 0) == {("10.0.0.4",)}
    assert sources(facts, 3) == {(*NODES, "10.0.4.0/24")}
    assert allow_lists(facts) == [["10.0.4.*", "10.0.0.4"]]


def test_second_run_adds_only_new_networks() -> None:
    facts = with_first_machine(completed_facts(), allow_lists={"data": ("10.0.4.*",)})
    assert allow_lists(with_networks(facts, ("10.0.9.1",))) == [["10.0.4.*", "10.0.9.1"]]
    with pytest.raises(AlreadyInEffect):
        plan_setup(with_networks(facts, ("10.0.4.0/24",)))


def test_open_cluster_in_use_is_not_restricted() -> None:
    facts = completed_facts()
    facts = with_first_machine(facts, system=replace(facts.machines[0].system, volumes=DATA))
    with pytest.raises(InvalidInput, match="already in use"):
        plan_setup(with_networks(facts, ()))
