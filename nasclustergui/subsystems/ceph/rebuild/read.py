"""Read which daemons the node had, and which OSDs are on the machine's disks."""

from collections.abc import Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildSteps, RebuildTarget
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.cephfs.server_steps import metadata_server_name
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways
from nasclustergui.subsystems.ceph.gateways.record import read_gateway_service
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, Osd, ServiceDaemon
from nasclustergui.subsystems.ceph.rebuild.model import CephRebuildFacts, NodeDaemons, OsdDisk, OsdDiskKind
from nasclustergui.subsystems.ceph.rebuild.plans import ceph_rebuild_steps
from nasclustergui.subsystems.ceph.setup.model import ADMIN_KEYRING, CONFIGURATION_FILE

_GATEWAY_KEYS = ("client.rgw.", "client.radosgw.")


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    state = _read_state(cluster, target, job)
    admin = cluster.nodes[state.admin_node]
    listing = run_checked(admin, commands.key_capabilities(state.profile), job).stdout
    entities = [line for line in listing.splitlines() if not line[:1].isspace()]
    paths = (CONFIGURATION_FILE, ADMIN_KEYRING)
    facts = CephRebuildFacts(
        state=state,
        former=find_daemons(state, entities, target.former),
        current=find_daemons(state, entities, target.machine),
        files=gather_or_raise(
            {name: partial(read_files, cluster.nodes[name], paths) for name in target.addresses}, job
        ),
        has_volume_package=bool(read_packages(admin, ["ceph-volume"], job).installed),
    )
    facts = replace(facts, unassigned_daemons=find_unassigned_daemons(state, entities, target))
    facts = _read_machine(facts, cluster.nodes[target.machine.name], job)
    found = {disk.osd_uuid for disk in facts.disks}
    keys = {osd.id: _read_key(admin, state, osd, job) for osd in facts.stopped_osds if osd.uuid in found}
    return ceph_rebuild_steps(replace(facts, osd_keys=keys), target)


def _read_state(cluster: Cluster, target: RebuildTarget, job: Job) -> CephState:
    """Ask the surviving admin nodes if there are any, since the machine may belong to another cluster."""
    profile = cluster.profile
    survivors = tuple(name for name in profile.ceph.nodes if name in target.survivor_names)
    if not survivors and not read_files(cluster.nodes[target.machine.name], [CONFIGURATION_FILE], job):
        hint = _("List another node that has the admin keyring in the cluster settings.")
        raise InvalidInput(_("No other Ceph admin node responds."), hint=hint)
    with closing(CephManager(cluster)) as manager:
        manager.apply_profile(replace(profile, ceph=replace(profile.ceph, nodes=survivors or profile.ceph.nodes)))
        state = replace(manager.read(job), profile=profile.ceph)
        with suppress(UnexpectedOutput):  # The gateway is then left out, like one that was set up in another way.
            state = replace(state, gateway_service=read_gateway_service(manager.client, job))
        return state


def find_daemons(state: CephState, entities: Sequence[str], node: NodeIdentity) -> NodeDaemons:
    """Ceph forgets stopped managers, metadata servers and gateways, so those are found by the names of their keys."""

    def is_on_node(matched_node: str, *hosts: str) -> bool:
        return matched_node == node.name if matched_node else any(map(node.is_known_as, hosts))

    monitors = tuple(monitor for monitor in state.monitors if is_on_node(monitor.node, monitor.address, monitor.name))
    osds = tuple(osd for osd in state.osds if is_on_node(osd.node, osd.host, *(item.host for item in osd.listeners)))
    names = {
        node.name,
        node.hostname.partition(".")[0],
        *(monitor.name for monitor in monitors),
        *(osd.host for osd in osds),
    }
    names.update([metadata_server_name(name) for name in names])
    listed_nodes = {_entity_of(daemon): daemon.node for daemon in state.daemons}
    own = [
        entity
        for entity in entities
        if listed_nodes.get(entity) == node.name
        or (not listed_nodes.get(entity) and not names.isdisjoint(entity.split(".")[1:]))
    ]
    gateways = {f"client.{gateway.full_name}": gateway for gateway in managed_gateways(state)}
    gateway = next((each for entity, each in gateways.items() if each.node == node.name or entity in own), None)
    return NodeDaemons(
        monitors=monitors,
        managers=tuple(entity.removeprefix("mgr.") for entity in own if entity.startswith("mgr.")),
        osds=osds,
        metadata_servers=tuple(entity.removeprefix("mds.") for entity in own if entity.startswith("mds.")),
        gateway=replace(gateway, node=node.name) if gateway else None,
        other_gateways=tuple(entity for entity in own if entity.startswith(_GATEWAY_KEYS) and entity not in gateways),
    )


def find_unassigned_daemons(state: CephState, entities: Sequence[str], target: RebuildTarget) -> tuple[str, ...]:
    known = {_entity_of(daemon) for daemon in state.daemons}
    known.update(f"client.{gateway.full_name}" for gateway in managed_gateways(state))
    unreachable = (NodeIdentity(name, addresses=()) for name in target.unreachable)
    for node in (target.former, target.machine, *target.survivors, *unreachable):
        daemons = find_daemons(state, entities, node)
        known.update(daemons.other_gateways, (f"mds.{name}" for name in daemons.metadata_servers))
    return tuple(entity for entity in entities if entity.startswith(("mds.", *_GATEWAY_KEYS)) and entity not in known)


def _entity_of(daemon: ServiceDaemon) -> str:
    """Return the name of the daemon's key. Ceph lists "client.rgw.a" as "a", but "client.radosgw.a" as "radosgw.a"."""
    if daemon.kind is not DaemonKind.GATEWAY:
        return daemon.full_name
    return f"client.{daemon.name if daemon.name.startswith(('rgw.', 'radosgw.')) else daemon.full_name}"


def find_daemons_command(fsid: str) -> Command:
    return shell(load_compact_script("ceph", "find_daemons.sh"), fsid, timeout=120.0).as_side_effect_free()


def parse_disks(tags: Mapping[str, Sequence[str]]) -> tuple[OsdDisk, ...]:
    return tuple(OsdDisk(OsdDiskKind(kind), uuid, path) for kind, uuid, path in map(str.split, tags.get("disk", ())))


def _read_machine(facts: CephRebuildFacts, machine: Node, job: Job) -> CephRebuildFacts:
    result = machine.run(find_daemons_command(facts.state.fsid), job)
    tags = require_tagged_lines(machine.name, result)
    try:
        disks = parse_disks(tags)
    except ValueError:
        raise unexpected_output_error(machine.name, result) from None
    return replace(
        facts,
        active_units=frozenset(tags.get("active", ())),
        monitor_stores=tuple(tags.get("monitor", ())),
        disks=disks,
    )


def _read_key(admin: Node, state: CephState, osd: Osd, job: Job) -> Secret:
    command = replace(commands.ceph(state.profile, "auth", "get-key", osd.name), include_in_recording=False)
    return Secret(run_checked(admin, command, job).stdout.strip())
