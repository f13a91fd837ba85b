"""The plan that restores everything, and the owners of files that are restored alone."""

import json
from dataclasses import replace

import pytest

from nasclustergui.cluster.file_server.restore.failover import on_target_holder
from nasclustergui.cluster.file_server.restore.model import SavedLimit
from nasclustergui.cluster.file_server.restore.recovery.model import whole_volume_spec
from nasclustergui.cluster.file_server.restore.recovery.plans import plan_recovery
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.snapshot_schedules import SchedulePeriod, SnapshotSchedule
from nasclustergui.subsystems.gluster.snapshots.model import SnapshotConfig, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.plans.precaution import SnapshotTarget
from nasclustergui.subsystems.gluster.snapshots.saved_schedules import (
    ScheduleTarget,
    parse_saved_schedules,
    volume_schedule_steps,
)
from nasclustergui.subsystems.gluster.snapshots.schedule_script import SERVICE_TEMPLATE, TIMER_TEMPLATE
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.recovery.owners import owner_steps
from nasclustergui.subsystems.share.recovery.saved import SavedFile
from nasclustergui.subsystems.share.recovery.schedules import with_volume_schedules
from tests.plans import domain
from tests.plans.recovery import EARLIER_FILES, FILES, NEW_CLUSTER, NT_HASH, facts
from tests.support import failover_states
from tests.support.shares import NODES, OFFICE, share, with_nodes

MEMBER = "[global]\n" + "".join(f"\t{name} = {value}\n" for name, value in domain.MEMBERSHIP.items())
FAILOVER_CLUSTER = with_nodes(
    replace(failover_states.HEALTHY, shares=(), sessions=()),
    *NODES,
    **{
        name: getattr(NEW_CLUSTER.nodes[0], name) for name in ("users", "groups", "samba_accounts", "global_parameters")
    },
)
CONFLICTING = with_nodes(
    NEW_CLUSTER, "node3", users=(LocalUser("erin", 2001, 100),), groups=(LocalGroup("sales", 2010),)
)


def commands(recovery) -> str:
    return "\n".join(step.command_text for step in plan_recovery(recovery, domain.join_spec(), "lab").steps)


def notes(recovery) -> str:
    return "\n".join(f"{entry.title}. {entry.text}" for entry in plan_recovery(recovery, None, "lab").consequences)


def test_owners_come_first_and_clients_last():
    text = commands(facts())
    order = ("useradd --uid 2001", '"alice": 1004', '"overwrite": true', "limit-usage /sales", "available = no")
    positions = [
        text.index(part) for part in (*order, "sharesec --replace", "valid users = @sales", 'Path = "/builds"')
    ]
    assert positions == sorted(positions)


def test_password_hashes_travel_only_as_secret_input():
    plan = plan_recovery(facts(), None, "lab")
    (step,) = (step for step in plan.steps if NT_HASH.encode() in step.command.stdin_with_secret())
    assert json.loads(step.command.argv[-1])["next_rid"] == 1007
    assert NT_HASH not in repr(plan) + repr(facts()) + commands(facts())


def test_all_conflicts_are_named():
    with pytest.raises(
        InvalidInput, match=r"2001, which now belongs to erin.*@sales had the ID 2003, but now has 2010"
    ):
        commands(facts(state=CONFLICTING))


def test_a_share_without_its_files_is_named_instead_of_served_empty():
    assert "not restored: media." in notes(facts())
    assert "/srv/gluster/media" not in commands(facts())


def test_an_earlier_backup_says_what_it_lacks():
    registry = {SavedFile.REGISTRY: "[win]\n\tpath = /srv/gluster/files/win\n\tvfs objects = acl_xattr\n"}
    assert "lacks the users' SIDs" in notes(facts(EARLIER_FILES | registry))
    assert "lacks the share permissions" in notes(facts(EARLIER_FILES))
    assert "lacks" not in notes(facts(FILES | registry))


def test_a_share_from_smb_conf_keeps_the_global_restrictions_on_its_new_mount():
    fstab = {SavedFile.FSTAB: "localhost:/files/office /mnt/nas glusterfs acl 0 0\n"}
    smb_conf = "[global]\n\thosts allow = 10.20.0.\n\tntlm auth = disabled\n[old]\n\tpath = /mnt/nas/old\n"
    recovery = facts(FILES | fstab, smb_conf=smb_conf)
    assert "old 'hosts allow = 10.20.0.' 'path = /srv/gluster/files/office/old'" in commands(recovery)
    assert "ntlm auth = disabled" in notes(recovery)


def test_existing_shares_are_named():
    text = notes(facts(state=replace(NEW_CLUSTER, shares=(share("sales"), share("public")))))
    assert "get the backup's settings: sales" in text
    assert "access to restored files: public" in text


def test_quotas_are_enabled_once_and_win_over_the_note_in_the_share():
    limits = (SavedLimit("files", "/sales", 4096, "70%"), SavedLimit("files", "/", 9, is_object_limit=True))
    text = commands(replace(facts(), limits=limits))
    assert text.count("quota files enable") == text.count("limit-usage") == 1
    assert "limit-usage /sales 4096 70%" in text
    assert "limit-objects / 9" in text


def test_a_member_joins_with_its_former_ids():
    assert "'idmap config AD : range = 10000-999999'" in commands(replace(facts(smb_conf=MEMBER), domain=domain.FACTS))


