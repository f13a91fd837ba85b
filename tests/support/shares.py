"""States of a small office's shares, healthy and with each kind of fault."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.profile import ServiceProfile
from nasclustergui.subsystems.share.config.change_log import with_journal_parameters
from nasclustergui.subsystems.share.config.parameters import ALLOW_EXECUTE, new_parameters
from nasclustergui.subsystems.share.config.share_acl import DEFAULT_SHARE_ACL
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser, SambaAccount
from nasclustergui.subsystems.share.model.changes import ChangeCollector
from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag, CtdbMember, FailedCheck, PublicAddress
from nasclustergui.subsystems.share.model.imports import FailedImport, ImportStatus, UnfinishedImport, UnrepairedImport
from nasclustergui.subsystems.share.model.nodes import (
    AnnouncerFault,
    RecycleCleaner,
    RejectedSetting,
    ShareDirectory,
    ShareNode,
)
from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import NewRestriction, SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import ShareUsage
from nasclustergui.subsystems.share.model.volumes import MountOrigin, PoolVolume, VolumeMount
from nasclustergui.subsystems.share.parse.permissions import parse_folder_acl
from nasclustergui.subsystems.share.smb.updates import with_outdated_settings
from tests.support import cluster_scenes

NODES = ("node1", "node2", "node3")
PROFILE = replace(cluster_scenes.PROFILE, share=ServiceProfile(NODES))
MOUNT = VolumeMount("files", "/srv/gluster/files")
READ_AT = 1_798_370_000.0
ALICE = LocalUser("alice", uid=2001, gid=2001)
BOB = LocalUser("bob", uid=2002, gid=2002)
NODE = ShareNode(
    name="",
    samba_version="4.22.11",
    smbd_running=True,
    is_clustered=True,
    ctdb_running=True,
    ctdb_leader="node1",
    mounts=(MOUNT,),
    serves_versions=True,
    global_parameters={"clustering": "Yes", "registry shares": "Yes"},
    users=(LocalUser("root", uid=0, gid=0), ALICE, BOB),
    groups=(
        LocalGroup("users", 100),
        LocalGroup("alice", 2001),
        LocalGroup("bob", 2002),
        LocalGroup("sales", 2003, ("alice",)),
        LocalGroup("interns", 2004),
    ),
    samba_accounts=(SambaAccount("alice"), SambaAccount("bob")),
    volumes=(PoolVolume("files"), PoolVolume("media"), PoolVolume("old", is_started=False)),
    has_directory_service=False,
)
CTDB = Ctdb(
    members=tuple(CtdbMember(number, f"10.20.0.1{number + 1}", node) for number, node in enumerate(NODES)),
    addresses=tuple(PublicAddress(f"10.20.0.20{node[-1]}", node, "eth0", configured_nodes=NODES) for node in NODES),
    leader="node1",
    cluster_lock=f"{MOUNT.path}/.ctdb/lock",
)
BUDGET = OpenFile("7", "2027/budget.ods", f"{MOUNT.path}/sales", is_writing=True, is_exclusive=True, opened_at=READ_AT)
SESSION = SmbSession(
    id="4711",
    node="node2",
    pid=815,
    user="alice",
    client="10.20.0.57",
    protocol="SMB3_11",
    connected_at=READ_AT - 900,
    shares=("sales", "team"),
    files=(BUDGET,),
)


def share(name: str, **settings: Any) -> SmbShare:
    parameters = new_parameters(ShareSpec(name, "files", directory=name, **settings), MOUNT.path, settings={})
    return SmbShare(name, parameters, NODES, volume="files", directory=name, share_acl=DEFAULT_SHARE_ACL)


def with_bins(*, used: int, size_limit: int = 0) -> ShareState:
    """Return a share of 1 GiB whose recycle bins hold 300 MiB."""
    usage = ShareUsage("team", used=used, total=2**30, recycled=300 * 2**20)
    return replace(OFFICE, shares=(share("team", recycle_bin=True, size_limit=size_limit),), usage=(usage,))


def with_mode(current: SmbShare, mode: int) -> SmbShare:
    return replace(current, folder_acl=parse_folder_acl({"uid": 0, "gid": 100, "mode": mode, "acl": ()}))


OFFICE = ShareState(
    nodes=tuple(replace(NODE, name=name, addresses=(f"10.20.0.1{name[-1]}",)) for name in NODES),
    ctdb=CTDB,
    shares=(
        share("manuals", read_only=True, guest=True, networks=("10.20.0.0/24",)),
        share("sales", comment="Offers and orders", users=("@sales",), readers=("bob",), recycle_bin=True),
        share("team", previous_versions=True),
    ),
    sessions=(SESSION,),
    read_at=READ_AT,
)


def with_nodes(state: ShareState, *names: str, **changes: Any) -> ShareState:
    return replace(state, nodes=tuple(replace(node, **changes) if node.name in names else node for node in state.nodes))


def with_caching_mounts(origin: MountOrigin = MountOrigin.SERVICE) -> ShareState:
    mounts = (replace(MOUNT, origin=origin), *NODE.mounts[1:])
    return with_nodes(OFFICE, *NODES, mounts=mounts, long_mount_caches={MOUNT.path: "entry-timeout=1"})


def with_former_file_modes(current: SmbShare) -> SmbShare:
    parameters = {**current.parameters, "create mask": "0664", "force create mode": "0660"}
    del parameters[ALLOW_EXECUTE]
    return replace(current, parameters=parameters, refuses_programs=True)


def with_flag(flag: CtdbFlag, *names: str) -> ShareState:
    """Flag these nodes, and move their addresses to node1."""
    members = tuple(replace(member, flags=(flag,)) if member.node in names else member for member in CTDB.members)
    addresses = tuple(replace(entry, node="node1") if entry.node in names else entry for entry in CTDB.addresses)
    return with_ctdb(members=members, addresses=addresses)


def with_ctdb(**changes: Any) -> ShareState:
    return replace(OFFICE, ctdb=replace(CTDB, **changes))


FAILED_CHECK = FailedCheck("50.samba", "samba not listening on TCP port 445")
UNHEALTHY = with_nodes(with_flag(CtdbFlag.UNHEALTHY, "node3"), "node3", failed_checks=(FAILED_CHECK,))
NODE_DOWN = with_nodes(with_flag(CtdbFlag.DISCONNECTED, "node3"), "node3", error="No route.", ctdb_leader="")
STANDALONE = with_nodes(replace(OFFICE, ctdb=None), *NODES, is_clustered=False, ctdb_running=False, ctdb_leader="")
OFFICE_BEFORE_UPDATE = replace(OFFICE, shares=(share("sales", recycle_bin=True),))
STOCK_HOMES = SmbShare(
    "homes",
    {
        "browseable": "No",
        "comment": "Home Directories",
        "create mask": "0700",
        "directory mask": "0700",
        "valid users": "%S",
    },
    NODES,
    in_registry=False,
)
WITHOUT_PROGRAMS = replace(OFFICE, shares=(with_former_file_modes(share("team")),))
USER_MISSING = with_nodes(OFFICE, "node3", users=(ALICE,))
TYPING_ERROR = with_nodes(
    OFFICE,
    "node2",
    config_error="Error loading services.",
    rejected_setting=RejectedSetting("Ignoring invalid value 'requird'", "/etc/samba/smb.conf", 7),
)
DOMAIN_MEMBERS = with_nodes(
    OFFICE, *NODES, global_parameters={**NODE.global_parameters, "security": "ADS", "realm": "LAB"}
)
WITH_ROUND_TRIPS = with_nodes(
    replace(OFFICE, uses_round_trips=True),
    *NODES,
    users=(*NODE.users, LocalUser("nascluster-probe", uid=60999, gid=60999)),
    groups=(*NODE.groups, LocalGroup("nascluster-probe", 60999)),
    has_probe_account=True,
    probe_shares=("nascluster-probe-files",),
)
LIMITED = replace(share("team"), parameters={**share("team").parameters, "max connections": "1"})
SIZE_LIMITED = replace(OFFICE, shares=(share("team", size_limit=2**30),))
SHARDED = with_nodes(
    replace(SIZE_LIMITED, usage=(ShareUsage("team", used=0, total=2**30),)),
    *NODES,
    volumes=(PoolVolume("files", is_sharded=True),),
)
WITHOUT_NAME_SERVICE = with_nodes(
    with_nodes(DOMAIN_MEMBERS, "node2", lacks_domain_name_service=True),
    *NODES,
    global_parameters={**DOMAIN_MEMBERS.nodes[0].global_parameters, "idmap config * : backend": "autorid"},
)
LOGGED = with_nodes(
    replace(OFFICE, shares=(share("sales", audit=True, recycle_bin=True), share("team"))),
    *NODES,
    change_collector=ChangeCollector(is_enabled=True),
)
LOGGED_IN_JOURNAL = replace(LOGGED.shares[0], parameters=with_journal_parameters(LOGGED.shares[0].parameters))
ANNOUNCED = with_nodes(OFFICE, *NODES, global_parameters={**NODE.global_parameters, "nascluster:announce": "yes"})
# Each state by the title of a problem that it has.
WITHOUT_USERS = replace(
    with_nodes(OFFICE, *NODES, samba_accounts=(), users=NODE.users[:1], groups=NODE.groups[:1]),
    shares=(share("team"),),
    sessions=(),
)
TROUBLES = {
    "The file modes of share sales let everyone read": replace(OFFICE, shares=(with_mode(OFFICE.shares[1], 0o2775),)),
    "Logins on the nodes bypass the restriction of sales": with_nodes(
        replace(OFFICE, shares=(with_mode(OFFICE.shares[1], 0o2770),)),
        *NODES,
        users=(*NODE.users, LocalUser("intern", uid=1500, gid=100, has_shell=True)),
    ),
    "GlusterFS volume data bypasses the restriction of sales": with_nodes(
        replace(OFFICE, shares=(replace(OFFICE.shares[1], volume="data"),)),
        *NODES,
        volumes=(PoolVolume("data", access_options={}),),
    ),
    "SMB share team bypasses the restriction of sales": replace(
        OFFICE, shares=(OFFICE.shares[1], replace(share("team"), directory=""))
    ),
    "Disabled or deleted SMB users are still connected": with_nodes(
        OFFICE, *NODES, samba_accounts=(SambaAccount("bob"),)
    ),
    "Share team refuses guests, because encryption is required": with_nodes(
        replace(OFFICE, shares=(share("team", guest=True),)),
        *NODES,
        global_parameters={**NODE.global_parameters, "server smb encrypt": "required"},
    ),
    "Share team requires encryption, which is turned off": with_nodes(
        replace(OFFICE, shares=(share("team", require_encryption=True),)),
        *NODES,
        global_parameters={**NODE.global_parameters, "server smb encrypt": "No"},
    ),
    "node3 does not serve shares: Unhealthy": UNHEALTHY,
    "node3 does not serve shares: Disconnected": NODE_DOWN,
    "node3 does not serve shares: Disabled": with_flag(CtdbFlag.DISABLED, "node3"),
    "Samba's status cannot be read on node2": with_nodes(OFFICE, "node2", ctdb_error="timed out"),
    "Samba's password database cannot be read on node2": with_nodes(
        OFFICE, "node2", accounts_error="timed out", samba_accounts=()
    ),
    "No CTDB node is known to be healthy": with_nodes(replace(OFFICE, ctdb=None), *NODES, ctdb_running=False),
    "Share team has become read-only": replace(
        OFFICE, new_restrictions=(NewRestriction("team", "read only = yes", refuses_only_writes=True),)
    ),
    "Share team now refuses connections": replace(OFFICE, new_restrictions=(NewRestriction("team", "available = no"),)),
    "The usage of share team cannot be read": SIZE_LIMITED,
    "Clients do not see the size limit of share team": replace(
        SIZE_LIMITED, usage=(ShareUsage("team", used=0, total=2**40),)
    ),
    "Share team has used 85 % or more of its size limit": replace(
        SIZE_LIMITED, usage=(ShareUsage("team", used=900 * 2**20, total=2**30),)
    ),
    "Share team is full": with_bins(size_limit=2**30, used=2**30),
    "Share team has used 85 % or more of its space": with_bins(used=900 * 2**20),
    "The settings of share sales need an update": with_outdated_settings(OFFICE_BEFORE_UPDATE),
    "Every SMB user sees a share of their own name": with_outdated_settings(replace(OFFICE, shares=(STOCK_HOMES,))),
    "The settings of share team can corrupt files": replace(
        OFFICE, shares=(replace(share("team"), inherited_parameters={"strict sync": "No"}),)
    ),
    "CTDB is in recovery": with_ctdb(in_recovery=True),
    "CTDB has no cluster lock": with_ctdb(cluster_lock=""),
    "CTDB has several leaders: node1, node3": with_nodes(OFFICE, "node3", ctdb_leader="node3"),
    "No node holds 10.20.0.209": with_ctdb(addresses=(PublicAddress("10.20.0.209"),)),
    "Volume files is not mounted on node2": with_nodes(OFFICE, "node2", mounts=(replace(MOUNT, is_mounted=False),)),
    "No node serves these SMB shares: manuals, sales, team": with_nodes(
        OFFICE, *NODES, volumes=(PoolVolume("files", is_started=False),)
    ),
    "Share team is missing or different on node3": replace(OFFICE, shares=(replace(share("team"), nodes=NODES[:2]),)),
    "node2 cannot serve these SMB shares: team": with_nodes(
        OFFICE, "node2", directories=(ShareDirectory(f"{MOUNT.path}/team", is_hung=True),)
    ),
    "CTDB does not move the addresses of a failed node": with_ctdb(is_takeover_disabled=True),
    "Samba on node2 does not listen on 10.20.0.201, 10.20.0.203": with_nodes(
        OFFICE, "node2", bound_addresses=("10.20.0.202",)
    ),
    "The profile reaches node1 through the floating address 10.20.0.201": with_nodes(
        OFFICE, "node1", floating_profile_host="10.20.0.201"
    ),
    "Samba does not load these shares from its registry: scans": with_nodes(
        OFFICE, *NODES, unloaded_registry_shares=("scans",)
    ),
    "Share scans is on each node's own disk": replace(
        OFFICE, shares=(SmbShare("scans", {"path": "/scans", "read only": "no"}, NODES, is_on_local_disk=True),)
    ),
    "Clients can see missing or outdated files on volume files": with_nodes(
        OFFICE, *NODES, volumes=(PoolVolume("files", caches_lookups=True),)
    ),
    "SMB clients can read or overwrite the wrong file on volume files": with_caching_mounts(),
    "Clients can see outdated names in share direct": replace(
        OFFICE,
        shares=(
            SmbShare("direct", {"path": "/", "read only": "no", "vfs objects": "glusterfs"}, NODES, volume="files"),
        ),
    ),
    "Programs cannot be started from share team": WITHOUT_PROGRAMS,
    "Samba shares volume files on node1, node2, node3 without CTDB": STANDALONE,
    "Samba on node2 cannot load its configuration": TYPING_ERROR,
    "Samba on node2 is not configured for the cluster": with_nodes(
        replace(OFFICE, shares=(replace(share("team"), nodes=("node1", "node3")),)), "node2", is_clustered=False
    ),
    "Emptying the recycle bins failed on node2": with_nodes(
        OFFICE, "node2", recycle_cleaner=RecycleCleaner(error="Read-only file system")
    ),
    "The import into team is stuck": with_nodes(
        OFFICE, "node2", unfinished_imports=(UnfinishedImport("team", ImportStatus.STUCK),)
    ),
    "The imported permissions of share team need a repair": with_nodes(
        OFFICE, "node2", unrepaired_imports=(UnrepairedImport("team", private_folders=("Pay",)),)
    ),
    "The import into team failed": with_nodes(OFFICE, "node2", failed_imports=(FailedImport("team", "share-full"),)),
    "Deleted files can bypass the recycle bins": with_nodes(OFFICE, "node2", lacks_bin_guard=True),
    "The timer that empties recycle bins is off": with_nodes(
        OFFICE, "node2", recycle_cleaner=RecycleCleaner(is_off=True)
    ),
    "The announcement service does not run on node2": with_nodes(
        ANNOUNCED, "node2", announcer_fault=AnnouncerFault.STOPPED
    ),
    "These nodes also announce themselves: node2": with_nodes(ANNOUNCED, "node2", own_announcers=("wsdd2",)),
    "Changes that are made through node2 are not logged": with_nodes(
        LOGGED, "node2", change_collector=ChangeCollector(is_enabled=True, is_bypassed=True)
    ),
    "The change log on node2 would be lost with that node": with_nodes(
        LOGGED, "node2", change_collector=ChangeCollector(is_enabled=True, lacks_copies=True)
    ),
    "The change log on node2 is not maintained": with_nodes(LOGGED, "node2", change_collector=ChangeCollector()),
    "node2 cannot log who deletes files in these shares: sales": with_nodes(
        replace(OFFICE, shares=(LOGGED_IN_JOURNAL,)), "node2", journal_filter="Storage=none"
    ),
    "Share team can grow beyond its size limit": SHARDED,
    "winbind is missing from /etc/nsswitch.conf on node2": WITHOUT_NAME_SERVICE,
    "winbind is stopped on node2": with_nodes(DOMAIN_MEMBERS, "node2", is_winbind_stopped=True),
    "CTDB nodes cannot reach each other: node2 ↔ node3": with_nodes(
        with_nodes(OFFICE, "node2", disconnected_peers=("node3",)), "node3", disconnected_peers=("node2",)
    ),
    "Nobody can connect to these SMB shares: sales, team": with_nodes(OFFICE, *NODES, samba_accounts=()),
    "No user has been added yet": WITHOUT_USERS,
    "Nobody can connect to these SMB shares: team": replace(OFFICE, shares=(share("team", users=("@gone",)),)),
    "Share team refuses further connections": replace(OFFICE, shares=(LIMITED,)),
    "These SMB shares have no previous versions: team": with_nodes(
        OFFICE, *NODES, volumes=(PoolVolume("files", lacks_previous_versions=True),)
    ),
    "node2 shows no previous versions": with_nodes(OFFICE, "node2", serves_versions=False),
    "The snapshots of files are open to users": replace(OFFICE, exposed_snapshot_volumes=("files",)),
    "Users or groups are missing on node3: bob": USER_MISSING,
    "Users or groups differ between the nodes: bob": with_nodes(OFFICE, "node3", users=(ALICE, replace(BOB, uid=1000))),
}
