"""Run the collector of the disks' health, and an instance of smartd that only starts self-tests.

The node's own smartd is left alone.
"""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.files import files_deleted_postcondition, with_backups, write_files_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import SMARTD
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.monitoring.model import NODE_EXPORTER, MonitoringNode, MonitoringState
from nasclustergui.subsystems.monitoring.scraping.read import SMARTD_WARNING_SCRIPT

_DAYS_BETWEEN_NODES = 3  # A long test of a large disk takes more than a day.
_CHECKS_PER_WEEK = 336  # After skipping so many, smartd wakes a sleeping disk for the test that is due.


def runs_smartd(node_state: MonitoringNode) -> bool:
    return node_state.scraping_facts is not None and node_state.scraping_facts.runs_smartd


def has_outdated_smartd(node_state: MonitoringNode) -> bool:
    return node_state.scraping_facts is not None and node_state.scraping_facts.has_smartd_warning_script


def smartd_config(node_index: int) -> str:
    """Return smartd.conf. The nodes run their long tests on different days, so that not all copies are slow at once."""
    day = 1 + node_index * _DAYS_BETWEEN_NODES % 28
    return (
        "# Written by NAS Cluster GUI\n"
        f"DEVICESCAN -d removable -n standby,{_CHECKS_PER_WEEK},q -H -l selftest "
        f"-s (S/../../7/01|L/../{day:02}/./02)\n"
    )


def smartd_steps(state: MonitoringState) -> Iterator[Step]:
    """Yield the steps for each reachable node that has a managed node exporter, but no current smartd."""
    for index, node_state in enumerate(state.nodes):
        can_report = node_state.component(NODE_EXPORTER).is_managed_by_app and not node_state.unreachable
        if can_report and (has_outdated_smartd(node_state) or not runs_smartd(node_state)):
            node = node_state.node
            files = {f"{SMARTD.paths[0]}/smartd.conf": smartd_config(index)}
            if not (node_state.scraping_facts and node_state.scraping_facts.has_smartmontools):
                yield install_step(node, ["smartmontools"])
            yield program_step(SMARTD, node)
            yield write_files_step(node, _("Schedule the disks' self-tests"), files)
            yield unit_step(node, _("Start smartd"), UnitVerb.ENABLE_AND_RESTART, *SMARTD.services)
            if has_outdated_smartd(node_state):
                yield _delete_warning_script_step(node)


def smartd_consequences(state: MonitoringState) -> Iterator[Consequence]:
    text = _(
        "SATA and SAS disks run a short self-test every Sunday and a long one every month, which slows them down. "
        "Virtual disks report nothing."
    )
    yield Consequence(Severity.INFO, _("The nodes report failing and missing disks"), text)
    skipped = [
        item.node for item in state.nodes if item.unreachable or not item.component(NODE_EXPORTER).is_managed_by_app
    ]
    if skipped:
        yield Consequence(Severity.WARN, _("smartd is not set up on {nodes}").format(nodes=summarize_names(skipped)))


def _delete_warning_script_step(node: str) -> Step:
    command = Command(("rm", "-f", "--", *with_backups(SMARTD_WARNING_SCRIPT)))
    step = Step(_("Delete {file}").format(file=SMARTD_WARNING_SCRIPT), node, command, driver="nodes")
    return step.with_postconditions(files_deleted_postcondition(SMARTD_WARNING_SCRIPT))
