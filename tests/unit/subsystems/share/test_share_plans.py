"""Plans for SMB shares, sessions and addresses."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError, NotFound
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.ctdb.plans import plan_move_address
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions.plans import plan_close_file, plan_close_session
from nasclustergui.subsystems.share.smb.connect import connection_texts
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_delete_share, plan_edit_share
from tests.support.shares import NODE, NODE_DOWN, NODES, OFFICE, STANDALONE, UNHEALTHY, with_nodes

SPEC = ShareSpec("new", "files", directory="new")
IN_DOMAIN = with_nodes(
    OFFICE, *NODES, global_parameters={**NODE.global_parameters, "security": "ADS", "realm": "EXAMPLE.ORG"}
)


def create(state: ShareState = OFFICE, **changes: Any) -> Plan:
    return plan_create_share(state, replace(SPEC, **changes), "lab")


def stored(plan: Plan) -> dict[str, str]:
    (change,) = (step.file_change for step in plan.steps if step.file_change)
    return dict(line.split(" = ", 1) for line in change.new.decode().splitlines())


def edit(share: SmbShare, **changes: Any) -> dict[str, str]:
    state = replace(OFFICE, shares=(replace(share, nodes=NODES),))
    return stored(plan_edit_share(state, share.name, changes, "lab"))


@pytest.mark.parametrize("field", ["name", "comment", "directory", "users", "readers", "networks"])
@pytest.mark.parametrize("text", ["a\nguest ok = yes", "a\rb", "%U", "a\\", 'a"b', "a  b", " a", "\udcff", "ü" * 200])
def test_text_that_samba_would_interpret_is_refused(field: str, text: str) -> None:
    with pytest.raises(InvalidInput) as refusal:
        create(IN_DOMAIN, **{field: (text,) if field.endswith("s") else text})
    assert refusal.value.field == field


@pytest.mark.parametrize(
    "changes",
    [
        *({"name": name} for name in ("", "GLOBAL", "glo bal", "a]", "[a", "*", "-x", "IPC$")),
        *({"directory": path} for path in ("..", "a/../../etc", ".ctdb", "a//b")),
        *({"networks": (network,)} for network in ("", "ALL", "10.0.0.1/24", "10.0.0.0/0.0.0.255", "fe80::1%eth0")),
        *({"users": (user,)} for user in ("", "@", "root", "@nobody")),
        {"volume": "old"},
        {"guest": True, "users": ("bob",)},
    ],
    ids=str,
)
def test_invalid_share_is_refused(changes: dict[str, Any]) -> None:
    with pytest.raises(InvalidInput):
        create(**changes)


@settings(derandomize=True, max_examples=150, deadline=None)
@given(st.text("aü '\"%[]\n\\;#=,@", max_size=5), st.sampled_from(["comment", "users"]))
def test_accepted_text_reads_back_exactly(text: str, field: str) -> None:
    changes = {field: (text,) if field == "users" else text}
    try:
        parameters = stored(create(IN_DOMAIN, **changes))
    except InvalidInput:
        return
    if field == "users":
        changes = {field: tuple(dict.fromkeys(name.strip() for name in text.split(",") if name.strip()))}
    assert share_spec(SmbShare("new", parameters, volume="files", directory="new")) == replace(SPEC, **changes)


def test_existing_name() -> None:
    with pytest.raises(AlreadyInEffect):
        create(name="team", directory="/team/", previous_versions=True)
    with pytest.raises(NameTaken):
        create(name="Te am")


def test_only_a_new_mount_needs_all_nodes() -> None:
    assert create(NODE_DOWN).nodes == ("node1",)
    assert create(volume="media").nodes == NODES
    with pytest.raises(InvalidInput, match="cannot be read: node3"):
        create(NODE_DOWN, volume="media")


def test_module_that_a_node_lacks_is_refused() -> None:
    state = with_nodes(OFFICE, "node3", vfs_modules=("default",))
    with pytest.raises(InvalidInput, match="glusterfs_fuse is not installed"):
        create(state)
    with pytest.raises(InvalidInput, match="recycle is not installed"):
        plan_edit_share(state, "team", {"recycle_bin": True}, "lab")


def test_new_share_keeps_global_modules_but_not_global_guest_access() -> None:
    defaults = {
        **NODE.global_parameters,
        "vfs objects": "fruit streams_xattr",
        "guest ok": "Yes",
        "veto files": "/*.exe/",
    }
    parameters = stored(create(with_nodes(OFFICE, *NODES, global_parameters=defaults), directory="/", recycle_bin=True))
    assert parameters["vfs objects"] == "recycle fruit streams_xattr glusterfs_fuse"
    assert (parameters["guest ok"], parameters["veto files"]) == ("no", "/*.exe/.ctdb/.nascluster-probe/")


@pytest.mark.parametrize(
    ("parameters", "changes", "warns"),
    [
        ({}, {"common_group": True}, True),
        ({"force group": "users"}, {"common_group": False}, True),
        ({"force group": "users"}, {"comment": "Hello"}, False),
    ],
)
def test_changing_the_common_group_warns_that_permissions_are_kept(
    parameters: dict[str, str], changes: dict[str, Any], warns: bool
) -> None:
    state = replace(OFFICE, shares=(SmbShare("x", {"path": "/srv/x", **parameters}, nodes=NODES),))
    plan = plan_edit_share(state, "x", changes, "lab")
    titles = [consequence.title for consequence in plan.consequences]
    assert ("The permissions of /srv/x and its files are not changed" in titles) == warns
    assert {step.command.argv[0] for step in plan.steps[1:]} <= {"smbcontrol"}


def test_edit_keeps_what_others_configured() -> None:
    foreign = {"path": "/x/%U", "valid users": "%S, +staff", "vfs objects": "recycle", "recycle:repository": "Trash"}
    assert edit(SmbShare("x", foreign), comment="Hello") == foreign | {"comment": "Hello"}


def test_edit_admits_no_reader_that_had_no_access() -> None:
    share = SmbShare("x", {"valid users": "alice", "read list": "@interns"})
    assert edit(share, users=("alice", "bob"))["valid users"] == "alice bob"


def test_removing_readers_neither_opens_the_share_nor_lets_them_write() -> None:
    assert edit(OFFICE.require_share("sales"), readers=())["valid users"] == "@sales"
    with pytest.raises(InvalidInput, match="Name the users"):
        edit(SmbShare("x", {"valid users": "bob", "read list": "bob", "read only": "no"}), readers=())


def test_lifting_a_global_restriction_overrides_it() -> None:
    assert edit(SmbShare("x", {}, inherited_parameters={"hosts allow": "10."}), networks=()) == {"hosts allow": ""}


def test_configuration_files_are_left_alone() -> None:
    with pytest.raises(InvalidInput, match="own Samba configuration"):
        edit(SmbShare("x", {}, in_registry=False), comment="Hello")
    with pytest.raises(InvalidInput, match="not clustered"):
        create(STANDALONE)
    with pytest.raises(InvalidInput, match="node2 does not load shares"):
        create(with_nodes(OFFICE, "node2", global_parameters={"clustering": "Yes"}))


def test_unreadable_is_not_taken_for_gone() -> None:
    state = with_nodes(replace(OFFICE, shares=(), sessions=()), *NODES, config_error="hung", sessions_error="hung")
    for make_plan in (plan_delete_share, plan_close_session, plan_close_file):
        with pytest.raises(NasError) as error:
            make_plan(state, "sales", "lab")
        assert not isinstance(error.value, NotFound | AlreadyInEffect)


def test_deletion_names_users_and_their_unsaved_files() -> None:
    assert "budget.ods" in plan_delete_share(OFFICE, "SALES", "lab").consequences[0].text
    assert plan_delete_share(OFFICE, "team", "lab").consequences[0].text == "Connected: alice (10.20.0.57)."


def test_closing_a_file_spares_the_clients_other_shares() -> None:
    (step,) = plan_close_file(OFFICE, "4711-7", "lab").steps
    assert (step.node, str(step.command)) == ("node2", "smbcontrol -- 815 close-share sales")


def test_address_moves_only_to_a_healthy_node() -> None:
    with pytest.raises(InvalidInput, match="node3 cannot take over"):
        plan_move_address(UNHEALTHY, "10.20.0.202", "node3", "lab")


def test_connection_texts_are_quoted_for_each_system() -> None:
    assert connection_texts(SmbShare("Büro $1", {}), "fd00::1") == {
        "Windows": r"\\fd00--1.ipv6-literal.net\Büro $1",
        "macOS": "smb://[fd00::1]/B%C3%BCro%20%241",
        "Linux": "sudo mount -t cifs '//fd00::1/Büro $1' /mnt -o username=$USER,uid=$USER",
    }
