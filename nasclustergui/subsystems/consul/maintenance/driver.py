"""Lists the health checks that fail after a maintenance."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.subsystems.consul.commands import LIST_FAILING_CHECKS_ARGV
from nasclustergui.subsystems.consul.manager import ConsulManager


def list_failing_checks(manager: ConsulManager, _node: str, _command: Command, job: Job) -> Result:
    failing = (check for check in manager.read_datacenter("", job).checks if check.status.is_failing)
    return Result(0, "".join(f"{check.node}: {check.name}\n" for check in failing))


COMMAND_RUNNERS = {LIST_FAILING_CHECKS_ARGV: list_failing_checks}
