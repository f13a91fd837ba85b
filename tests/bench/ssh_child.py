"""The cold-start process for `bench_ssh`: runs a command on a few nodes in parallel, as a command does."""

import gc
import sys
from functools import partial
from pathlib import Path

from nasclustergui.__main__ import COMMAND_GC_THRESHOLD, exit_immediately
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.bench.local_sshd import LocalSshd

COLD_START_NODES = 4


def main(folder: str, port: str) -> None:
    """Run the command. Raises RuntimeError unless every node responds."""
    nodes = SshNodes(LocalSshd(Path(folder), int(port)).profile(COLD_START_NODES))
    nodes.connect_all()
    answers = gather_outcomes({name: partial(_true, nodes, name) for name in nodes})
    if any(isinstance(answer, Exception) for answer in answers.values()):
        raise RuntimeError(str(answers))
    nodes.close()


def _true(nodes: SshNodes, name: str, job: Job) -> Result:
    return nodes[name].run(Command(("true",), needs_root=False), job)


if __name__ == "__main__":
    gc.set_threshold(COMMAND_GC_THRESHOLD)
    main(*sys.argv[1:])
    exit_immediately(0)
