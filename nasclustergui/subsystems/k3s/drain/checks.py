"""The preconditions and postconditions of cordoning and draining a node."""

from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.k3s.checks import ObjectCheck
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.replacements import check_replacements


@stored_as(evicted_uids="evicted")
@dataclass(frozen=True)
class PodsReplaceable(Check[K3sManager], precondition="replaceable"):
    """Every ready pod that is to be evicted could be created again."""

    node: str
    evicted_uids: tuple[str, ...]

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        state = manager.read_once(job)
        check = check_replacements(manager, state, frozenset({self.node}), job)
        for pod in state.pods_on(self.node):
            if pod.is_serving and pod.uid in self.evicted_uids and (obstacle := check.obstacle_for(pod)):
                hint = _("Remove the cause, or drain the node on the K3s page and leave such pods on it.")
                raise PlanOutdated(f"{pod.ref.full_name}: {obstacle}", hint=hint)
        return ""


@dataclass(frozen=True)
class NodeCordoned(ObjectCheck, postcondition="cordoned"):
    cordoned: Annotated[bool, JSON]

    def find_difference(self, manager: K3sManager, step: Step, job: Job) -> str:
        if self.read_object(manager, job)["spec"].get("unschedulable", False) == self.cordoned:
            return ""
        return _("Another user or a controller has changed the object in the meantime.")
