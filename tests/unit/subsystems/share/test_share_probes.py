"""The endpoints of shares and exports, the rules that explain their failures, and the plans for round trips."""

import subprocess
import sys
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.probes import (
    Probe,
)
from nasclustergui.subsystems.share.availability import share_status
from nasclustergui.subsystems.share.model.nodes import ShareDirectory
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import PoolVolume
from nasclustergui.subsystems.share.nfs.config import parse_config, render_config
from nasclustergui.subsystems.share.nfs.plans import plan_create_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.nfs.round_trips import with_probe_exports
from nasclustergui.subsystems.share.round_trips import disable_steps, enable_steps
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.plans.domain import JOINED
from tests.support.nfs import BUILDS, CONFIG, SERVING, SERVING_NFS3
from tests.support.shares import (
    CTDB,
    DOMAIN_MEMBERS,
    MOUNT,
    NODE,
    NODES,
    OFFICE,
    PROFILE,
    STANDALONE,
    TROUBLES,
    TYPING_ERROR,
    UNHEALTHY,
    USER_MISSING,
    WITH_ROUND_TRIPS,
    share,
    with_ctdb,
    with_nodes,
)

TEAM = f"{MOUNT.path}/team"
HUNG_MOUNT = TROUBLES["node2 cannot serve these SMB shares: team"]


def probes(state: ShareState, key: str, kind: str) -> list[Probe]:
    (endpoint,) = (endpoint for endpoint in SHARE.endpoints(state, PROFILE) if endpoint.key == f"share/{key}")
    return [probe for probe in endpoint.probes if probe.kind == kind]


def contacts(state: ShareState) -> list[tuple[str, str, bool]]:
    return [
        (probe.arguments["host"], probe.node, probe.is_standby) for probe in probes(state, "smb/team", "smb.negotiate")
    ]


def with_team(state: ShareState = OFFICE, **parameters: str) -> ShareState:
    added = {name.replace("_", " "): value for name, value in parameters.items()}
    return replace(state, shares=(replace(share("team"), parameters={**share("team").parameters, **added}),))


def test_contact_follows_the_floating_addresses() -> None:
    assert contacts(OFFICE) == [(f"10.20.0.20{name[-1]}", name, False) for name in NODES]
    assert [node for _host, node, _is_standby in contacts(UNHEALTHY)] == ["node1", "node1", "node2"]
    assert contacts(STANDALONE) == [(f"10.20.0.1{name[-1]}", name, False) for name in NODES]


def test_node_without_an_address_is_a_standby() -> None:
    state = with_ctdb(addresses=CTDB.addresses[:2])
    assert contacts(state)[-1] == ("10.20.0.13", "node3", True)
    assert [probe.is_standby for probe in probes(state, "smb/team", "shares.access")] == [False, False, True]


def test_other_smb_port_is_used() -> None:
    state = with_nodes(OFFICE, *NODES, global_parameters={"smb ports": "1445 139"})
    assert {probe.arguments["port"] for probe in probes(state, "smb/team", "smb.negotiate")} == {1445}


@pytest.mark.parametrize(
    ("parameters", "users", "write"),
    [
        ({"valid_users": "@Sales"}, [[2001, 100, 2001, 2003]], True),
        ({"read_list": "alice"}, [[2002, 100, 2002]], True),
        ({"invalid_users": "alice", "force_group": ""}, [[2002, 2002]], True),
        ({"read_only": "yes", "valid_users": "bob"}, [[2002, 100, 2002]], False),
        ({"read_only": "yes", "write_list": "bob"}, [[2002, 100, 2002]], True),
        ({"force_user": "bob"}, [[2002, 100, 2002]], True),
        ({"admin_users": "bob"}, [[0, 0]], True),
        ({"valid_users": "@LAB\\Staff"}, [], True),
    ],
)
def test_access_is_checked_as_the_users_who_may_write(parameters: dict[str, str], users: Any, write: bool) -> None:
    arguments = probes(with_team(**parameters), "smb/team", "shares.access")[0].arguments
    assert (arguments["users"], arguments["write"]) == (users, write)


