"""A new user inherits nothing from a deleted user of the same name."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.accounts import id_reservation
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, SambaAccount
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import SharePurpose
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.recovery.later_accounts import skip_ids_steps
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.users.import_plans import plan_import_users
from nasclustergui.subsystems.share.users.plans import plan_add_user
from nasclustergui.subsystems.share.users.user_list import parse_user_list
from tests.support.shares import ALICE, BOB, MOUNT, NODE, NODES, OFFICE, share, with_nodes

BOB_DELETED = with_nodes(OFFICE, *NODES, samba_accounts=(SambaAccount("alice"),))
FORMER = "former-2002-bob"


def create(state: ShareState, **options: object) -> Plan:
    return plan_add_user(state, "bob", Secret("Anvil-77"), "lab", **options)


def import_list(state: ShareState, *, is_same_person: bool = False, uid: object = "") -> Plan:
    users = parse_user_list(f"User,Password,UID\nBob,Anvil-77,{uid}".encode())
    return plan_import_users(state, users, "lab", are_same_people=is_same_person)


def commands(plan: Plan, *programs: str) -> list[str]:
    argvs = (step.command.argv for step in plan.steps if step.node == "node1")
    return [" ".join(argv) for argv in argvs if argv[0] in programs]


def with_parameters(**parameters: str) -> ShareState:
    named = {name.replace("_", " "): value for name, value in parameters.items()}
    return replace(BOB_DELETED, shares=(replace(share("hr"), parameters={**share("hr").parameters, **named}),))


each_way = pytest.mark.parametrize("plan", [create, import_list])


@each_way
def test_deleted_user_is_renamed_before_the_new_one_gets_a_new_id(plan) -> None:
    rename, rename_group, add = commands(plan(BOB_DELETED), "usermod", "groupmod", "useradd")
    assert (rename, rename_group) == (f"usermod --login {FORMER} -- bob", f"groupmod --new-name {FORMER} -- bob")
    assert add.startswith("useradd --uid 2005 --gid 2005")
    assert "SMB share sales" not in str(plan(BOB_DELETED).access_changes)


@each_way
@pytest.mark.parametrize("request_", [{"is_same_person": True}, {"uid": 2002}])
def test_same_person_keeps_everything(plan, request_) -> None:
    planned = plan(BOB_DELETED, **request_)
    assert len(planned.steps) == 1
    assert "bob → SMB share sales" in str(planned.access_changes)


@each_way
def test_entries_of_shares_follow_the_deleted_user(plan) -> None:
    state = with_parameters(valid_users='"Bob","AD\\bob" "big bob" bobby', admin_users="@bob", force_user="bob")
    assert commands(plan(state), "net") == [
        f'net conf setparm -- hr valid users "{FORMER}","AD\\bob" "big bob" bobby',
        f"net conf setparm -- hr admin users @{FORMER}",
        f"net conf setparm -- hr force user {FORMER}",
    ]


@each_way
def test_what_cannot_be_renamed_refuses_the_name(plan) -> None:
    in_file = replace(share("hr", users=("bob",)), in_registry=False)
    unmounted = with_nodes(BOB_DELETED, *NODES, mounts=(replace(MOUNT, is_mounted=False),))
    with_login = with_nodes(BOB_DELETED, "node2", users=(ALICE, replace(BOB, has_shell=True)))
    for state in (replace(BOB_DELETED, shares=(in_file,)), unmounted, with_login):
        with pytest.raises(InvalidInput):
            plan(state)


def test_repeated_import_completes_its_own_users() -> None:
    groups = tuple(replace(group, members=("bob",)) if group.name == "bob" else group for group in NODE.groups)
    planned = import_list(with_nodes(BOB_DELETED, *NODES, groups=groups))
    assert commands(planned, "usermod", "useradd") == []
    assert [step.node for step in planned.steps if "gpasswd --delete" in str(step.command)] == list(NODES)
    assert "--groups bob" in commands(import_list(BOB_DELETED), "useradd")[0]


def test_new_node_gets_the_deleted_users_unless_they_clash() -> None:
    def created(node: ShareNode) -> list[str]:
        steps = copy_accounts_steps(BOB_DELETED, node)
        return [step.command.argv[-1] for step in steps if step.command.argv[0] == "useradd"]

    assert created(ShareNode("node4")) == ["alice", "bob"]
    assert created(ShareNode("node4", users=(LocalUser("service", 2002, 100),))) == ["alice"]


def test_cluster_restore_skips_the_ids_that_were_next() -> None:
    (step,) = skip_ids_steps(ShareNode("node1"), NODE)
    assert step.command.argv[-1] == "reserved-id-3005"
    assert skip_ids_steps(ShareNode("node1", groups=(LocalGroup("reserved-id-3005", 3005),)), NODE) == []


def rename_folders(plan: Plan, folder: Path, *, undo: bool = False) -> list[str]:
    """Run the plan's first step with the volume in `folder`, and list that."""
    step = plan.steps[0]
    program = (step.undo_command if undo else step.command).argv
    argv = [word.replace(f'"{MOUNT.path}"', '"/"').replace(MOUNT.path, str(folder)) for word in program]
    subprocess.run(argv, check=True)
    return sorted(str(path.relative_to(folder)) for path in folder.glob("*/*"))


SHARES = (
    share("homes", purpose=SharePurpose.HOMES),
    share("macs", purpose=SharePurpose.TIME_MACHINE),
    share("team"),
    SmbShare("own", {"path": f"{MOUNT.path}/own/of-%U/files"}, NODES, volume="files", directory="own/of-%U/files"),
)
FOLDERS = ["homes/bob", "macs/bob", "own/of-bob", "team/.recycle-bob", "team/bob"]


def test_folders_that_are_found_by_name_are_renamed(tmp_path: Path) -> None:
    for name in FOLDERS:
        (tmp_path / name).mkdir(parents=True)
    plan = create(replace(BOB_DELETED, shares=SHARES))
    renamed = [*(name.replace("bob", FORMER) for name in FOLDERS[:-1]), "team/bob"]
    assert rename_folders(plan, tmp_path) == rename_folders(plan, tmp_path) == renamed
    assert rename_folders(plan, tmp_path, undo=True) == FOLDERS


@pytest.mark.skipif(os.geteuid() != 0, reason="It changes a folder's owner.")
def test_folder_of_a_lost_account_is_renamed(tmp_path: Path) -> None:
    for name in FOLDERS[:2]:
        (tmp_path / name).mkdir(parents=True)
    os.chown(tmp_path / "homes/bob", 54321, 0)
    state = with_nodes(replace(BOB_DELETED, shares=SHARES), *NODES, users=(ALICE,), groups=(id_reservation(3005),))
    assert rename_folders(create(state), tmp_path) == ["homes/former-54321-bob", "macs/bob"]
