"""An example plan that restores everything, and the backup that it starts from."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.cluster.file_server.restore.recovery.model import RecoveryFacts, VolumeRecovery, whole_volume_spec
from nasclustergui.cluster.file_server.restore.recovery.plans import plan_recovery
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.quota.model import VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import render_config
from nasclustergui.subsystems.share.recovery.saved import SavedFile, parse_saved_server
from tests.support import nfs
from tests.support.restore_scenes import BACKUP, PREVIEW
from tests.support.share_speed import volume_options
from tests.support.shares import NODE, NODES, with_nodes

NT_HASH = "186CB09181E2C2ECAAC768C47C729904"
# What the first version of the runner saved
EARLIER_FILES = {
    SavedFile.USERS: "root:x:0:0::/root:/bin/sh\nalice:x:2001:2001::/nonexistent:/usr/sbin/nologin\n",
    SavedFile.GROUPS: "users:x:100:\nalice:x:2001:\nsales:x:2003:alice\nnascluster-probe:x:60999:\n",
    SavedFile.PASSWORDS: f"alice:2001:{'X' * 32}:{NT_HASH}:[U          ]:LCT-6B36EBAA:\n",
    SavedFile.REGISTRY: (
        "[sales]\n\tpath = /srv/gluster/files/sales\n\tvalid users = @sales\n\tnascluster:sizelimit = 1048576\n\n"
        "[media]\n\tpath = /srv/gluster/media\n\n"
        "[nascluster-probe-files]\n\tpath = /srv/gluster/files/.%U/shares\n"
    ),
    SavedFile.EXPORTS: render_config(nfs.CONFIG),
}
FILES = EARLIER_FILES | {
    SavedFile.SERVER_SID: "SID for domain NAS is: S-1-5-21-1-2-3\n",
    SavedFile.SMB_USERS: "Unix username:   alice\nNT username:\nAccount Flags: [U ]\nUser SID:   S-1-5-21-1-2-3-1004\n",
    SavedFile.NEXT_RID: "1007\n",
    SavedFile.SHARE_PERMISSIONS: "[sales]\nREVISION:1\nOWNER:\nACL:S-1-1-0:ALLOWED/0x0/READ\n\n",
}
POINT = replace(BACKUP, volume="files", folders=("",))
NEW_CLUSTER = with_nodes(
    replace(nfs.NOT_SET_UP, shares=(), sessions=(), uses_round_trips=True),
    *NODES,
    users=NODE.users[:1],
    groups=NODE.groups[:1],
    samba_accounts=(),
    global_parameters={**NODE.global_parameters, "netbios name": "NAS"},
)


def facts(files: Mapping[str, str] = FILES, *, smb_conf: str = "", state: ShareState = NEW_CLUSTER) -> RecoveryFacts:
    pool = volume_options()
    quotas = QuotaTarget(pool.volume, VolumeQuota(enabled=False), pool.state, "lab")
    preview = replace(PREVIEW, destinations=("",), uids=(0, 2001, 2004), gids=(100, 2003))
    return RecoveryFacts(
        state=state,
        saved=parse_saved_server("node1", files, smb_conf),
        volumes=(VolumeRecovery(whole_volume_spec(POINT), quotas, preview),),
        limits=None,
        schedules=() if SavedFile.SERVER_SID in files else None,
        nfs=nfs.setup_facts(),
        announcer=AnnouncerFacts(),
    )


def examples() -> Iterator[Plan]:
    yield plan_recovery(facts(), None, "lab")
