"""The steps that install and remove the service which shows Samba the snapshots."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, in_parallel
from nasclustergui.machines.programs.catalog import PREVIOUS_VERSIONS
from nasclustergui.machines.programs.steps import forced_removal_step, program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.config.versions import UNIT, has_checked_versions
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def version_service_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """The steps are safe to repeat."""
    title = _("Install the service for previous versions")
    steps = []
    for node in nodes:
        steps.append(program_step(PREVIOUS_VERSIONS, node, title))
        start_title = _("Start and enable {unit}").format(unit=UNIT)
        steps.append(unit_step(node, start_title, UnitVerb.ENABLE_AND_RESTART, UNIT))
    return in_parallel(title, steps)


def version_service_steps_for(shares: Iterable[SmbShare], nodes: Iterable[str]) -> tuple[Step, ...]:
    return version_service_steps(nodes) if any(map(has_checked_versions, shares)) else ()


def missing_version_service_steps(state: ShareState) -> tuple[Step, ...]:
    """A node that is offline gets the service as a need later."""
    return version_service_steps(
        node.name for node in state.clustered_nodes if not (node.error or node.serves_versions)
    )


def version_service_removal_step(node: str) -> Step:
    return forced_removal_step(PREVIOUS_VERSIONS, node)
