"""Which of a job's nodes this one is, and which are lost. Without GlusterFS, CTDB tells."""

from __future__ import annotations

import os
from contextlib import suppress

from nascluster_node import glusterd

from nascluster_backup import ctdb, gluster
from nascluster_backup.job import Job


def own_name(job: Job) -> str:
    """Return this node's name in the job, or else its host name."""
    with suppress(OSError):
        own_uuid = glusterd.own_uuid()
        if name := next((node.name for node in job.nodes if own_uuid and node.uuid == own_uuid), ""):
            return name
    return (job.has_ctdb_numbers and job.ctdb_member(ctdb.own_number())) or os.uname().nodename


def lost_nodes(job: Job) -> list[str]:
    """Return the job's nodes that are known to be disconnected."""
    uuids = gluster.disconnected_uuids() if any(node.uuid for node in job.nodes) else set()
    numbers = ctdb.disconnected_numbers() if not all(node.uuid for node in job.nodes) else set()
    return [node.name for node in job.nodes if node.uuid in uuids or node.ctdb_number in numbers]
