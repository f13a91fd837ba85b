"""Read what the plans for failover volumes are made from. Nothing is changed."""

import json
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses, read_ctdb_addresses
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.setup.model import SmbSetupFacts
from nasclustergui.subsystems.share.setup.read import read_smb_facts


@dataclass(frozen=True)
class FailoverFacts:
    """`addresses` is empty until clustered SMB is set up."""

    smb: SmbSetupFacts
    pool: PoolFacts
    addresses: tuple[CtdbAddresses, ...] = ()

    @property
    def state(self) -> ShareState:
        return self.smb.share_state or ShareState()

    @property
    def shared_addresses(self) -> list[str]:
        """The floating addresses that a further volume may follow. Without GlusterFS, those are all."""
        addresses = [volume.address for volume in self.state.failover_volumes.values()]
        if self.state.has_lock_in_ceph:
            addresses += (entry.address for entry in self.state.public_addresses)
        return addresses


def read_failover_facts(cluster: Cluster, job: Job) -> FailoverFacts:
    """Raises NasError."""
    return with_ceph_facts(read_smb_facts(cluster, job), cluster, job)


def with_ceph_facts(smb: SmbSetupFacts, cluster: Cluster, job: Job) -> FailoverFacts:
    admin = next((name for name, node in smb.nodes.items() if node.holder.is_ceph_admin), None)
    if admin is None:
        hint = _("Add Ceph and its OSDs first, with Add service… or “add-service ceph”.")
        raise InvalidInput(_("Failover volumes are stored in Ceph, which no responding node has."), hint=hint)
    addresses = read_ctdb_addresses(cluster, job) if smb.ctdb_members else ()
    return FailoverFacts(smb, read_pool_facts(cluster.nodes[admin], job), addresses)


def read_pool_facts(node: Node, job: Job) -> PoolFacts:
    argv = ("/usr/bin/python3", "-Ic", resource_text("failover", "pool_facts.py"), FAILOVER_POOL)
    result = run_checked(node, Command(argv, timeout=90.0, read_only=True, include_in_recording=False), job)
    try:
        return parse_pool_facts(json.loads(result.stdout))
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node.name, result) from error


def parse_pool_facts(answers: dict[str, Any]) -> PoolFacts:
    in_use = {osd["osd"] for osd in answers["map"]["osds"] if osd["in"]}
    disks = (
        OsdDisk(osd["hostname"], int(osd["bluestore_bdev_size"]), is_rotational=osd.get("rotational") == "1")
        for osd in answers["metadata"]
        if osd["id"] in in_use and "bluestore_bdev_size" in osd
    )
    others = (pool for pool in answers["usage"]["pools"] if pool["name"] != FAILOVER_POOL)
    return PoolFacts(
        disks=tuple(disks),
        has_pool=any(pool["pool_name"] == FAILOVER_POOL for pool in answers["map"]["pools"]),
        other_pools_bytes=sum(pool["stats"]["bytes_used"] for pool in others),
        image_sizes=answers["images"],
    )
