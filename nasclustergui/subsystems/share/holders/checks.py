"""The postconditions of the plans for failover volumes."""

from dataclasses import dataclass
from functools import partial
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Resolution
from nasclustergui.core.failover_volumes import BACKFILLFULL_RATIO, FAILOVER_COPIES
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.patience import Obstacle
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionPending, PostconditionUnsatisfiable
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_percent, format_size
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.read import read_pool_facts
from nasclustergui.subsystems.share.holders.validation import failed_disk_error
from nasclustergui.subsystems.share.model.failover import AgentPhase
from nasclustergui.subsystems.share.parse.status import parse_status
from nasclustergui.subsystems.share.query import query_node

FULLEST_FRACTION = BACKFILLFULL_RATIO + 0.005  # Disks and weights are rounded.


@dataclass(frozen=True)
class VolumeIsMounted(Check[Nodes], postcondition="failover-volume-mounted"):
    """One of the nodes serves the volume, and its file system has at least `size` bytes."""

    volume: str
    nodes: Annotated[tuple[str, ...], JSON]
    size: int = 0

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        tasks = {name: partial(query_node, nodes[name], "status", parse_status) for name in self.nodes}
        statuses = gather_outcomes(tasks, job)
        notes = []
        for name, status in statuses.items():
            if isinstance(status, NasError):
                notes.append(str(status))
                continue
            for agent in (agent for agent in status.volume_agents if agent.definition.name == self.volume):
                if agent.phase is AgentPhase.MOUNTED and agent.is_mounted and agent.space:
                    if agent.space.size >= self.size:
                        return ""
                    return _("The file system has {size}.").format(size=format_size(agent.space.size))
                if agent.phase is AgentPhase.FAILED and agent.is_given_up:
                    raise PostconditionUnsatisfiable(f"{name}: {printable(agent.error)}")
                if reason := agent.error or agent.ceph_error:
                    notes.append(f"{name}: {printable(reason)}")
        return join_sentences(_("Volume {volume} is not mounted.").format(volume=self.volume), *notes)


@dataclass(frozen=True)
class CopiesAreSpread(Check[Nodes], postcondition="failover-copies-spread"):
    """All copies are in their place, and volumes of `size` bytes together would overfill no disk."""

    size: int

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        try:
            pool = read_pool_facts(nodes[step.node], job)
        except NasError as error:
            raise PostconditionPending(Obstacle(str(error))) from error
        if obstacle := self.find_obstacle(pool):
            job.report_progress(obstacle.text, 1 - pool.unsettled_groups / max(1, pool.groups))
            raise PostconditionPending(obstacle)
        return ""

    def find_obstacle(self, pool: PoolFacts) -> Obstacle | None:
        again = _("Make the same change again to continue.")
        if pool.failed_hosts:
            error = failed_disk_error(pool.failed_hosts)
            return Obstacle(str(error), advice=join_sentences(error.hint, again))
        advice = join_sentences(_("Check Ceph's health."), again)
        if pool.unsettled_groups or not pool.groups:
            text = _("{done} of {total} parts are in their place. Objects left to move: {objects}.").format(
                done=pool.groups - pool.unsettled_groups,
                total=pool.groups,
                objects=format_count(pool.misplaced_objects),
            )
            return Obstacle(text, Resolution.AUTOMATIC, advice)
        fullest = pool.fullest_fraction(self.size + pool.other_pools_bytes // FAILOVER_COPIES)
        if fullest > FULLEST_FRACTION:
            text = _("Waiting for Ceph's balancer. Full volumes would still fill a disk to {percent}.")
            return Obstacle(text.format(percent=format_percent(100 * fullest)), Resolution.AUTOMATIC, advice)
        return None
