"""Checks for orphaned rebalance processes.

A process is orphaned if its node was offline when the rebalance ended and resumed it afterwards.
"""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import from_args
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeCheck
from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebalance.model import NodeRebalance, nodes_with_orphaned_process
from nasclustergui.subsystems.gluster.rebalance.read import node_state_command, parse_node_rebalance, survey_rebalance


@dataclass(frozen=True)
class RebalanceProcess:
    volume: str
    node: str

    def read_if_running(self, pool: Pool, job: Job) -> NodeRebalance | None:
        run = pool.query_node(self.node, node_state_command(self.volume), parse_node_rebalance, job)
        return run if run is not None and run.pid else None


class OrphanedRebalanceRunning(RebalanceProcess, Check[Pool], precondition="rebalance_left_over"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("The rebalance on {node} has already finished.").format(node=self.node)
        return "" if self.read_if_running(pool, job) else text


class NoOrphanedRebalance(VolumeCheck, precondition="no_rebalance_left_over"):
    """No node has an orphaned process. GlusterFS would refuse to start with only "already started"."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        volume = pool.read_volume(self.volume, job)
        if volume.status is not VolumeStatus.STARTED:
            return ""  # other checks report this
        nodes = ", ".join(nodes_with_orphaned_process(volume, survey_rebalance(pool, volume, job)))
        text = _("An orphaned rebalance, unknown to the rest of the pool, is still running on: {nodes}.")
        return text.format(nodes=nodes) if nodes else ""


@dataclass(frozen=True)
class RebalanceProcessEnded(Check[Pool], postcondition="rebalance_process_ended"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        process = from_args(RebalanceProcess, step.driver_args)
        text = _("The process is still running on {node}.").format(node=process.node)
        return text if process.read_if_running(pool, job) else ""
