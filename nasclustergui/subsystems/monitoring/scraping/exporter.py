"""Install the service exporter (resources/monitoring/exporter.py) on a node."""

from __future__ import annotations

import json
from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import unit_is_enabled
from nasclustergui.machines.files import files_checksum, write_files_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.postconditions import unit_listens
from nasclustergui.machines.programs.catalog import SERVICE_EXPORTER
from nasclustergui.machines.scripts import shell
from nasclustergui.registry import subsystems
from nasclustergui.subsystems.monitoring.model import MonitoringNode
from nasclustergui.subsystems.monitoring.scraping.read import EXPORTER_FOLDER, EXPORTER_PORT

UNIT = "nascluster-exporter"
_START = 'systemctl enable -q "$1" && systemctl restart "$1" && echo "$2" | install -m 644 /dev/stdin "$3/started"'


def exporter_files() -> dict[str, str]:
    endpoints = [endpoint._asdict() for subsystem in subsystems() for endpoint in subsystem.metrics_endpoints()]
    *scripts, unit = SERVICE_EXPORTER.files().items()  # The checksum depends on the order.
    return dict([*scripts, (f"{EXPORTER_FOLDER}/endpoints.json", json.dumps(endpoints, indent=1) + "\n"), unit])


def exporter_steps(node_state: MonitoringNode) -> Iterator[Step]:
    """Yield the steps that are needed unless the current exporter is running."""
    node = node_state.node
    files = exporter_files()
    checksum = files_checksum(files)
    if node_state.scraping_facts is None or node_state.scraping_facts.exporter_checksum == checksum:
        return
    if not node_state.scraping_facts.has_python:
        yield install_step(node, ["python3"])
    yield write_files_step(node, _("Install the service exporter"), files)
    command = shell(_START, UNIT, checksum, EXPORTER_FOLDER, timeout=120.0)
    yield Step(_("Start the service exporter"), node, command, driver="nodes").with_postconditions(
        unit_is_enabled(UNIT), unit_listens(UNIT, EXPORTER_PORT)
    )
