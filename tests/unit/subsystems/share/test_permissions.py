"""Editing ACLs, and the node's script on a temporary directory."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.permissions import (
    POSIX_DEFAULT,
    AclEntry,
    DomainAccountStatus,
    Operation,
    ShareLogin,
    UserIdentity,
)
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.permissions import editing
from nasclustergui.subsystems.share.permissions.effective_access import effective_access
from nasclustergui.subsystems.share.permissions.plans import plan_set_permissions
from nasclustergui.subsystems.share.permissions.share_rules import ShareRules
from nasclustergui.subsystems.share.storage.acl_storage import normalize_path
from tests.plans.share_permissions import POSIX_ACL, POSIX_FOLDER, SALES_SID, WINDOWS_ACL, WINDOWS_FOLDER
from tests.support.shares import NODE, OFFICE, share

CACHING_NODE = replace(NODE, long_mount_caches={mount.path: "entry-timeout=1" for mount in NODE.mounts})


def test_new_entry_does_not_lift_the_mask_for_others() -> None:
    masked = editing.with_mode(editing.with_entry(POSIX_ACL, AclEntry("user:2001", 7)), "750")
    acl = editing.with_entry(masked, AclEntry("user:2002", 7))
    rights = {entry.trustee: acl.masked_rights(entry) for entry in acl.entries}
    assert (rights["user:2001"], rights["group:"], rights["user:2002"], acl.mode) == (5, 5, 7, 0o2770)


def test_windows_entry_replaces_only_its_scope() -> None:
    own, inherited = WINDOWS_ACL.entries
    reading = AclEntry(SALES_SID, 0x1200A9)
    acl = editing.with_entry(WINDOWS_ACL, reading)
    assert acl.entries == (replace(own, flags=POSIX_DEFAULT), reading, inherited)
    assert editing.with_entry(acl, own) == WINDOWS_ACL
    assert editing.with_entry(acl, replace(own, is_denial=True)).entries[0] == AclEntry(SALES_SID, 0x301BF, 3, True)


@pytest.mark.parametrize("path", ["..", "a/../../b", "/.ctdb", "a\0"])
def test_path_outside_the_share_is_refused(path: str) -> None:
    with pytest.raises(InvalidInput):
        normalize_path(path)


def test_only_the_change_of_one_folder_can_be_undone() -> None:
    acl = editing.with_mode(POSIX_ACL, "700")
    assert undo_plan(plan_set_permissions(OFFICE, POSIX_FOLDER, acl, "lab"))
    assert not undo_plan(plan_set_permissions(OFFICE, POSIX_FOLDER, acl, "lab", recursive=True))
    nothing_inheritable = replace(WINDOWS_ACL, entries=(AclEntry(SALES_SID, 0x1F01FF),))
    with pytest.raises(InvalidInput, match="nobody could open"):
        plan_set_permissions(OFFICE, WINDOWS_FOLDER, nothing_inheritable, "lab", recursive=True)


def test_file_system_can_refuse_what_the_windows_acl_allows() -> None:
    login = ShareLogin(UserIdentity("alice", frozenset({SALES_SID})), share_acl=(AclEntry(SALES_SID, 0x1F01FF),))
    rules = ShareRules(share("sales", common_group=False), NODE, "alice")
    decisions = effective_access(rules, login, WINDOWS_FOLDER).decisions
    assert "allowed for @sales" in decisions[Operation.LIST].reason
    assert "other@ r-x, but wx is needed" in decisions[Operation.CREATE_FILES].reason


@pytest.mark.parametrize(
    ("node", "mode", "can_read"), [(CACHING_NODE, "774", True), (CACHING_NODE, "770", False), (NODE, "774", False)]
)
def test_listing_opens_a_folder_only_if_names_are_cached(node: ShareNode, mode: str, can_read: bool) -> None:
    login = ShareLogin(UserIdentity("alice", frozenset({SALES_SID})), share_acl=(AclEntry(SALES_SID, 0x1F01FF),))
    acls = {"/s": POSIX_ACL, "/s/a": editing.with_mode(POSIX_ACL, mode), "/s/a/file": POSIX_ACL}
    file = replace(POSIX_FOLDER, path="a/file", posix_acls=acls, is_folder=False)
    access = effective_access(ShareRules(share("sales", common_group=False), node, "alice"), login, file)
    assert access.decisions[Operation.READ].is_allowed is can_read
    assert "x on /s/a" in access.notes[0]


@pytest.mark.parametrize(
    ("node", "path", "can_list"), [(CACHING_NODE, "", False), (CACHING_NODE, "2027", True), (NODE, "2027", False)]
)
def test_listing_without_x(node: ShareNode, path: str, can_list: bool) -> None:
    acl = editing.with_mode(POSIX_ACL, "776")
    folder = replace(POSIX_FOLDER, path=path, acl=acl, posix_acls={"/": POSIX_ACL, "/folder": acl})
    login = ShareLogin(UserIdentity("alice", frozenset({SALES_SID})), share_acl=(AclEntry(SALES_SID, 0x1F01FF),))
    access = effective_access(ShareRules(share("sales", common_group=False), node, "alice"), login, folder)
    assert access.decisions[Operation.LIST].is_allowed is can_list


@pytest.mark.parametrize("status", DomainAccountStatus)
def test_status_of_a_domain_account_decides(status: DomainAccountStatus) -> None:
    user = UserIdentity("carol", frozenset({SALES_SID}), domain_status=status)
    login = ShareLogin(user, share_acl=(AclEntry(SALES_SID, 0x1F01FF),))
    access = effective_access(ShareRules(share("sales", common_group=False), NODE, "carol"), login, POSIX_FOLDER)
    assert access.decisions[Operation.CONNECT].is_allowed is (status in ("active", "unknown"))
    assert ("could not be read" in access.notes[0]) is (status == "unknown")


@pytest.mark.parametrize(
    ("lower_groups", "primary", "resolves_groups", "is_allowed"),
    [(86, 1, False, True), (87, 1, False, False), (87, 100, False, True), (87, 1, True, True)],
)
def test_bricks_get_a_limited_number_of_groups(
    lower_groups: int, primary: int, resolves_groups: bool, is_allowed: bool
) -> None:
    trustees = frozenset({SALES_SID, "group:100", *(f"group:{gid}" for gid in range(lower_groups))})
    user = UserIdentity("alice", trustees, primary_group=f"group:{primary}")
    login = ShareLogin(user, share_acl=(AclEntry(SALES_SID, 0x1F01FF),))
    node = replace(NODE, volumes=(PoolVolume("files", resolves_groups=resolves_groups),))
    access = effective_access(ShareRules(share("sales", common_group=False), node, "alice"), login, POSIX_FOLDER)
    assert access.decisions[Operation.CREATE_FILES].is_allowed is is_allowed


@pytest.mark.parametrize("entry", ["&netgroup", "%D\\%S"])
def test_access_is_not_guessed(entry: str) -> None:
    with pytest.raises(InvalidInput, match="cannot be determined"):
        ShareRules(share("sales", users=(entry,)), NODE, "alice").lookup_arguments()


def test_substituted_name_with_spaces_stays_one_entry() -> None:
    rules = ShareRules(share("Office Staff", users=("@AD\\%S",)), NODE, "AD\\carol")
    assert rules.lookup_arguments()[4:] == ("@AD\\Office Staff",)


def test_entry_that_cannot_be_looked_up_is_named() -> None:
    rules = ShareRules(share("sales", users=("alice",), readers=("@AD\\Interns",)), NODE, "alice")
    login = ShareLogin(user=None, share_acl=(), listed={"alice": "user:2001"})
    assert next(rules.notes(login)).endswith("were ignored: @AD\\Interns.")


def test_recursive_plan_says_that_the_group_changes() -> None:
    plan = plan_set_permissions(OFFICE, POSIX_FOLDER, POSIX_ACL, "lab", recursive=True, opens_narrower=True)
    assert plan.consequences[1].title.startswith("All subfolders and files get the group")
