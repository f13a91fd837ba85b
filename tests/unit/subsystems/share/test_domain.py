"""Joining a domain names its obstacles, hides the password and never changes existing IDs."""

from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.share.domain.endpoints import LOGIN_PROBE, domain_probes
from nasclustergui.subsystems.share.domain.faults import find_fault
from nasclustergui.subsystems.share.domain.health import membership_problems
from nasclustergui.subsystems.share.domain.plans import plan_join_domain, plan_leave_domain
from nasclustergui.subsystems.share.domain.status import read_domain_status
from nasclustergui.subsystems.share.domain.validation import parse_realm
from nasclustergui.subsystems.share.model.domain import DomainFacts, DomainLookup
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.smb.domain_names import domain_name_probes
from nasclustergui.subsystems.share.smb.plans import plan_edit_share
from tests.plans.domain import (
    CONTROLLER,
    FACTS,
    HALF_JOINED,
    JOINED,
    LOOKUP,
    MEMBER_SAMBA,
    MEMBERSHIP,
    ONE_MEMBER,
    REALM,
    UNJOINED,
    examples,
    join_spec,
)
from tests.plans.smb_setup import SPEC, TWO_MEMBERS, changed
from tests.support.shares import NODES, share, with_nodes

STOPPED = replace(CONTROLLER, closed_ports=("88/tcp", "135/tcp", "389/tcp", "445/tcp", "389/udp"))
EXISTING_RANGE = "idmap config AD : range = 10000-999999"


def join(state: ShareState = UNJOINED, facts: DomainFacts = FACTS, **changes: Any) -> Plan:
    return plan_join_domain(state, facts, replace(join_spec(), **changes), "office")


def seen_by_node1(**changes: Any) -> DomainFacts:
    return replace(FACTS, lookups={**FACTS.lookups, "node1": replace(LOOKUP, **changes)})


def nodes_given(plan: Plan, line: str) -> list[str]:
    return [step.node for step in plan.steps if line in step.command.argv]


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"controllers": ()}, "node1: The DNS server 10.0.0.53 knows no domain controller"),
        ({"controllers": (), "answering_dns_server": ""}, "DNS gives no answer at 10.0.0.53"),
        ({"controllers": (STOPPED,)}, "No domain controller of AD.EXAMPLE.COM responds"),
        ({"controllers": (replace(CONTROLLER, closed_ports=("445/tcp",)),)}, "does not respond on 445/tcp"),
        ({"controllers": (replace(CONTROLLER, clock_offset=-400),)}, "The clock differs"),
        ({"controllers": (replace(CONTROLLER, workgroup="AD\n[x]"),)}, "cannot be used in a domain"),
        ({"host_addresses": ("10.0.0.99",)}, "already resolves to 10.0.0.99"),
    ],
)
def test_obstacle_is_named(changes: dict, reason: str) -> None:
    with pytest.raises(InvalidInput, match=reason):
        join(facts=seen_by_node1(**changes))


def test_one_working_controller_is_enough() -> None:
    assert find_fault(replace(LOOKUP, controllers=(STOPPED, CONTROLLER))) is None


@pytest.mark.parametrize("name", ["", "AD", "a b.com", "ad..com", "-x.com", "ad.com\nrealm = x"])
def test_bad_domain_name_is_refused(name: str) -> None:
    with pytest.raises(InvalidInput):
        parse_realm(name)