@pytest.mark.parametrize(
    ("parameters", "writes"),
    [({}, {True}), ({"read_list": "bob"}, {False}), ({"admin_users": "bob"}, set()), ({"force_user": "bob"}, set())],
)
def test_folders_are_checked_for_domain_users(parameters: dict[str, str], writes: set[bool]) -> None:
    found = probes(with_team(JOINED, **parameters), "smb/team", "directory_users.anyone_has_access")
    assert {probe.arguments["write"] for probe in found} == writes


def test_dns_name_is_compared_with_the_floating_addresses() -> None:
    assert not probes(OFFICE, "smb/team", "domain.dns_name")
    addresses = probes(JOINED, "smb/team", "domain.dns_name")[0].arguments["addresses"]
    assert addresses == [entry.address for entry in CTDB.addresses]


def test_quota_of_the_directory_explains_a_failure() -> None:
    causes = probes(OFFICE, "smb/team", "shares.access")[0].explained_by
    assert {"gluster/files/writes/", "gluster/files/quota/team"} <= set(causes)
    assert not "gluster/files/quota/sales".startswith(causes)


def test_share_without_space_is_full() -> None:
    state = with_nodes(OFFICE, "node1", directories=(ShareDirectory(TEAM, is_full=True),))
    assert share_status(state, state.require_share("team"))[1] == "Full"


def test_preexec_is_run_only_if_it_decides_and_has_no_counterpart() -> None:
    def users(**parameters: str) -> list[Any]:
        found = probes(with_team(root_preexec="/bin/check", **parameters), "smb/team", "preexec.check")
        return [probe.arguments["user"] for probe in found if probe.node == "node1"]

    assert users() == []
    assert users(root_preexec_close="yes") == [None, [0, 0]]
    assert users(root_preexec_close="yes", root_postexec="/bin/undo") == [None]


def test_domain_members_ping_their_controller() -> None:
    assert [probe.node for probe in probes(DOMAIN_MEMBERS, "smb/team", "programs.succeeds")] == list(NODES)
    assert not probes(OFFICE, "smb/team", "programs.succeeds")


def test_nfs_3_also_needs_the_mount_service_and_rpcbind() -> None:
    assert {probe.arguments["port"] for probe in probes(SERVING, "nfs/builds", "nfs.null_call")} == {2049}
    for kind, ports in (("nfs.null_call", {111, 2049}), ("nfs.mount_service", {20048})):
        assert {probe.arguments["port"] for probe in probes(SERVING_NFS3, "nfs/builds", kind)} == ports


@pytest.mark.parametrize("state", [HUNG_MOUNT, TYPING_ERROR, with_nodes(OFFICE, "node2", users=NODE.users[:2])])
def test_one_broken_successor_forbids_the_reboot(state: ShareState) -> None:
    effects = SHARE.impact(state, FailureScenario(frozenset({"node1"})))
    titles = [effect.title for effect in effects if effect.harm is Harm.OUTAGE]
    assert titles == ["SMB clients could move to node2, which cannot serve them"]
    assert all(effect.harm is not Harm.OUTAGE for effect in SHARE.impact(state, FailureScenario(frozenset({"node2"}))))


def test_default_homes_section_is_not_mentioned_before_a_reboot() -> None:
    state = replace(OFFICE, shares=(SmbShare("homes", {"valid users": "%S"}, NODES, in_registry=False),))
    assert not any("homes" in effect.title for effect in SHARE.impact(state, FailureScenario(frozenset({"node1"}))))


def test_rejected_setting_is_critical_and_names_its_line() -> None:
    (problem,) = SHARE.problems(TYPING_ERROR)
    assert problem.severity is Severity.CRITICAL
    assert "line 7 of /etc/samba/smb.conf" in problem.advice[0]


def test_missing_user_is_critical_only_on_a_node_with_clients() -> None:
    assert SHARE.problems(USER_MISSING)[0].severity is Severity.CRITICAL
    idle = replace(USER_MISSING, ctdb=replace(CTDB, addresses=CTDB.addresses[:2]))
    assert SHARE.problems(idle)[0].severity is Severity.WARN


def test_group_may_come_from_a_directory_service() -> None:
    assert SHARE.problems(with_team(with_nodes(OFFICE, *NODES, has_directory_service=True), valid_users="@ldap")) == ()


