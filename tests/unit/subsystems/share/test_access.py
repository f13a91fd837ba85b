"""Who reaches the shares' files, and what plans say about it."""

from dataclasses import replace
from functools import partial
from typing import Any

import pytest

from nasclustergui.core.access.model import Rights
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan, Risk, required_confirmation
from nasclustergui.core.plan_json import from_json, parse_plan, plan_data, undo_plan_json
from nasclustergui.core.profile import Environment
from nasclustergui.core.script import consequence_lines
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.share.access.consequences import access_consequences
from nasclustergui.subsystems.share.access.grants import other_routes, share_grants
from nasclustergui.subsystems.share.access.health import access_problems
from nasclustergui.subsystems.share.access.prediction import with_accounts
from nasclustergui.subsystems.share.config.accounts import AccountState, id_reservation, smb_groups
from nasclustergui.subsystems.share.config.admission import nobody_admitted_reason
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, LoginRefusal, SambaAccount
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport, NfsServer, NfsState, Squash
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import AclEntry, Permissions
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.parse.permissions import parse_share_acls
from nasclustergui.subsystems.share.permissions.closing_plans import plan_close_to_others
from nasclustergui.subsystems.share.permissions.editing import with_entry
from nasclustergui.subsystems.share.permissions.gains import directory_gains
from nasclustergui.subsystems.share.permissions.plans import plan_set_permissions
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_edit_share
from nasclustergui.subsystems.share.users import plans as users
from tests.support.shares import DOMAIN_MEMBERS, NODE, NODES, OFFICE, PROFILE, share, with_mode, with_nodes

PRODUCTION = replace(PROFILE, environment=Environment.PROD)
SALES = with_mode(share("sales", users=("@sales",)), 0o2770)
NOBODY = LocalUser("nobody", uid=65534, gid=65534)
STATE = with_nodes(replace(OFFICE, shares=(SALES,)), *NODES, users=(*NODE.users, NOBODY))


def printed(plan: Plan) -> str:
    return "\n".join(consequence_lines(replace(plan, consequences=plan.access_changes, effect="")))


def with_export(state: ShareState = STATE, **settings: Any) -> ShareState:
    config = NfsConfig((NfsExport("all", "files", **{"read_only": ("10.20.0.0/24",), **settings}),))
    return replace(state, nfs=NfsState((NfsServer("node1", config=config),)))


def with_parameters(parameters: dict[str, str]) -> ShareState:
    return replace(STATE, shares=(replace(SALES, parameters={**SALES.parameters, **parameters}),))


def direct_rights(state: ShareState) -> dict[str, Rights]:
    return {grant.principal.name: grant.rights for grant in share_grants(state) if grant.is_direct}


def test_widening_is_named_and_not_safe_but_needs_no_confirmation() -> None:
    plan = users.plan_edit_group(STATE, "sales", "lab", add=("bob",))
    assert "• bob → SMB share sales (read and write" in printed(plan)
    assert "alice" not in printed(plan)
    assert (plan.risk, required_confirmation(plan, PRODUCTION)) == (Risk.CAUTION, "")
    assert parse_plan(plan_data(plan)).consequences == plan.consequences


@pytest.mark.parametrize(("networks", "name"), [((), "sales"), (("10.20.0.0/24",), "")])
def test_only_opening_to_everyone_needs_confirmation(networks: tuple[str, ...], name: str) -> None:
    plan = plan_edit_share(STATE, "sales", {"users": (), "guest": True, "networks": networks}, "lab")
    assert "Anyone at" in printed(plan)
    assert required_confirmation(plan, replace(PROFILE, environment=Environment.TEST)) == name


@pytest.mark.parametrize("changes", [{"comment": "x"}, {"users": ("alice",)}, {"networks": ("10.20.0.0/24",)}])
def test_change_that_affects_nobody_stays_safe(changes: dict[str, Any]) -> None:
    assert plan_edit_share(STATE, "sales", changes, "lab").risk is Risk.SAFE


def test_taking_access_away_closes_sessions_unless_they_are_to_be_kept() -> None:
    for keep in (False, True):
        disabling = users.plan_set_user_state(STATE, "alice", AccountState.DISABLED, "lab", keep_sessions=keep)
        assert undo_plan(disabling)
        for plan in (
            disabling,
            users.plan_edit_group(STATE, "sales", "lab", remove=("alice",), keep_sessions=keep),
            plan_edit_share(STATE, "sales", {"read_only": True}, "lab", keep_sessions=keep),
            plan_edit_share(STATE, "sales", {"networks": ("10.9.0.0/16",)}, "lab", keep_sessions=keep),
        ):
            assert ("smbcontrol" in plan.steps[-1].command_text) is not keep
            assert ("budget.ods" in printed(plan)) is not keep
            assert not required_confirmation(plan, PRODUCTION)


