"""The postconditions of the plans for failover volumes."""

from dataclasses import dataclass
from functools import partial
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionUnsatisfiable
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.share.model.failover import AgentPhase
from nasclustergui.subsystems.share.parse.status import parse_status
from nasclustergui.subsystems.share.query import query_node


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
