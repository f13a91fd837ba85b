"""Read etcd's unit, journal and data directory on the nodes. Runs in worker threads."""

import json
import re
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes, time_limited_job
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.etcd.certificates.read import read_files_of_node
from nasclustergui.subsystems.etcd.diagnosis.model import MemberCondition, MemberDiagnosis
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_DATA_DIR, ENVIRONMENT_FILE

_Tags = Mapping[str, Sequence[str]]
_RAFT_LOG = re.compile(r"applied: (?P<applied>\d{1,20}), lastindex: (?P<index>\d{1,20}), lastterm: (?P<term>\d{1,20})")
_DAMAGED_DATA = re.compile(
    r"invalid database|checksum error|crc mismatch|corrupt|freepages|invalid (freelist )?page|page \d+ already freed"
    r"|file size too small|wal: |snap: |database file .* missing|recovering backend from snapshot"
)
_MIN_FREE_KIB = 1024
_MAX_REASON_LENGTH = 240


def endpoint_nodes(profile: Profile) -> tuple[str, ...]:
    """Return the nodes that the profile's etcd endpoints name. Raises InvalidInput."""
    hosts = {parse_endpoint(url).host.lower() for url in profile.etcd.endpoints}
    return tuple(node.name for node in profile.nodes if hosts & {node.host.lower(), node.name.lower()})


def diagnose_members(
    nodes: Nodes, known_members: Collection[str], job: Job, *, timeout: float = 30.0
) -> tuple[MemberDiagnosis, ...]:
    """Diagnose the `known_members`, and all other nodes that turn out to be configured as members."""
    results = gather_outcomes({name: partial(_read_node, nodes[name], timeout) for name in nodes}, job)
    members = []
    for name in nodes:
        result = results.get(name, NasError(_("timed out")))
        if isinstance(result, NasError):
            if name in known_members:
                members.append(MemberDiagnosis(name, MemberCondition.UNKNOWN, reason=str(result)))
        elif name in known_members or _is_member(result):
            members.append(parse_diagnosis(name, result))
    return tuple(members)


def _read_node(node: Node, timeout: float, job: Job) -> _Tags:
    script = load_compact_script("etcd", "diagnose.sh")
    with time_limited_job(job, timeout) as limited:
        tags = dict(run_tagged_script(node, limited, script, ENVIRONMENT_FILE, DEFAULT_DATA_DIR))
        if "configured" in tags:
            with suppress(NasError):  # The rest of the diagnosis is still of use.
                files = read_files_of_node(node, limited).files
                tags["missing_host"] = sorted({host for file in files for host in file.missing_hosts})
        return tags


def _is_member(tags: _Tags) -> bool:
    return "configured" in tags and ("process" in tags or _value(tags, "UnitFileState") == "enabled")


def parse_diagnosis(node: str, tags: _Tags) -> MemberDiagnosis:
    raft = _RAFT_LOG.search(_value(tags, "raft"))
    # A member that starts without data creates a log that no leader has added to.
    has_empty_log = raft is not None and int(raft["term"]) <= 1 and not int(raft["applied"])
    reason = _log_message(_value(tags, "fatal") or _value(tags, "last"))
    condition = _condition(tags, reason, has_empty_log=has_empty_log)
    is_idle = _value(tags, "ActiveState") in ("inactive", "failed") and not _value(tags, "Job")
    return MemberDiagnosis(
        node,
        condition,
        data_dir=_value(tags, "data"),
        reason=(reason[:_MAX_REASON_LENGTH] or _value(tags, "Result")) if _has_failed(tags) else "",
        log_position=(int(raft["term"]), int(raft["index"])) if raft else None,
        missing_hosts=tuple(tags.get("missing_host", ())),
        stays_down=is_idle and condition not in (MemberCondition.RUNNING, MemberCondition.NO_UNIT),
    )


def _condition(tags: _Tags, reason: str, *, has_empty_log: bool) -> MemberCondition:
    if _value(tags, "SubState") == "start":
        return MemberCondition.DATA_MISSING if has_empty_log else MemberCondition.STARTING
    if _value(tags, "ActiveState") == "active":
        return MemberCondition.RUNNING
    if _value(tags, "LoadState") in ("", "not-found"):
        return MemberCondition.RUNNING if "process" in tags else MemberCondition.NO_UNIT
    has_failed = _has_failed(tags)
    if "process" in tags and not has_failed:
        return MemberCondition.RUNNING
    free_kib = _value(tags, "free_kib")
    if (free_kib.isdecimal() and int(free_kib) < _MIN_FREE_KIB) or (has_failed and "no space left" in reason):
        return MemberCondition.DISK_FULL
    if ("configured" in tags and "has_data" not in tags) or (has_failed and "already been bootstrapped" in reason):
        return MemberCondition.DATA_MISSING
    if not has_failed:
        return MemberCondition.STOPPED
    is_damaged = _DAMAGED_DATA.search(reason) and "permission denied" not in reason
    return MemberCondition.DATA_DAMAGED if is_damaged else MemberCondition.FAILED


def _has_failed(tags: _Tags) -> bool:
    return _value(tags, "ActiveState") == "failed" or _value(tags, "SubState").startswith("auto-restart")


def _log_message(line: str) -> str:
    """Return a line of etcd's log without its time and level. Since etcd 3.5, it is JSON."""
    try:
        entry = json.loads(line)
    except ValueError, RecursionError:
        entry = None
    if isinstance(entry, dict):
        return ": ".join(str(entry[key]) for key in ("msg", "error") if key in entry)
    return line.split(" | ", maxsplit=1)[-1]


def _value(tags: _Tags, tag: str) -> str:
    return tags.get(tag, ("",))[-1]
