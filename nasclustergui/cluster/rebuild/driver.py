"""The checks that end a rebuild."""

from dataclasses import dataclass

from nasclustergui.cluster.probes.client_faults import read_client_faults
from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionUnsatisfiable
from nasclustergui.core.profile_nodes import with_replaced_node
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.session.session import Session


class RebuildDriver(BaseDriver):
    """Runs the step `nasclustergui probe`, whose postcondition does the work."""

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, session: Session) -> None:
        self._session = session

    def run(self, node: str, command: Command, job: Job) -> Result:
        return Result(0, stdout="")

    def check_source(self) -> Session:
        return self._session


@dataclass(frozen=True)
class NodeServesClients(Check[Session], postcondition="serves_clients"):
    """Everything can be read, and no probe fails on the node, or in a way that clients notice."""

    former: str
    node: str
    ignored_subsystems: tuple[str, ...] = ()

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        profile = with_replaced_node(session.profile, self.former, self.node)
        return read_client_faults(profile, session.credentials, job, nodes=[self.node], ignored=self.ignored_subsystems)


@dataclass(frozen=True)
class NothingLeftOut(Check[Session], postcondition="nothing_left_out"):
    """Keeps a plan that leaves something out from ending as done."""

    left_out: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        raise PostconditionUnsatisfiable(self.left_out)
