"""Connect to a node at its new address."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.session.session import Session


class AddressDriver(BaseDriver):
    """Runs the step that appends its input to the known hosts."""

    runs_on_workstation = True
    check_table = CheckTable("nasclustergui.cluster", "addresses.checks", "rebuild.driver")

    def __init__(self, session: Session) -> None:
        self._session = session

    def run(self, node: str, command: Command, job: Job) -> Result:
        for line in command.stdin.decode().splitlines():
            host, key_type, key = line.split()
            self._session.nodes.store_host_key(
                HostKeyUnknown(node=node, host=host, key_type=key_type, fingerprint="", key_base64=key)
            )
        return Result(0, stdout="")

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Use the new address from now on. The profile keeps the old one until everything else is done."""
        self._session.nodes.redirect(step.driver_args["node"], step.driver_args["address"])

    def check_source(self) -> Session:
        return self._session
