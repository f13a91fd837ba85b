"""Run the steps of the power plans."""

from nasclustergui.cluster.power.model import DRIVER
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.session.session import Session


class PowerDriver(BaseDriver):
    """A step without a node runs no command. It only waits for its checks, which read the session."""

    runs_on_workstation = True
    check_table = CheckTable("nasclustergui.cluster.power", "checks", "ups.checks")

    def __init__(self, session: Session) -> None:
        self._session = session

    def check_source(self) -> Session:
        return self._session

    def run(self, node: str, command: Command, job: Job) -> Result:
        return self._session.nodes_manager.run(node, command, job) if node else Result(0, stdout="")


def register_power_driver(session: Session) -> None:
    session.drivers.builtin[DRIVER] = PowerDriver(session)