def test_recovery_names_the_volume_option() -> None:
    volumes = (PoolVolume("files", write_restrictions=("features.read-only",)),)
    problem = SHARE.problems(with_nodes(with_ctdb(in_recovery=True), *NODES, volumes=volumes))[0]
    assert problem.advice == ("Turn off features.read-only for volume files.",)


def test_advice_fits_the_fault_of_the_directory() -> None:
    renamed = with_nodes(OFFICE, *NODES, directories=(ShareDirectory(TEAM, error="No such file or directory"),))
    assert SHARE.problems(renamed)[0].advice == (f"Restore the directory {TEAM}, or delete the share.",)
    assert "bricks of volume files" in SHARE.problems(HUNG_MOUNT)[0].advice[0]


def test_previous_versions_need_snapshot_support_on_every_node() -> None:
    state = with_nodes(OFFICE, "node2", volumes=(PoolVolume("files", lacks_snapshot_support=True),))
    with pytest.raises(InvalidInput, match="not on thin LVM"):
        plan_create_share(state, ShareSpec("history", "files", previous_versions=True), "lab")


def test_setup_denies_the_account_before_it_exists() -> None:
    titles = [step.title for step in enable_steps(OFFICE, prepared_roots=(), locked_shares=()).steps]
    assert titles[-3:] == [
        "Deny the probe's account access to the users' shares",
        "Create the SMB user nascluster-probe with a random password",
        "Store nascluster-probe-files in Samba's registry",
    ]


def test_nothing_is_planned_twice() -> None:
    assert not enable_steps(WITH_ROUND_TRIPS, [MOUNT.path], [share.name for share in OFFICE.shares]).steps
    assert not disable_steps(SERVING, prepared_roots=(), locked_shares=()).steps


def test_server_that_requires_encryption_gets_no_login() -> None:
    state = with_nodes(OFFICE, *NODES, global_parameters={"server smb encrypt": "required"})
    assert not enable_steps(state, prepared_roots=(), locked_shares=()).steps
    assert not probes(state, "smb/team", "smb_login.round_trip")


def test_round_trips_need_a_writable_share_on_a_volume_that_forgets_them() -> None:
    with_trash = with_nodes(SERVING, *NODES, volumes=(PoolVolume("files", retains_writes=True),))
    assert len(probes(SERVING, "smb/team", "smb_login.round_trip")) == 3
    assert not probes(SERVING, "smb/manuals", "smb_login.round_trip")
    assert not probes(with_trash, "smb/team", "smb_login.round_trip")
    assert not probes(with_trash, "nfs/builds", "nfs.round_trip")
    assert not enable_steps(with_trash, prepared_roots=(), locked_shares=()).steps


def test_new_share_export_and_node_keep_round_trips_complete() -> None:
    steps = plan_create_share(WITH_ROUND_TRIPS, ShareSpec("films", "media"), "lab").steps
    assert any(step.command.argv[-2:] == ("S-1-22-1-60999:DENIED/0x0/FULL", "films") for step in steps)
    assert steps[-1].title == "Store nascluster-probe-media in Samba's registry"
    plan = plan_create_export(
        replace(SERVING, uses_round_trips=True), replace(BUILDS, name="more"), "lab", accepted=tuple(NfsRisk)
    )
    config = parse_config("node1", plan.steps[-1].command.stdin.decode())
    assert [(export.name, export.id) for export in config.all_exports] == [
        ("builds", 1),
        ("more", 2),
        ("nascluster-probe-files", 3),
    ]
    assert any(
        "nascluster-probe" in step.title for step in copy_accounts_steps(WITH_ROUND_TRIPS, replace(NODE, name="node4"))
    )


def test_ganesha_file_without_round_trips_does_not_mention_them() -> None:
    assert "probe" not in render_config(with_probe_exports(SERVING, CONFIG, ()))


def test_status_and_reboot_check_do_not_load_qt() -> None:
    """PySide aborts the process if another thread, such as that of a probe, imports a module while it is loading."""
    modules = ", ".join(f"nasclustergui.subsystems.share.{name}" for name in ("endpoints", "health", "impact"))
    subprocess.run([sys.executable, "-c", f"import sys, {modules}; sys.exit('PySide6' in sys.modules)"], check=True)
