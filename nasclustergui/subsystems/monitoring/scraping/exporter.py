"""Install the service exporter (resources/monitoring/exporter.py) on a node."""

import json
from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import unit_is_enabled
from nasclustergui.machines.files import files_checksum, with_replace_file, write_files_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.postconditions import unit_listens
from nasclustergui.machines.programs.catalog import SERVICE_EXPORTER
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.registry import subsystems
from nasclustergui.subsystems.monitoring.model import MonitoringNode
from nasclustergui.subsystems.monitoring.scraping.read import EXPORTER_FOLDER, EXPORTER_PORT

UNIT = "nascluster-exporter"
_START = """systemctl enable -q "$1" && systemctl restart "$1" &&
  replace_file --backup none --mode 644 "$3/started" echo "$2"
"""


def exporter_settings_files() -> dict[str, str]:
    endpoints = [endpoint._asdict() for subsystem in subsystems() for endpoint in subsystem.metrics_endpoints()]
    return {f"{EXPORTER_FOLDER}/endpoints.json": json.dumps(endpoints, indent=1) + "\n"}


def exporter_steps(node_state: MonitoringNode) -> Iterator[Step]:
    """Yield the steps that are needed unless the exporter is running, and is current or from a later release."""
    node = node_state.node
    facts = node_state.scraping_facts
    if facts is None:
        return
    settings = exporter_settings_files()
    checksum = files_checksum(settings)
    lacks_program = node_state.lacks_program(SERVICE_EXPORTER)
    if node_state.has_newer_program(SERVICE_EXPORTER):  # The settings follow from the release, so they are kept too.
        if not facts.exporter_checksum:
            yield _start_step(node, checksum)
        return
    if facts.exporter_checksum == checksum and not lacks_program:
        return
    if not facts.has_python:
        yield install_step(node, ["python3"])
    if lacks_program or not facts.exporter_checksum:  # It may have stopped because its files are damaged.
        yield program_step(SERVICE_EXPORTER, node, _("Install the service exporter"))
    yield write_files_step(node, _("Write {file}").format(file=", ".join(settings)), settings)
    yield _start_step(node, checksum)


def _start_step(node: str, checksum: str) -> Step:
    command = shell(with_replace_file(_START), UNIT, checksum, EXPORTER_FOLDER, timeout=120.0)
    return Step(_("Start the service exporter"), node, command, driver="nodes").with_postconditions(
        unit_is_enabled(UNIT), unit_listens(UNIT, EXPORTER_PORT)
    )
