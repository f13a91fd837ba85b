"""Who is listed on the People page, which shares each one can use, and what they own."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.access.changes import added_grants, gain_consequences
from nasclustergui.core.access.model import PrincipalKind, Rights, Route
from nasclustergui.core.job import Job
from nasclustergui.core.usage import EntryKind, UsageEntry, UsageReport
from nasclustergui.machines.usage.history import keep_report
from nasclustergui.subsystems.share.access.consequences import access_consequences
from nasclustergui.subsystems.share.access.grants import share_grants
from nasclustergui.subsystems.share.access.prediction import users_with_changes, with_accounts
from nasclustergui.subsystems.share.config.admission import nobody_admitted_reason
from nasclustergui.subsystems.share.model.accounts import LocalGroup, SambaAccount
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.parse.permissions import parse_folder_acl
from nasclustergui.subsystems.share.users.listing import list_groups, list_people
from nasclustergui.subsystems.share.users.shares import ShareAccess, find_share_access
from nasclustergui.subsystems.share.users.space import OwnedFiles, list_home_folders, read_owned_files
from tests.support import home_folder_states
from tests.support.people_states import IN_DOMAIN
from tests.support.shares import NODES, OFFICE, PROFILE, share, with_mode, with_nodes


def access_of(state: ShareState, key: str) -> dict[str, ShareAccess]:
    listed = next(listed for listed in (*list_people(state), *list_groups(state)) if listed.key == key)
    return {access.share: access for access in find_share_access(state, listed, Job("test"))}


def rights_of(state: ShareState, key: str) -> dict[str, Rights]:
    return {name: access.grant.rights for name, access in access_of(state, key).items()}


def with_lists(**lists: str) -> SmbShare:
    parameters = {name.replace("_", " "): value for name, value in lists.items()}
    return replace(share("team"), parameters={**share("team").parameters, **parameters})


def test_share_names_the_entry_that_grants_or_limits_it() -> None:
    alice = access_of(OFFICE, "alice")
    assert (alice["sales"].grant.rights, alice["sales"].granted_by) == (Rights.READ_WRITE, ("@sales",))
    assert (alice["team"].admits_all_users, alice["team"].granted_by) == (True, ())
    bob = access_of(OFFICE, "bob")["sales"]
    assert (bob.grant.rights, bob.granted_by, bob.limited_by) == (Rights.READ, ("bob",), ("bob",))


@pytest.mark.parametrize(
    "lists",
    [
        {"valid_users": "@SALES"},
        {"valid_users": "bob", "write_list": "alice"},
        {"invalid_users": "@sales"},
        {"read_list": "+sales bob", "write_list": "alice"},
        {"read_only": "yes", "write_list": "@bob"},
        {"available": "no"},
    ],
)
@pytest.mark.parametrize("name", ["alice", "bob"])
def test_rights_are_those_of_the_access_page(lists: dict[str, str], name: str) -> None:
    state = replace(OFFICE, shares=(with_lists(**lists),))
    direct = (grant for grant in share_grants(state) if grant.route is Route.SMB)
    own = [grant for grant in direct if (grant.principal.kind, grant.principal.name) == (PrincipalKind.USER, name)]
    assert rights_of(state, name) == {grant.through: grant.rights for grant in own}
    in_domain = with_nodes(state, *NODES, global_parameters=IN_DOMAIN.nodes[0].global_parameters)
    assert rights_of(in_domain, name) == rights_of(state, name)


@pytest.mark.parametrize("lists", [{"valid_users": "@interns"}, {"force_user": "bob", "force_group": ""}])
def test_plan_for_one_person_names_the_same_gains_as_a_full_comparison(lists: dict[str, str]) -> None:
    acl = parse_folder_acl({"uid": 0, "gid": 2004, "mode": 0o2770, "acl": ()})
    before = replace(OFFICE, shares=(replace(with_lists(**lists), folder_acl=acl),))
    after = with_accounts(before, [LocalGroup("interns", 2004, ("bob",))])
    assert users_with_changes(before, after) == (None if "force_user" in lists else {"bob"})
    (expected,) = gain_consequences(added_grants(share_grants(before), share_grants(after)))
    assert list(access_consequences(before, after)) == [expected]


def test_folder_rights_are_given_only_if_they_were_read() -> None:
    assert access_of(OFFICE, "alice")["team"].grant.folder_rights is None
    closed = replace(OFFICE, shares=(with_mode(share("team"), 0o2750),))
    assert access_of(closed, "alice")["team"].grant.folder_rights is Rights.READ


def test_cached_result_follows_the_share_and_the_accounts() -> None:
    assert not nobody_admitted_reason(OFFICE, with_lists(valid_users="bob"))
    assert nobody_admitted_reason(OFFICE, with_lists(valid_users="@interns"))
    joined = with_accounts(OFFICE, [LocalGroup("interns", 2004, ("bob",))])
    assert not nobody_admitted_reason(joined, with_lists(valid_users="@interns"))


def test_variable_in_a_list_is_not_checked() -> None:
    assert rights_of(replace(OFFICE, shares=(with_lists(valid_users="%S"),)), "alice") == {"team": Rights.NOT_CHECKED}


def test_disabled_person_has_no_share() -> None:
    for state in (OFFICE, IN_DOMAIN):
        assert not access_of(
            with_nodes(state, *NODES, samba_accounts=(SambaAccount("alice", is_disabled=True),)), "alice"
        )


def test_group_has_the_shares_that_name_it() -> None:
    assert rights_of(OFFICE, "@sales") == {"sales": Rights.READ_WRITE}
    assert rights_of(OFFICE, "@interns") == {}
    assert rights_of(replace(OFFICE, shares=(with_lists(invalid_users="@interns"),)), "@interns") == {
        "team": Rights.NONE
    }


def test_domain_people_are_those_who_are_connected_or_named() -> None:
    people = {listed.key: (listed.domain, listed.session_count) for listed in list_people(IN_DOMAIN)}
    assert people == {"alice": ("", 0), "bob": ("", 0), "ad\\carol": ("AD.EXAMPLE", 1), "ad\\dave": ("AD.EXAMPLE", 1)}
    assert [listed.account.samba_name for listed in list_groups(IN_DOMAIN) if listed.domain] == ["@AD\\Office Staff"]


def test_membership_of_a_domain_group_is_not_assumed() -> None:
    assert rights_of(IN_DOMAIN, "ad\\carol") == {"board": Rights.READ_WRITE, "office": Rights.NOT_CHECKED}
    assert rights_of(IN_DOMAIN, "ad\\dave") == {"office": Rights.NOT_CHECKED}
    assert rights_of(IN_DOMAIN, "alice") == {}
    assert rights_of(IN_DOMAIN, "@ad\\office staff") == {"office": Rights.READ_WRITE}


def test_unreadable_sessions_are_not_counted_as_none() -> None:
    state = with_nodes(OFFICE, "node3", sessions_error="timed out")
    assert [listed.session_count for listed in list_people(state)] == [1, None]


def test_home_folder_has_its_limit_before_the_first_connection() -> None:
    def usage(state: ShareState, name: str) -> list[tuple[int | None, int]]:
        homes = list_home_folders(state, name, list(access_of(state, name).values()))
        return [(home.used, home.limit) for home in homes]

    limit = home_folder_states.LIMIT
    assert usage(home_folder_states.HEALTHY, "alice") == [(limit // 4, limit)]
    assert usage(home_folder_states.HEALTHY, "bob") == [(0, limit)]
    assert usage(home_folder_states.UNREADABLE, "bob") == [(None, limit)]
    only_for_alice = share("home", users=("alice",), **home_folder_states.SETTINGS)
    assert usage(replace(home_folder_states.UNREADABLE, shares=(only_for_alice,)), "bob") == []


def test_owned_files_come_from_the_last_scan() -> None:
    state = with_nodes(OFFICE, *NODES, volumes=(PoolVolume("files", uuid="7d1c"),))

    def keep_scan(directory: str, *owners: str) -> None:
        entries = tuple(UsageEntry(EntryKind.OWNER, owner, size=500, file_count=1) for owner in owners)
        total = UsageEntry(EntryKind.FOLDER, directory, size=900, file_count=2)
        keep_report("7d1c", UsageReport("files", total, scanned_at=60.0, owners=entries), Job("test"))

    def owned_files() -> tuple[OwnedFiles, ...]:
        return tuple(read_owned_files(Mock(cluster=Mock(profile=PROFILE)), state, "alice", Job("test")))

    assert owned_files() == (OwnedFiles("files", size=None, scanned_at=None),)
    keep_scan("/sales", "alice")
    keep_scan("/team", "bob")
    assert owned_files() == (OwnedFiles("files", "/sales", 500, 60.0), OwnedFiles("files", "/team", 0, 60.0))
    keep_scan("/", "bob", "2001")
    assert owned_files() == (OwnedFiles("files", "/", size=None, scanned_at=60.0),)