def test_undo_names_who_regains_access() -> None:
    for plan in (
        users.plan_set_user_state(STATE, "alice", AccountState.DISABLED, "lab"),
        users.plan_edit_user(STATE, "alice", "lab", is_enabled=False),
        users.plan_edit_user(STATE, "alice", "lab", leave=("sales",)),
        users.plan_edit_group(STATE, "sales", "lab", remove=("alice",)),
    ):
        undo = from_json(undo_plan_json(plan))
        assert "• alice → SMB share sales (read and write" in printed(undo)
        assert undo.risk is not Risk.SAFE


def test_redo_from_the_audit_log_names_the_gain_again() -> None:
    plan = users.plan_edit_group(STATE, "sales", "lab", add=("bob",))
    undo = from_json(undo_plan_json(plan))
    assert printed(undo) == ""
    assert printed(from_json(undo_plan_json(undo))) == printed(plan)


def test_new_restricted_share_is_closed_and_names_the_other_routes() -> None:
    spec = ShareSpec("legal", "files", "legal", users=("Alice, bob",))
    plan = plan_create_share(with_export(), spec, "lab", accepted=(NfsRisk.BYPASS,))
    words = {word for step in plan.steps for word in step.command.argv}
    assert {"2770", "create mask = 0770", "directory mask = 0770", "valid users = alice bob"} <= words
    assert "route: NFS export /all" in "".join(consequence_lines(plan))


def test_repeated_creation_accepts_the_share_of_an_earlier_release() -> None:
    earlier = with_parameters({"create mask": "0775", "directory mask": "0775"})
    with pytest.raises(AlreadyInEffect):
        plan_create_share(earlier, ShareSpec("sales", "files", "sales", users=("@sales",)), "lab")


@pytest.mark.parametrize(("sudoers", "is_removed"), [((), True), (("intern",), False)])
def test_login_in_the_common_group_leaves_it(sudoers: tuple[str, ...], is_removed: bool) -> None:
    groups = [LocalGroup("users", 100, ("intern",)), LocalGroup("sudo", 27, sudoers)]
    state = with_accounts(STATE, groups, users=[LocalUser("intern", uid=1500, gid=1500, has_shell=True)])
    titles = {step.title for step in plan_close_to_others(state, "sales", "lab").steps}
    assert ("Remove intern from group users" in titles) == is_removed
    assert ("share/access/logins" in {problem.key for problem in access_problems(state)}) == is_removed


def test_earlier_permissions_of_a_subfolder_name_who_gains() -> None:
    closed = with_mode(SALES, 0o2700).folder_acl
    gains = directory_gains(STATE, "files", "sales/board", before=closed, after=SALES.folder_acl)
    assert [(gain.principal.name, gain.resource.name) for gain in gains] == [("alice", "sales/board")]


def test_share_with_others_inside_is_not_closed() -> None:
    with pytest.raises(InvalidInput, match="/all"):
        plan_close_to_others(with_export(directory="sales/public"), "sales", "lab")


@pytest.mark.parametrize(
    ("settings", "is_reported"),
    [
        ({}, True),
        ({"directory": "sales/2027"}, True),
        ({"directory": "sales2"}, False),
        ({"squash": Squash.ALL}, False),
        ({"squash": Squash.ALL, "anonymous_gid": 100}, True),
    ],
)
def test_export_around_a_restriction_is_reported(settings: dict[str, Any], is_reported: bool) -> None:
    assert bool(list(access_problems(with_export(**settings)))) is is_reported


@pytest.mark.parametrize(
    ("allowed", "is_reported"), [("*", True), ("node1,10.20.*", True), ("node1,10.20.0.12", False)]
)
def test_volume_that_a_network_can_mount_is_reported(allowed: str, is_reported: bool) -> None:
    state = with_nodes(STATE, *NODES, volumes=(PoolVolume("files", access_options={"auth.allow": allowed}),))
    assert bool(list(access_problems(state))) is is_reported


