"""Find out why a pool does not respond, by contacting each OSD from each node that has OSDs."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.probes import WORKSTATION, EndpointStatus, Probe, ProbeOutcome
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.ceph.check_texts import osds_with_nodes
from nasclustergui.subsystems.ceph.disk_terms import in_disk_terms
from nasclustergui.subsystems.ceph.endpoints import osd_probes
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.model import CephState, Osd
from nasclustergui.subsystems.ceph.object_paths import ceph_path

CONTACT_TIMEOUT = 3.0  # Seconds

Contacts = Mapping[Osd, Mapping[str, bool]]  # Whether each OSD has responded, by the node that asked


def diagnose(
    state: CephState, _manager: object, cluster: Cluster, endpoints: Sequence[EndpointStatus], job: Job
) -> Iterator[Problem]:
    pools = [status for status in endpoints if status.endpoint.key.startswith("ceph/pool/")]
    if not pools:
        return
    names = summarize_names(status.endpoint.name for status in pools)
    for problem in contact_problems(state, contact_osds(state, cluster, job), pools):
        if stores_only_failover_volumes(state):
            yield in_disk_terms(state, problem)
        else:
            yield replace(problem, text=join_sentences(problem.text, _("Pools affected: {pools}.").format(pools=names)))


def contact_osds(state: CephState, cluster: Cluster, job: Job) -> Contacts:
    """Contact the OSDs that are up, in the public and the cluster network. Nodes that cannot try are left out."""
    osds = [osd for osd in state.osds if osd.is_up]
    targets = [
        (osd, probe)
        for osd in osds
        for listeners in (osd.listeners, osd.cluster_listeners)
        for probe in osd_probes(osd, listeners)
    ]
    probes = [probe for _osd, probe in targets]
    nodes = sorted({osd.node for osd in osds} & set(cluster.nodes.online_names()))
    tasks = {node: partial(probe_from_node, cluster.nodes[node], probes, CONTACT_TIMEOUT) for node in nodes}
    contacts: dict[Osd, dict[str, bool]] = {osd: {} for osd in osds}
    for node, observations in gather_outcomes(tasks, job).items():
        if isinstance(observations, list):
            for (osd, _probe), seen in zip(targets, observations, strict=True):
                if seen.outcome is not ProbeOutcome.NOT_CHECKED:
                    contacts[osd][node] = contacts[osd].get(node, True) and seen.succeeded
    return contacts


def contact_problems(state: CephState, contacts: Contacts, endpoints: Sequence[EndpointStatus]) -> Iterator[Problem]:
    """Yield at most one cause for the OSDs of each node."""
    missed_by_workstation = {
        result.probe.key
        for status in endpoints
        for result in status.failed_results
        if [seen.vantage for seen in result.failures] == [WORKSTATION]
    }
    for node in dict.fromkeys(osd.node for osd in contacts):
        answers = {osd: by_node for osd, by_node in contacts.items() if osd.node == node and by_node}
        cut_off = sorted(
            {source for by_node in answers.values() for source, has_responded in by_node.items() if not has_responded}
        )
        probes = [probe for osd in answers for probe in osd_probes(osd, osd.listeners)]
        blocked = [probe for probe in probes if probe.key in missed_by_workstation]
        if silent := [osd for osd, by_node in answers.items() if not any(by_node.values())]:
            yield _silent_osds_problem(state, node, silent)
        elif cut_off:
            yield _cut_problem(node, cut_off, [osd for osd, by_node in answers.items() if not all(by_node.values())])
        elif len(blocked) > 1:  # Otherwise the probe's own problem says it all.
            yield _workstation_problem(node, blocked)


def _silent_osds_problem(state: CephState, node: str, osds: Sequence[Osd]) -> Problem:
    title = ngettext("{osds} is not responding", "{osds} are not responding", len(osds))
    advice = [_("Check the node and the disk, then restart the OSD.")]
    if any("nodown" in state.flags_of(osd) for osd in osds):
        advice.insert(0, _("Clear the flag “nodown”, which keeps Ceph from turning to the other copies."))
    return Problem(
        key=f"ceph/osd-contact/{node}/silent",
        severity=Severity.CRITICAL,
        title=title.format(osds=osds_with_nodes(osds)),
        text=_("Clients hang for as long as Ceph lists a silent OSD as up."),
        advice=tuple(advice),
        action=Action("ceph.osds", subject=str(osds[0].id), label=_("Show details")),
        subject=node or "Ceph",
        object_paths=tuple(ceph_path("osds", osd.id) for osd in osds),
        urgency=Urgency.SERVICE_OUTAGE,
        hidden_by_outage_of=node,
        silenced_with_nodes=(node,) if node else (),
        caused_by_nodes=(node,) if node else (),
    )


def _cut_problem(node: str, sources: Sequence[str], osds: Sequence[Osd]) -> Problem:
    return Problem(
        key=f"ceph/osd-contact/{node}/cut",
        severity=Severity.CRITICAL,
        title=_("{osds} cannot be reached from {nodes}").format(
            osds=osds_with_nodes(osds), nodes=summarize_names(sources)
        ),
        text=_("The OSDs run, but cannot exchange data. Clients of the pools that use both sides hang."),
        advice=(_("Check the firewall rules and the network between these nodes, for the ports from 6800 up."),),
        action=Action("ceph.osds", subject=str(osds[0].id), label=_("Show details")),
        subject=node or "Ceph",
        object_paths=tuple(ceph_path("osds", osd.id) for osd in osds),
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _workstation_problem(node: str, probes: Sequence[Probe]) -> Problem:
    host = probes[0].arguments["host"]
    return Problem(
        key=f"ceph/osd-contact/{node}/workstation",
        severity=Severity.CRITICAL,
        title=_("The OSDs on {node} cannot be reached from this workstation").format(node=node or host),
        text=_("They respond to the other nodes. Clients that are cut off in the same way hang."),
        advice=(
            _("Check the firewall rules and the network for {address}, for the ports from 6800 up.").format(
                address=host
            ),
            _("If this workstation is locked out on purpose, run “nasclustergui probe --forget-reached”."),
        ),
        action=Action("ceph.osds", subject="", label=_("Show details")),
        subject=node or "Ceph",
    )
