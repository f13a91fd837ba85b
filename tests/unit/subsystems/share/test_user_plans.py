"""Plans for SMB users and groups."""

from dataclasses import replace

import pytest

from nasclustergui.console.plan_command import plan_lines
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.users import plans
from tests.support.shares import NODE, NODE_DOWN, NODES, OFFICE, with_nodes

PASSWORD = "tulip and anvil"


def add_user(state: ShareState = OFFICE, name: str = "carol", password: str = PASSWORD, **options: bool) -> Plan:
    return plans.plan_add_user(state, name, Secret(password), "lab", **options)


def new_ids(plan: Plan) -> dict[str, str]:
    return {step.node: step.command.argv[2] for step in plan.steps if step.command.argv[0] == "useradd"}


def test_password_is_only_sent_as_input() -> None:
    plan = add_user()
    assert PASSWORD not in "".join(
        [repr(plan), *plan_lines(plan), *(step.command.unmasked_command_line() for step in plan.steps)]
    )
    assert plan.steps[-1].command.stdin_with_secret() == f"{PASSWORD}\n".encode()


@pytest.mark.parametrize("name", ["", "a b", "a'", 'a"', "jörg", "%U", "[a", "a\n", "-r", "root", "sales", "a" * 33])
def test_unsuitable_name_is_refused(name: str) -> None:
    with pytest.raises(InvalidInput) as refusal:
        add_user(name=name)
    assert refusal.value.field == "name"


@pytest.mark.parametrize("password", ["", "line\nbreak", "ü" * 64])
def test_password_that_would_be_cut_is_refused(password: str) -> None:
    with pytest.raises(InvalidInput, match="A password must"):
        add_user(password=password)


def test_id_is_free_on_all_nodes_and_outside_the_domains_range() -> None:
    users = (*NODE.users, LocalUser("backup", uid=2999, gid=100))
    state = with_nodes(OFFICE, "node3", users=users, global_parameters={"idmap config * : range": "3000 - 7999"})
    assert new_ids(add_user(state)) == dict.fromkeys(NODES, "8000")


def test_same_person_keeps_the_unix_users_id_unless_another_has_it() -> None:
    state = with_nodes(OFFICE, "node2", users=(*NODE.users, LocalUser("carol", uid=1000, gid=100)))
    assert new_ids(add_user(state, is_same_person=True)) == {"node1": "1000", "node3": "1000"}
    with pytest.raises(InvalidInput, match="on node3, dave has the ID 1000"):
        add_user(with_nodes(state, "node3", users=(LocalUser("dave", uid=1000, gid=100),)), is_same_person=True)


def test_while_a_node_is_down_users_can_be_deleted_but_not_added() -> None:
    assert plans.plan_delete_user(NODE_DOWN, "bob", "lab").nodes == ("node1",)
    with pytest.raises(InvalidInput, match="node3"):
        add_user(NODE_DOWN)


def test_new_node_gets_users_groups_and_memberships() -> None:
    steps = copy_accounts_steps(OFFICE, ShareNode("node4"))
    assert [f"{step.command.argv[0]} {step.command.argv[2]}" for step in steps] == [
        *("groupadd 2001", "groupadd 2002", "groupadd 2003", "useradd 2001", "useradd 2002", "gpasswd alice")
    ]


def test_sync_does_not_restore_a_revoked_membership() -> None:
    state = with_nodes(OFFICE, "node1", groups=tuple(replace(group, members=()) for group in NODE.groups))
    with pytest.raises(AlreadyInEffect):
        plans.plan_sync_accounts(state, "lab")


@pytest.mark.parametrize("name", ["sales", "users", "alice"])
def test_group_in_use_is_not_deleted(name: str) -> None:
    with pytest.raises(InvalidInput):
        plans.plan_delete_group(OFFICE, name, "lab")
