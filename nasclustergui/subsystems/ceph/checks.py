"""Apply the reboot check's tests before a single daemon is stopped."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.boot_readiness import restart_effects, takeover_effects
from nasclustergui.subsystems.ceph.gateways.daemons import has_setup_name
from nasclustergui.subsystems.ceph.gateways.liveness import gateway_answers
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DaemonKind


@dataclass(frozen=True)
class DaemonWouldStart(Check[CephManager], precondition="daemon-would-start"):
    daemon: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return _describe_first(restart_effects(manager.read(job), manager.nodes, step.node, self.daemon, job))


@dataclass(frozen=True)
class StandbysCanTakeOver(Check[CephManager], precondition="standbys-can-take-over"):
    """The standbys on other nodes than the step's have access to the pools."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        return _describe_first(takeover_effects(manager.read(job), manager.nodes, {step.node}, job))


@dataclass(frozen=True)
class NotLastAnsweringGateway(Check[CephManager], precondition="not-last-answering-gateway"):
    daemon: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        state = manager.read(job)
        gateways = [each for each in state.daemons_of(DaemonKind.GATEWAY) if has_setup_name(each.name)]
        answering = [each.full_name for each in gateways if gateway_answers(state, manager.nodes, each, job)]
        if answering != [self.daemon]:
            return ""
        names = summarize_names(each.full_name for each in gateways if each.full_name != self.daemon)
        return _("These gateways do not answer: {names}.").format(names=names)


def _describe_first(effects: Sequence[FailureEffect]) -> str:
    return join_sentences(effects[0].title, effects[0].text, effects[0].advice) if effects else ""
