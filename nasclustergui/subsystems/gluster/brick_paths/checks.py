"""The precondition for renaming an old directory at a brick path."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPathState
from nasclustergui.subsystems.gluster.brick_paths.read import inspect_brick_paths
from nasclustergui.subsystems.gluster.pool import Pool


@dataclass(frozen=True)
class DirectoryUnchanged(Check[Pool], precondition="places_as_seen"):
    """The directory is unchanged since planning and has not become a brick."""

    node: str
    path: str
    state: BrickPathState
    volume_id: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        for volume in pool.read_volumes_and_peers(job).volumes:
            if any(brick.node == self.node and brick.path == self.path for brick in volume.bricks):
                text = _("{path} on {node} is now a brick of volume {volume}.")
                return text.format(path=self.path, node=self.node, volume=volume.name)
        result = inspect_brick_paths(pool, {self.node: [self.path]}, job)[self.node]
        if isinstance(result, NasError):
            raise result
        current = result[0]
        if (current.state, current.volume_id) != (self.state, self.volume_id):
            return _("{path} on {node} has changed since the plan was made.").format(path=self.path, node=self.node)
        return ""
