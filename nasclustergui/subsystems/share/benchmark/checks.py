"""The precondition of a share benchmark."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, check_result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_size
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Nodes

RESERVED_SHARE = 0.1  # The default of cluster.min-free-disk


@dataclass(frozen=True)
class HasRoomForBenchmark(Check[Nodes], precondition="share-benchmark-room"):
    node: str
    path: str
    needed_bytes: int
    needed_inodes: int

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        command = Command(("stat", "--file-system", "--format=%S %b %a %c %d", "--", self.path), read_only=True)
        result = check_result(self.node, command, nodes[self.node].run(command, job))
        try:
            block_size, blocks, free_blocks, inodes, free_inodes = map(int, result.stdout.split())
        except ValueError:
            raise unexpected_output_error(self.node, result) from None
        if inodes and free_inodes - self.needed_inodes < RESERVED_SHARE * inodes:
            return _("The volume has too few free inodes.")
        free = block_size * free_blocks
        if free - self.needed_bytes < RESERVED_SHARE * block_size * blocks:
            text = _("The volume has {free} free. The test needs {needed}, and a tenth must remain free.")
            return text.format(free=format_size(free), needed=format_size(self.needed_bytes))
        return ""

    def refusal(self, difference: str) -> NasError:
        return InvalidInput(difference, hint=_("Choose a smaller file size or fewer files."))
