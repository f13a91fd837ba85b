"""Read the facts for the setup of clustered SMB. Nothing is changed."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeService, with_service_nodes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.keyvalue.central_config import NETBIOS_NAME_KEY, WORKGROUP_KEY, read_central_config
from nasclustergui.machines.addresses import parse_interface_addresses, permanent_addresses, permanent_ipv4_interfaces
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.service_catalog import SAMBA
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.session.session import Session
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.domain.read import look_up_where_possible
from nasclustergui.subsystems.share.holders.facts import PACKAGES as FAILOVER_PACKAGES
from nasclustergui.subsystems.share.holders.facts import parse_holder_facts
from nasclustergui.subsystems.share.model.accounts import LocalGroup, LocalUser
from nasclustergui.subsystems.share.model.domain import DOMAIN_PACKAGES
from nasclustergui.subsystems.share.query import READ_TIMEOUT
from nasclustergui.subsystems.share.read import SambaReader
from nasclustergui.subsystems.share.setup.model import (
    UNFINISHED_SETUP_BACKUP_DIR,
    CtdbFacts,
    SambaFacts,
    SmbNodeFacts,
    SmbSetupFacts,
    VolumeFacts,
)
from nasclustergui.subsystems.share.setup.nfs_membership import read_nfs_facts

Tags = Mapping[str, Sequence[str]]
_SSH_ADDRESS = replace(shell('set -- $SSH_CONNECTION; echo "$3"'), needs_root=False)  # sudo would hide the variable
VFS_PACKAGE = "samba-vfs-glusterfs"
_OLDER_VFS_PACKAGES = {
    "debian-12": "samba-vfs-modules",
    "ubuntu-22.04": "samba-vfs-modules",
    "ubuntu-24.04": "samba-vfs-modules-extra",
}


def vfs_package_for(distribution: str) -> str:
    """Return the package that has Samba's GlusterFS modules in a distribution such as "debian-12"."""
    return _OLDER_VFS_PACKAGES.get(distribution, VFS_PACKAGE)


def read_facts_for_plan(session: Session, job: Job) -> SmbSetupFacts:
    """Read the nodes and the central configuration. The session reads them again before the plan runs."""
    if session.profile.is_recording:
        raise InvalidInput(session.profile.playback_mode_message)
    session.plan_input_readers[SmbSetupFacts] = lambda _old, replanner: read_facts_for_plan(session, replanner.job)
    central = read_central_config(session, job)
    return replace(
        read_smb_facts(session, job),
        central_netbios_name=central.value(NETBIOS_NAME_KEY).strip(),
        central_workgroup=central.value(WORKGROUP_KEY).strip(),
    )


def read_smb_facts(cluster: Cluster, job: Job) -> SmbSetupFacts:
    results = gather_outcomes({name: partial(_read_node, cluster.nodes[name]) for name in cluster.nodes}, job)
    facts = SmbSetupFacts(
        profile=cluster.profile,
        nodes={name: result for name, result in results.items() if not isinstance(result, NasError)},
        errors={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
    )
    if member := facts.domain_member:
        outside = [cluster.nodes[name] for name, node in facts.nodes.items() if not node.is_ctdb_member]
        facts = replace(facts, domain_lookups=look_up_where_possible(outside, member.domain, job))
    if not facts.ctdb_members:
        return facts
    profile = with_service_nodes(cluster.profile, NodeService.SHARE, [node.name for node in facts.ctdb_members])
    state = SambaReader(cluster.nodes).read(profile, job, READ_TIMEOUT)
    return read_nfs_facts(replace(facts, share_state=state), cluster.nodes, job)


def _read_node(node: Node, job: Job) -> SmbNodeFacts:
    script = load_compact_script("share", "setup_facts.sh").with_prelude(
        load_compact_script("failover", "node_facts.sh")
    )
    command = shell(script, UNFINISHED_SETUP_BACKUP_DIR, timeout=90.0)
    tags = require_tagged_lines(node.name, node.run(replace(command, include_in_recording=False), job))
    lines = tags.get("interface", [])
    ctdb = _parse_ctdb(tags)
    held = tuple(entry.address for entry in parse_interface_addresses(lines))
    permanent = permanent_addresses(lines)
    ssh_address = run_checked(node, _SSH_ADDRESS, job).stdout.strip()
    candidates = (
        *(address for address in ctdb.private_addresses if address in held),
        *(address for address in permanent if address == ssh_address),
        *permanent,
        ssh_address,
    )
    return SmbNodeFacts(
        name=node.name,
        private_address=candidates[0],
        interfaces=permanent_ipv4_interfaces(lines),
        packages=read_packages(node, (*SAMBA.packages, *DOMAIN_PACKAGES, *FAILOVER_PACKAGES), job),
        firewall=read_firewall(node, job),
        all_addresses=held,
        vfs_packages=() if "module" in tags else (vfs_package_for(tags.get("system", [""])[0]),),
        allows_realtime="realtime" in tags,
        smb_listeners=tuple(tags.get("listener", ())),
        active_units=tuple(tags.get("active", ())),
        enabled_units=tuple(tags.get("enabled", ())),
        volumes=_parse_volumes(tags.get("volume", ())),
        enabled_mount_names=tuple(sorted(tags.get("mount", ()))),
        samba_group_options=tuple(tags.get("group-option", ())),
        users=tuple(map(_parse_user, tags.get("user", ()))),
        groups=tuple(map(_parse_group, tags.get("group", ()))),
        samba=_parse_samba(tags),
        ctdb=ctdb,
        holder=parse_holder_facts(tags),
    )


def _parse_user(line: str) -> LocalUser:
    name, uid, gid = line.split(":")
    return LocalUser(name, int(uid), int(gid))


def _parse_group(line: str) -> LocalGroup:
    name, gid, members = line.split(":")
    return LocalGroup(name, int(gid), tuple(filter(None, members.split(","))))


def _parse_pairs(lines: Sequence[str]) -> dict[str, str]:
    pairs = (line.partition("=") for line in lines)
    return {key.strip(): value.strip() for key, _separator, value in pairs}


def _parse_volumes(lines: Sequence[str]) -> dict[str, VolumeFacts]:
    """Parse the lines of glusterd's info files, each preceded by the name of its volume."""
    infos: dict[str, dict[str, str]] = {}
    for name_and_key, value in _parse_pairs(lines).items():
        name, _blank, key = name_and_key.partition(" ")
        infos.setdefault(name, {})[key] = value
    return {
        name: VolumeFacts(
            is_started=info.get("status") == "1",
            tolerates_failure=int(info.get("replica_count", 1)) > 2 or int(info.get("redundancy_count", 0)) > 0,
            options={key: value for key, value in info.items() if "." in key},
        )
        for name, info in infos.items()
    }


def _parse_samba(tags: Tags) -> SambaFacts:
    return SambaFacts(
        is_configured="configured" in tags,
        is_valid="invalid" not in tags,
        global_parameters=_parse_pairs(tags.get("setting", ())),
        shares=tuple(name for name in tags.get("section", ()) if name not in ("global", "printers", "print$")),
        users=tuple(sorted(tags.get("samba-user", ()))),
        has_share_acls="share-acl" in tags,
    )


def _parse_ctdb(tags: Tags) -> CtdbFacts:
    return CtdbFacts(
        nodes_file_lines=tuple(tags.get("ctdb-node", ())),
        addresses=tuple(line.split()[0] for line in tags.get("public-address", ())),
        cluster_lock=tags.get("lock", [""])[0],
        is_managed_by_app="managed" in tags,
        is_setup_unfinished="unfinished" in tags,
    )
