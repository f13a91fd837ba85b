"""Save Consul's agents and a snapshot, and start all servers from it with their former IDs."""

import json
import posixpath
from collections.abc import Iterator, Mapping
from contextlib import closing

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import host_of
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.ports import IpProtocol, PortRule
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script, shell
from nasclustergui.machines.service_catalog import ServiceDefinition
from nasclustergui.machines.unit_files import read_service_start_config
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, ServiceFacts, pack, unpack
from nasclustergui.subsystem.rebuild import RebuildStage
from nasclustergui.subsystem.restore_programs import read_program_facts, read_program_steps, service_account_steps
from nasclustergui.subsystems.consul.agent_config import read_settings
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.rebuild.model import PERSISTED_TOKENS_FILE
from nasclustergui.subsystems.consul.rebuild.plans import wait_step
from nasclustergui.subsystems.consul.rebuild.read import describe_process, referenced_paths
from nasclustergui.subsystems.consul.snapshots.driver import SNAPSHOT_PATH
from nasclustergui.subsystems.consul.snapshots.raft_store import SNAPSHOT_ID, RaftSnapshot

_DEFAULT_UNIT = "consul.service"
_DATA_FILES = ("node-id", "serf", "services", "checks", "auto-config.json", PERSISTED_TOKENS_FILE)
_DESCRIBE_AGENT = """echo "@group ${4:-$(id -gn -- "$3")}"
echo "@node-id $(cat "$2/node-id")"
echo "@unit-file $(systemctl show -p FragmentPath --value -- "$1")"
echo @end"""
_IS_IN_USE = "grep -sx consul /proc/[0-9]*/comm || find /opt/consul /var/lib/consul /var/consul -name node-id | grep ."
_PORTS = (PortRule(first=8300, last=8302), PortRule(first=8301, last=8302, protocol=IpProtocol.UDP))


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="consul",
        title="Consul",
        stage=RebuildStage.STORE,
        units=(_DEFAULT_UNIT,),
        paths=("/etc/consul.d", "/etc/consul"),
        excluded_paths=("checks/state",),
        packages=("consul",),
        ports=(ServiceDefinition(key="consul", title="Consul", packages=(), units=(), peer_ports=_PORTS),),
        in_use_test=_IS_IN_USE,
        is_required=True,
        read_facts=_read_agent,
        read_data=_read_snapshot,
        read_steps=_read_restore_steps,
    )


def _read_agent(cluster: Cluster, name: str, job: Job) -> ServiceFacts:
    """Describe the agent that a unit starts directly, even if it is stopped."""
    node = cluster.nodes[name]
    unit = describe_process(node, job).get("unit", [_DEFAULT_UNIT])[0]
    if node.run(Command(("systemctl", "cat", unit), include_in_recording=False, read_only=True), job).status:
        return {}
    start = read_service_start_config(node, unit, job)
    settings = read_settings(node, pid=1, argv=start.argv, job=job)
    data_dir = settings.get("data_dir", "")
    paths = referenced_paths(start, settings, cluster.profile.consul)
    if "agent" not in start.argv or not all(map(posixpath.isabs, (start.argv[0], data_dir, *paths))):
        return {}
    user = start.setting("User") or "root"
    tags = run_tagged_script(node, job, _DESCRIBE_AGENT, unit, data_dir, user, start.setting("Group"))
    return {
        **read_program_facts(node, start.argv[0], job),
        "unit": (unit,),
        "path": (*paths, *tags["unit-file"], *(posixpath.join(data_dir, file) for file in _DATA_FILES)),
        "data-dir": (data_dir,),
        "user": (user,),
        "group": tuple(tags["group"]),
        "node-id": tuple(tags["node-id"]),
        "server": (settings.get("server", "false"),),
    }


def _read_snapshot(cluster: Cluster, job: Job) -> dict[str, str]:
    chunks: list[bytes] = []
    with closing(ConsulManager(cluster)) as manager:
        manager.client.download(SNAPSHOT_PATH, job, chunks.append)
        state = manager.read_datacenter("", job)
    archive = b"".join(chunks)
    RaftSnapshot.parse(archive)
    agents = {member.profile_node: member.name for member in state.nodes if member.profile_node}
    return {"snapshot.gz": pack(archive), "agents.json": json.dumps(agents)}


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    if not all(saved.fact("data-dir") for saved in target.saved.values()):
        return RestoreSteps.left_to_administrator(_("Not every agent is started directly by a systemd unit."))
    servers = {node: saved.fact("node-id") for node, saved in target.saved.items() if saved.fact("server") == "true"}
    snapshot_steps: list[Step] = []
    if servers:
        if not target.data:
            return RestoreSteps.left_to_administrator(_("The backup has no snapshot."))
        snapshot = RaftSnapshot.parse(unpack(target.data["snapshot.gz"]))
        if reason := _find_server_obstacle(target, servers, snapshot):
            return RestoreSteps.left_to_administrator(reason)
        snapshot_steps += _snapshot_steps(target, servers, snapshot)
    unpackaged = {node: saved for node, saved in target.saved.items() if not saved.packages}
    installation = list(read_program_steps(cluster, unpackaged, job))
    for node, saved in target.saved.items():
        installation += service_account_steps(
            target, node, saved.fact("user"), group=saved.fact("group"), directory=saved.fact("data-dir")
        )
    agents = json.loads(target.data.get("agents.json", "{}"))
    running = [node for node, saved in target.saved.items() if saved.active_units and node in agents]
    return RestoreSteps(
        installation=tuple(installation),
        before_start=tuple(snapshot_steps),
        after_start=tuple(wait_step(node, agents[node], is_server=node in servers) for node in running),
    )


def _find_server_obstacle(target: RestoreTarget, servers: Mapping[str, str], snapshot: RaftSnapshot) -> str:
    absent = snapshot.servers.keys() - servers.values()
    if 2 * len(absent) >= len(snapshot.servers):
        return _("Too few of its servers are restored for a quorum.")
    agents = json.loads(target.data["agents.json"])
    if len(absent) > len(agents.keys() - target.saved.keys()):
        return _("Some of its servers are not in the backup, and may have newer data.")
    return ""


def _snapshot_steps(target: RestoreTarget, servers: Mapping[str, str], snapshot: RaftSnapshot) -> Iterator[Step]:
    script = load_compact_script("consul", "restore_snapshot.sh")
    metadata = snapshot.stored_metadata()
    state = pack(snapshot.state).encode()
    for node, node_id in servers.items():
        if node_id in snapshot.servers:
            target.require_address(node, host_of(snapshot.servers[node_id]))
        command = shell(script, target.saved[node].fact("data-dir"), SNAPSHOT_ID, metadata, stdin=state)
        yield from target.progress.once("consul-snapshot", _("Restore the Consul snapshot"), node, command)