def test_ids_of_a_domain_that_would_differ_are_refused():
    joined = with_nodes(NEW_CLUSTER, *NODES, global_parameters=domain.JOINED.nodes[0].global_parameters)
    assert "net_ads" not in commands(facts(smb_conf=MEMBER, state=joined))
    with pytest.raises(InvalidInput, match="another domain or ID mapping"):
        commands(facts(smb_conf=MEMBER.replace("10000 -", "20000 -"), state=joined))
    with pytest.raises(InvalidInput, match="cannot be restored automatically"):
        commands(facts(smb_conf=MEMBER.replace("= rid", "= tdb")))


def test_files_alone_warn_of_unknown_and_other_owners():
    def warnings(state, smb_conf=""):
        return owner_steps(state.nodes, facts(smb_conf=smb_conf).saved, uids=[2001], gids=[2003]).consequences

    assert not warnings(OFFICE)
    assert [entry.title for entry in warnings(NEW_CLUSTER)] == [
        "These owners do not exist on the cluster: alice, @sales"
    ]
    assert warnings(CONFLICTING)[0].severity is warnings(OFFICE, MEMBER)[0].severity is Severity.CRITICAL


def test_files_alone_reserve_their_ids_for_the_former_accounts():
    steps = owner_steps(NEW_CLUSTER.nodes[:1], facts().saved, uids=[0, 2004], gids=[100]).steps
    assert [step.command.argv[-1] for step in steps] == [f"reserved-id-{number}" for number in (2001, 2003, 2004)]
    reserved = with_nodes(NEW_CLUSTER, *NODES, groups=(LocalGroup("reserved-id-2003", 2003),))
    assert "groupadd --gid 2003 -- sales" in commands(facts(state=reserved))


def test_an_id_without_a_former_account_is_reserved_or_its_new_holder_is_named():
    assert "reserved-id-2004" in commands(facts())
    taken = with_nodes(NEW_CLUSTER, *NODES, users=(LocalUser("erin", 2004, 100),))
    assert "IDs of restored files: erin." in notes(facts(state=taken))


def onto_failover_volume(registry: str):
    """Restore onto a cluster in which "fast" is a failover volume, whatever it was."""
    recovery = facts(FILES | {SavedFile.REGISTRY: registry, SavedFile.EXPORTS: ""}, state=FAILOVER_CLUSTER)
    (part,) = recovery.volumes
    spec = whole_volume_spec(replace(part.point, volume="fast"))
    spec = on_target_holder(spec, FAILOVER_CLUSTER, NODES, recovery.saved.shares)
    return replace(recovery, volumes=(replace(part, spec=spec, quotas=None),))


def test_a_glusterfs_share_comes_back_on_a_failover_volume_with_its_limit():
    registry = (
        "[sales]\n\tpath = /srv/gluster/fast/sales\n\tvfs objects = glusterfs_fuse\n\tnascluster:sizelimit = 4096\n"
    )
    plan = plan_recovery(onto_failover_volume(registry), None, "lab")
    text = "\n".join(step.command_text for step in plan.steps)
    order = ('"subvolumes": ["sales"]', "limit -- fast sales 4096", "path = /srv/failover/fast/sales")
    assert sorted(order, key=text.index) == list(order)
    assert "gluster" not in text.partition(order[0])[2].replace(".glusterfs", "")
    assert {step.node for step in plan.steps if order[0] in step.command_text} == {"node2"}


def test_a_limit_that_a_failover_volume_cannot_have_is_named_and_not_promised():
    recovery = onto_failover_volume("[hr]\n\tpath = /srv/gluster/fast/staff/hr\n\tnascluster:sizelimit = 4096\n")
    assert "Folders do not get their quota limits back. /staff/hr" in notes(recovery)
    assert "sizelimit" not in commands(recovery)


def test_a_failover_share_comes_back_on_glusterfs():
    registry = "[sales]\n\tpath = /srv/failover/files/sales\n\tvfs objects = fileid\n\tfileid:algorithm = next_module\n"
    text = commands(facts(FILES | {SavedFile.REGISTRY: registry}))
    assert "path = /srv/gluster/files/sales" in text
    assert "fileid" not in text


def test_schedules_come_back_on_either_kind_of_volume():
    weekly = SnapshotSchedule("files", SchedulePeriod.WEEKLY, keep=3, hour=2, weekday=5)
    units = SERVICE_TEMPLATE.format(schedule=weekly, peers="uuid") + TIMER_TEMPLATE.format(schedule=weekly)
    assert parse_saved_schedules(json.dumps([units, "edited"])) == (weekly,)
    assert parse_saved_schedules("") is None
    shares = [replace(share(name), directory=name, is_on_failover_volume=True) for name in ("a", "a/inner", "b")]
    scheduled = with_volume_schedules(shares, [weekly])
    assert [list(share_schedules(each).values()) for each in scheduled] == [[weekly], [], [weekly]]

    quotas = facts().volumes[0].quotas
    inventory = SnapshotInventory((), SnapshotConfig(256, 90, auto_delete=False, activate_on_create=True))
    target = SnapshotTarget(quotas.volume, inventory, (), quotas.state, "lab")
    steps = volume_schedule_steps("files", ScheduleTarget(target), [replace(weekly, keep=1), weekly]).steps
    assert steps
    assert all("Sat *-*-* 02:00:00" in step.command_text and "weekly 3 " in step.command_text for step in steps)
    assert not volume_schedule_steps("files", ScheduleTarget(target, (weekly.period,)), [weekly]).steps
    (warning,) = volume_schedule_steps("files", ScheduleTarget(None), [weekly]).consequences
    assert warning.title == "A snapshot schedule of files is not restored"
