"""Configuration drift: volumes whose stored configuration differs between nodes."""

from collections.abc import Iterator
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.drift import Drift
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.gluster.boot.glusterd import differing_info_files, read_glusterd_stores
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, diagnose_peers
from nasclustergui.subsystems.gluster.peers.plans import plan_repair_peer
from nasclustergui.subsystems.gluster.peers.read import survey_pool

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.manager import GlusterManager


def drifts(state: GlusterState, manager: GlusterManager, cluster: Cluster, job: Job) -> Iterator[Drift]:
    """Yield a `Drift` for each volume and node whose stored configuration differs from that of the other nodes."""
    if not state.volumes:
        return
    by_checksum = {
        drift.key: drift for drift in checksum_drifts(state, diagnose_peers(survey_pool(manager.pool, job), state))
    }
    yield from by_checksum.values()
    stores = read_glusterd_stores(manager.pool, state, job) if cluster.playback is None else {}
    for node in stores:
        for volume, reason in differing_info_files(node, stores):
            key = f"gluster/{volume}/{node}"
            if key not in by_checksum:
                yield Drift(key, _("Configuration of volume {volume}").format(volume=volume), node, explanation=reason)


def checksum_drifts(state: GlusterState, diagnosis: PeerDiagnosis) -> Iterator[Drift]:
    reason = _("Volume changes do not reach this node.")
    for volume in diagnosis.volume_differences:
        subject = _("Configuration of volume {volume}").format(volume=volume.volume)
        desired = _("same as on {node}")
        for node in volume.differing_nodes:
            lines = (
                (line.key, value, nodes) for line in volume.settings for value, nodes in line.nodes_by_value.items()
            )
            differences = summarize_names((f"{key} {value}" for key, value, nodes in lines if node in nodes), limit=2)
            actual = _("missing") if node in volume.missing_on_nodes else differences
            key = f"gluster/{volume.volume}/{node}"
            enforce = partial(plan_repair_peer, node, diagnosis, state)
            yield Drift(
                key=key,
                setting=subject,
                node=node,
                desired_value=desired.format(node=diagnosis.agreeing_nodes[0]),
                file_value=actual,
                running_value="",
                explanation=reason,
                enforce_plan_factory=enforce,
            )