def test_lifting_a_read_only_exception_or_a_squash_is_a_gain() -> None:
    limited = with_export(read_write=("10.0.0.0/8",))
    for wider in (with_export(read_write=("10.0.0.0/8",), read_only=()), with_export(squash=Squash.NONE)):
        assert list(access_consequences(limited, wider))
    assert not list(access_consequences(limited, with_export(squash=Squash.ALL)))


def test_login_in_the_common_group_is_a_route() -> None:
    admin = LocalUser("admin", uid=1000, gid=100, has_shell=True)
    routes = other_routes(with_nodes(STATE, "node2", users=(*NODE.users, admin)), SALES)
    assert [grant.principal.name for grant in routes if grant.route == "node-login"] == ["admin"]


@pytest.mark.parametrize("parameters", [{"valid users": "&staff"}, {"read list": "%G"}, {"guest only": "yes"}])
def test_what_cannot_be_evaluated_is_not_checked(parameters: dict[str, str]) -> None:
    assert direct_rights(with_parameters(parameters)) == {"": Rights.NOT_CHECKED}


def test_domain_accounts_are_listed_as_the_share_names_them() -> None:
    state = replace(DOMAIN_MEMBERS, shares=(share("hr", users=("@LAB\\hr",), readers=("LAB\\eve",)),))
    assert direct_rights(state) == {"@LAB\\hr": Rights.READ_WRITE, "LAB\\eve": Rights.READ}


def test_folder_permissions_name_who_gains() -> None:
    closed = with_mode(SALES, 0o700).folder_acl
    folder = Permissions("team", "board", "node1", closed, posix_acls={})
    plan = plan_set_permissions(OFFICE, folder, with_entry(closed, AclEntry("group:2003", 5)), "lab")
    assert "• alice → SMB share team/board (read-only" in printed(plan)
    assert "bob" not in printed(plan)
    opened = replace(folder, acl=with_entry(closed, AclEntry("group:2003", 5)))
    assert printed(undo_plan(plan_set_permissions(OFFICE, opened, closed, "lab"))) == printed(plan)


@pytest.mark.parametrize(
    ("entries", "is_refused"),
    [
        ("S-1-1-0:DENIED/0x0/FULL", True),
        ("S-1-22-1-2002:ALLOWED/0x0/FULL", True),
        ("S-1-22-2-2003:ALLOWED/0x0/RW", False),
        ("S-1-5-32-545:ALLOWED/0x0/READ", False),
        ("S-1-5-32-545:DENIED/0x0/FULL\nACL:S-1-1-0:ALLOWED/0x0/FULL", False),
        ("S-1-1-0:DENIED/0x8/FULL", False),
    ],
)
def test_share_permissions_that_refuse_everybody(entries: str, is_refused: bool) -> None:
    acl = parse_share_acls(f"[sales]\nREVISION:1\nOWNER:\nACL:{entries}\n\n").get("sales")
    assert ("sharesec" in nobody_admitted_reason(STATE, replace(SALES, share_acl=acl))) is is_refused


def test_expired_password_is_an_outage_that_a_new_one_ends() -> None:
    state = with_nodes(
        STATE, *NODES, samba_accounts=(SambaAccount("alice", login_refusal=LoginRefusal.PASSWORD_EXPIRED),)
    )
    assert "alice (Password expired)" in nobody_admitted_reason(state, SALES)
    assert "alice → SMB share sales" in printed(users.plan_change_password(state, "alice", Secret("new one"), "lab"))


def test_leftovers_of_a_deleted_user_are_named_and_can_be_removed() -> None:
    state = with_nodes(STATE, *NODES, samba_accounts=())
    add = partial(users.plan_add_user, state, "alice", Secret("new one"), "lab")
    assert "Groups: sales" in printed(add(is_same_person=True))
    assert "alice → SMB share sales" not in printed(add())
    assert users.plan_edit_group(state, "sales", "lab", remove=("alice",)).nodes == NODES


def test_reserved_id_is_hidden_skipped_and_copied() -> None:
    state = with_nodes(STATE, *NODES, groups=(*NODE.groups, id_reservation(2005)))
    assert smb_groups(state) == smb_groups(STATE)
    assert "2006" in users.plan_add_group(state, "new", (), "lab").steps[0].command.argv
    assert "reserved-id-2005" in copy_accounts_steps(state, ShareNode("node4"))[-1].command.argv


def test_password_in_another_encoding_is_explained() -> None:
    password = Secret("Grüße".encode("cp1252").decode(errors="surrogateescape"))
    with pytest.raises(InvalidInput, match="UTF-8"):
        users.plan_change_password(STATE, "alice", password, "lab")