@pytest.mark.parametrize("ids", ["x", "9-1", "1-99999", "2000-99999", "950000-2000000", "1000000-9999999999"])
def test_bad_or_used_id_range_is_refused(ids: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        join(id_range=ids)
    assert caught.value.field == "id-range"


def test_password_is_only_sent_as_input() -> None:
    password = join_spec().login.password.reveal()
    for step in (step for plan in examples() for step in plan.steps):
        for command in filter(None, (step.command, step.undo_command)):
            assert password not in command.unmasked_command_line() + step.command_text


def test_rollback_deletes_only_a_new_account() -> None:
    assert join().steps[1].undo_command
    assert not join(reuses_account=True).steps[1].undo_command
    assert not join(HALF_JOINED).steps[1].undo_command


def test_member_joins_only_to_repair_the_trust() -> None:
    with pytest.raises(AlreadyInEffect):
        join(JOINED)
    with pytest.raises(NameTaken):
        join(JOINED, replace(FACTS, realm="OTHER.ORG"))
    with pytest.raises(InvalidInput, match="10000-999999, which are kept"):
        join(JOINED, reuses_account=True, id_range="2000000-2999999")
    assert not nodes_given(join(JOINED, reuses_account=True), "security = ads")


def test_interrupted_join_is_reported_and_completed() -> None:
    assert list(membership_problems(HALF_JOINED))
    assert not [*membership_problems(JOINED), *membership_problems(UNJOINED)]
    assert nodes_given(join(HALF_JOINED), EXISTING_RANGE) == ["node2", "node3"]


def test_configured_id_mapping_is_kept() -> None:
    state = with_nodes(UNJOINED, "node2", global_parameters={**JOINED.nodes[0].global_parameters, "security": "USER"})
    assert nodes_given(join(state), EXISTING_RANGE) == list(NODES)


def test_leaving_without_a_login_needs_no_controller() -> None:
    assert plan_leave_domain(JOINED, seen_by_node1(controllers=()), None, "office").nodes == tuple(NODES)


def test_new_node_gets_the_mapping_if_it_reaches_the_domain() -> None:
    facts = changed(TWO_MEMBERS, "node1", "node2", samba=MEMBER_SAMBA)
    spec = SmbClusterSpec(nodes=("node3",))
    assert nodes_given(plan_set_up_smb(facts, spec), EXISTING_RANGE) == ["node3"]
    with pytest.raises(InvalidInput, match="node3: No domain controller"):
        plan_set_up_smb(replace(facts, domain_lookups={"node3": DomainLookup(REALM)}), spec)


def test_setup_spreads_the_mapping_of_a_member_and_spares_its_account() -> None:
    assert nodes_given(plan_set_up_smb(ONE_MEMBER, SPEC, join_spec()), EXISTING_RANGE) == list(NODES)
    with pytest.raises(InvalidInput, match="needs another name"):
        plan_set_up_smb(ONE_MEMBER, replace(SPEC, name="node2"), join_spec())


@pytest.mark.parametrize(
    ("nodes", "parameters", "reason"),
    [
        (["node3"], {"idmap config ad:range": "20000-999999"}, "could get other owners"),
        (["node2", "node3"], {"idmap config ad : backend": "tdb"}, "could get other owners"),
        (["node2"], {"idmap config ad : backend": "sss"}, "outside Samba"),
        (["node2"], {"server role": "active directory domain controller"}, "would lose its membership"),
        (["node3"], {"realm": "OTHER.ORG"}, "would lose its membership"),
    ],
)
def test_setup_refuses_to_change_ids_or_memberships(nodes: list[str], parameters: dict, reason: str) -> None:
    facts = changed(ONE_MEMBER, *nodes, samba=replace(MEMBER_SAMBA, global_parameters=MEMBERSHIP | parameters))
    with pytest.raises(InvalidInput) as caught:
        plan_set_up_smb(facts, SPEC, join_spec())
    assert reason in caught.value.hint


@pytest.mark.parametrize(("backend", "is_probed"), [("rid", True), ("ad", False)])
def test_login_is_probed_only_if_the_computer_has_an_id(backend: str, is_probed: bool) -> None:
    node = ShareNode("node1", global_parameters=MEMBERSHIP | {"idmap config ad : backend": backend})
    assert any(probe.kind == LOGIN_PROBE for probe in domain_probes(node, 445)) is is_probed


def shared_undos(plan: Plan) -> dict[str, str]:
    """Return the title of the step whose undo reverses another one, by the title of that one."""
    latest: dict[str, str] = {}
    titles = {}
    for step in plan.steps:
        if step.undo_command:
            latest[step.node] = step.title
        elif step.shares_earlier_undo:
            titles[step.title] = latest[step.node]
    return titles


def test_rollback_covers_the_steps_that_it_reverses() -> None:
    dns = "Enter the floating addresses in DNS as nas.ad.example.com"
    assert shared_undos(join()) == {
        dns: "Join AD.EXAMPLE.COM with the computer account NAS",
        "Enable winbind and restart Samba": "Configure Samba as a domain member",
    }
    assert not shared_undos(join(JOINED, reuses_account=True))
    setup = plan_set_up_smb(ONE_MEMBER, SPEC, replace(join_spec(), updates_dns=False))
    assert set(shared_undos(setup).values()) == {"Back up the configuration and users of Samba"}


@pytest.mark.parametrize(
    ("answers", "expected", "holds"),
    [
        ([[], None], "none", True),
        ([None, None], "none", False),
        ([[], ["192.0.2.1"]], "none", False),
        ([[], ["192.0.2.1"]], "192.0.2.1", True),
        ([[], []], "2001:db8::1", False),
    ],
)
def test_dns_check_needs_an_answer_that_proves_it(answers: list, expected: str, holds: bool) -> None:
    script: dict[str, Any] = {"__name__": "locate"}
    exec(resource_text("share", "domain", "locate.py"), script)
    script["resolve"] = lambda server, _name, _record_type: answers[server]
    assert script["has_addresses"]({"dns_servers": [0, 1]}, "nas", (expected,)) is holds


def test_unreadable_configuration_is_not_taken_for_a_standalone_server() -> None:
    assert not read_domain_status(Mock(), UNJOINED, Job("status")).domain
    with pytest.raises(NasError, match="cannot be read on any node"):
        read_domain_status(Mock(), with_nodes(UNJOINED, *NODES, config_error="timed out"), Job("status"))


@pytest.mark.parametrize(
    ("users", "advisory"),
    [
        (("@AD\\staff",), [False]),
        (("@AD\\staff", "AD\\carol"), [False, True]),
        (("@AD\\staff", "alice"), [True]),
        (("alice", "%S"), []),
    ],
)
def test_unknown_name_fails_a_share_only_if_nobody_else_is_admitted(
    users: tuple[str, ...], advisory: list[bool]
) -> None:
    probes = domain_name_probes(JOINED.nodes[0], share("office", users=users))
    assert [probe.is_advisory for probe in probes] == advisory


def test_only_new_names_can_stop_an_edit() -> None:
    state = replace(JOINED, shares=(share("office", users=("AD\\gone",)),))
    assert not plan_edit_share(state, "office", {"comment": "Office"}, "lab").steps[-1].precondition
    assert plan_edit_share(state, "office", {"readers": ("AD\\new",)}, "lab").steps[0].precondition
