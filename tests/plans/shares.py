"""Example plans for SMB shares, users, sessions and addresses."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.probes.model import RoundTripSteps
from nasclustergui.cluster.probes.plans import plan_disable_round_trips, plan_enable_round_trips
from nasclustergui.core.command import Secret
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.config.accounts import AccountState
from nasclustergui.subsystems.share.ctdb.plans import plan_enable_node, plan_move_address
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.volumes import MountOrigin
from nasclustergui.subsystems.share.permissions.closing_plans import plan_close_to_others
from nasclustergui.subsystems.share.remount.plans import plan_remount_volumes
from nasclustergui.subsystems.share.round_trips import disable_steps, enable_steps
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server
from nasclustergui.subsystems.share.sessions.plans import plan_close_file, plan_close_session
from nasclustergui.subsystems.share.smb.bin_plans import plan_empty_recycle_bins
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_delete_share, plan_edit_share
from nasclustergui.subsystems.share.smb.program_plans import plan_allow_programs
from nasclustergui.subsystems.share.smb.update_plans import plan_remove_stock_homes, plan_update_share
from nasclustergui.subsystems.share.storage.snapshot_plans import plan_close_snapshots
from nasclustergui.subsystems.share.users import plans as users
from nasclustergui.subsystems.share.users.import_plans import plan_import_users
from nasclustergui.subsystems.share.users.user_list import parse_user_list
from tests.support.shares import (
    MOUNT,
    NODE,
    NODES,
    OFFICE,
    PROFILE,
    STOCK_HOMES,
    USER_MISSING,
    WITH_ROUND_TRIPS,
    WITHOUT_PROGRAMS,
    with_caching_mounts,
    with_flag,
    with_nodes,
)


def examples() -> Iterator[Plan]:
    yield plan_create_share(OFFICE, ShareSpec("films", "media", previous_versions=True), "lab")
    yield plan_create_share(replace(OFFICE, uses_round_trips=True), ShareSpec("scans", "files"), "lab")
    yield plan_enable_round_trips(RoundTripSteps(PROFILE, enable_steps(OFFICE, prepared_roots=(), locked_shares=())))
    yield plan_disable_round_trips(RoundTripSteps(PROFILE, disable_steps(WITH_ROUND_TRIPS, [MOUNT.path], ["team"])))
    yield plan_edit_share(OFFICE, "sales", {"read_only": True}, "lab")
    yield plan_change_smb_server(OFFICE, AnnouncerFacts(), "lab", require_signing=True, announce=True)
    yield plan_change_smb_server(OFFICE, AnnouncerFacts(working_nodes=("node1",)), "lab", announce=False)
    yield plan_delete_share(OFFICE, "sales", "lab")
    yield plan_empty_recycle_bins(OFFICE, "sales", "lab")
    yield plan_update_share(OFFICE, "sales", "lab")
    yield plan_close_snapshots(OFFICE, "files", "lab")
    yield plan_remove_stock_homes(replace(OFFICE, shares=(STOCK_HOMES,)), "lab")
    yield plan_allow_programs(WITHOUT_PROGRAMS, "team", "lab")
    yield plan_remount_volumes(with_caching_mounts(), "lab")
    yield plan_remount_volumes(with_caching_mounts(MountOrigin.FSTAB), "lab")
    yield plan_close_session(OFFICE, "4711", "lab")
    yield plan_close_file(OFFICE, "4711-7", "lab")
    yield plan_move_address(OFFICE, "10.20.0.202", "node3", "lab")
    yield plan_enable_node(with_flag(CtdbFlag.DISABLED, "node3"), "node3", "lab")
    yield users.plan_add_user(OFFICE, "carol", Secret("carol's phrase"), "lab", groups=("sales",))
    yield users.plan_edit_user(OFFICE, "alice", "lab", join=("interns",), leave=("sales",), is_enabled=False)
    yield plan_import_users(OFFICE, parse_user_list(b"user,password,groups\ncarol,carol's phrase,design\n"), "lab")
    yield users.plan_change_password(OFFICE, "bob", Secret("bob's phrase"), "lab")
    yield users.plan_set_user_state(OFFICE, "bob", AccountState.DISABLED, "lab")
    yield users.plan_delete_user(OFFICE, "bob", "lab")
    without_bob = with_nodes(OFFICE, *NODES, samba_accounts=NODE.samba_accounts[:1])
    yield users.plan_add_user(without_bob, "bob", Secret("another bob's phrase"), "lab")
    yield users.plan_delete_user(OFFICE, "alice", "lab", new_owner="bob")
    yield plan_close_to_others(OFFICE, "team", "lab")
    yield users.plan_sync_accounts(USER_MISSING, "lab")
    yield users.plan_add_group(OFFICE, "staff", ("bob",), "lab")
    yield users.plan_edit_group(OFFICE, "sales", "lab", add=("bob",), remove=("alice",))
    yield users.plan_delete_group(OFFICE, "interns", "lab")
