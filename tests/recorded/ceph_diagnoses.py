"""The causes that Ceph's diagnosis finds for a pool that does not respond."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.probes import Endpoint, EndpointStatus
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.diagnosis import contact_problems
from nasclustergui.subsystems.ceph.endpoints import osd_probes
from nasclustergui.subsystems.ceph.model import Listener
from tests.recorded import ceph_states
from tests.support import cluster_scenes
from tests.support.probe_states import fails, probes_state, result, works

MISSED_FROM = {"an OSD hangs": ceph_states.NODES, "OSD nodes are cut off": ("node1",), "OSD ports are blocked": ()}


def troubles() -> Iterator[tuple[str, ClusterState]]:
    """In each case, the workstation misses both OSDs of node3."""
    healthy = ceph_states.healthy()
    osds = tuple(replace(osd, listeners=(Listener(f"10.0.0.{osd.node[-1]}", 6800 + osd.id),)) for osd in healthy.osds)
    ceph = replace(healthy, osds=osds)
    probes = tuple(probe for osd in osds if osd.node == "node3" for probe in osd_probes(osd, osd.listeners))
    results = tuple(result(probe, fails(), works("node3")) for probe in probes)
    pool = EndpointStatus(Endpoint("ceph/pool/vms", "Ceph pool", "vms", probes), results)
    cluster = cluster_scenes.healthy()
    for description, missed_from in MISSED_FROM.items():
        contacts = {osd: {node: osd.id != 2 or node not in missed_from for node in ceph_states.NODES} for osd in osds}
        yield (
            description,
            replace(
                cluster,
                profile=replace(cluster.profile, ceph=ceph_states.CEPH_PROFILE),
                states_by_subsystem={**cluster.states_by_subsystem, "ceph": ceph},
                probes=probes_state(pool, causes=tuple(contact_problems(ceph, contacts, [pool]))),
            ),
        )
