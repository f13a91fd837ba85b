"""Verify that a node is protected by the UPS."""

from dataclasses import dataclass

from nasclustergui.cluster.power.model import DRIVER
from nasclustergui.cluster.power.ups.report import unprotected_reason
from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.machines.ups import read_nut
from nasclustergui.session.session import Session


@dataclass(frozen=True)
class NodeIsProtected(Check[Session], postcondition="protected"):
    node: str

    def find_difference(self, session: Session, step: Step, job: Job) -> str:
        return unprotected_reason(read_nut(session.nodes[self.node], job))


def node_is_protected(node: str) -> Postcondition:
    """The session needs the power driver."""
    expected = _("{node} is protected by the UPS").format(node=node)
    return NodeIsProtected(node).as_postcondition(expected, timeout=60.0, driver=DRIVER)
