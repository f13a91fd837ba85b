"""Save etcd's settings and a snapshot, and restore all members from it."""

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import ETCD
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, pack
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystems.etcd.commands import members as commands
from nasclustergui.subsystems.etcd.diagnosis.checks import MembersStarted
from nasclustergui.subsystems.etcd.members.plans import disarm_step
from nasclustergui.subsystems.etcd.members.read import EtcdNodeSettings
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.node_roles.settings import ENVIRONMENT_FILE, parse_environment_file
from nasclustergui.subsystems.etcd.planning import DRIVER, etcd_step

_NOSPACE = "nospace.json"  # Only in the backup of a full database
_START_TIMEOUT = 300.0
_FACTS = rf"""[ -e {ENVIRONMENT_FILE} ] || exit 0
sed -n 's/^ETCD_/@setting &/p' {ENVIRONMENT_FILE}
tr -d "\"'" < {ENVIRONMENT_FILE} | sed -n 's/^ETCD_[A-Z_]*_FILE=/@path /p'"""


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="etcd",
        title=ETCD.title,
        stage=RebuildStage.STORE,
        units=("etcd.service",),
        paths=(ENVIRONMENT_FILE, "/etc/etcd"),
        packages=ETCD.packages,
        ports=(ETCD,),
        in_use_test=f"grep ^ETCD_ {ENVIRONMENT_FILE}",
        facts_script=_FACTS,
        is_required=True,
        read_data=_read_snapshot,
        read_steps=_restore_steps,
    )


def _read_snapshot(cluster: Cluster, job: Job) -> dict[str, str]:
    """Read the snapshot from the most current member, since another may be cut off and behind."""
    client = cluster.etcd_client()
    voters = [member for member in client.members(job=job) if not member.learner]
    statuses = [status for status in client.statuses(job=job) if status.leader_id]
    if not statuses:
        raise InvalidInput(_("No etcd member reports a leader. With authentication, a snapshot needs the user root."))
    source = max(statuses, key=lambda status: status.raft_index)
    with TemporaryDirectory() as folder:
        snapshot = client.snapshot(source.endpoint, Path(folder, "snapshot"), job=job).path.read_bytes()
    members = ",".join(f"{member.name}={url}" for member in voters for url in member.peer_urls)
    data = {"snapshot.gz": pack(snapshot), "members": members}
    if {alarm.kind for alarm in client.alarms(job=job)} == {"NOSPACE"}:
        names = {member.id: member.name for member in voters}
        endpoints = {names[status.member_id]: status.endpoint for status in statuses if status.member_id in names}
        data[_NOSPACE] = json.dumps({"revision": source.revision, "endpoints": endpoints})
    return data


def _restore_steps(cluster: Cluster, target: RestoreTarget, _job: Job) -> RestoreSteps:
    if not target.data:
        return RestoreSteps(left_out=(_("The backup has no snapshot."),), is_skipped=True)
    peer_urls: dict[str, list[str]] = {}
    for entry in target.data["members"].split(","):
        name, _equals, url = entry.partition("=")
        peer_urls.setdefault(name, []).append(url)
    settings = (
        EtcdNodeSettings(node, parse_environment_file("\n".join(saved.facts.get("setting", ()))))
        for node, saved in target.saved.items()
    )
    members = [member for member in settings if member.name in peer_urls and "ETCD_WAL_DIR" not in member.variables]
    if 2 * len(members) <= len(peer_urls):
        text = _("Too few members can be restored from {file} for a quorum. Restore the snapshot by hand.")
        return RestoreSteps(left_out=(text.format(file=ENVIRONMENT_FILE),), is_skipped=True)
    steps: list[Step] = []
    for member in members:
        command = shell(
            load_compact_script("etcd", "restore_snapshot.sh"),
            member.data_dir,
            f"--name={member.name}",
            f"--initial-cluster={target.data['members']}",
            f"--initial-advertise-peer-urls={','.join(peer_urls[member.name])}",
            stdin=target.data["snapshot.gz"].encode(),
        )
        steps += target.progress.once("etcd-snapshot", _("Restore the etcd snapshot"), member.node, command)
    left_out = []
    if absent := sorted(peer_urls.keys() - {member.name for member in members}):
        left_out.append(_("These members are not restored: {members}.").format(members=", ".join(absent)))
    restore = RestoreSteps(before_start=tuple(steps), left_out=tuple(left_out))
    if _NOSPACE not in target.data:
        return restore
    title = _("The etcd database was full when it was saved")
    warning = Consequence(Severity.WARN, title, _("Its history is discarded to free up space. No key is deleted."))
    recovery = (*_start_steps(cluster.profile, members), *_free_space_steps(members, target.data[_NOSPACE]))
    return replace(restore, recovery=recovery, consequences=(warning,))


def _start_steps(profile: Profile, members: Sequence[EtcdNodeSettings]) -> list[Step]:
    nodes = tuple(member.node for member in members)
    title = _("Start {service}").format(service=ETCD.title)
    steps = [unit_step(node, title, UnitVerb.START, "etcd.service", wait=False) for node in nodes]
    check = MembersStarted(nodes, without=tuple(node.name for node in profile.nodes if node.name not in nodes))
    are_online = check.as_postcondition(_("The etcd members are online"), timeout=_START_TIMEOUT, driver=DRIVER)
    steps[-1] = steps[-1].with_postconditions(are_online)
    return steps


def _free_space_steps(members: Sequence[EtcdNodeSettings], saved_json: str) -> Iterator[Step]:
    """A snapshot contains the alarm, and is as large as the database was."""
    saved = json.loads(saved_json)
    yield etcd_step(_("Compact the etcd history"), commands.compact(saved["revision"]), risk=Risk.CAUTION)
    for member in members:
        if endpoint := saved["endpoints"].get(member.name):
            yield etcd_step(_("Defragment {member}").format(member=member.name), commands.defrag(endpoint))
    yield disarm_step(EtcdState())
