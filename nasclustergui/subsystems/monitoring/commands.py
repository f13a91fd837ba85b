"""Commands that install, configure and remove Prometheus, Alertmanager and the node exporter on a node.

The scripts are in resources/monitoring. They keep a setup marker in the unit's /etc/default file: the component's state
before the setup, and a digest of the settings that were applied.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from hashlib import sha256
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.heartbeat.commands import restore_file, write_file
from nasclustergui.machines.packages import INSTALL_TIMEOUT, WAIT_FOR_INSTALLATION, package_command
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PORTS,
    PROMETHEUS_SERVER,
    MonitoringComponent,
)
from nasclustergui.subsystems.monitoring.read import DEBIAN_DATA_DIR, PACKAGES

TARGETS_FILE = "/etc/prometheus/nascluster-prometheus/targets.json"
# With the default, a power cut loses up to 15 minutes of silences
SILENCE_SAVE_INTERVAL_OPTION = "--data.maintenance-interval=5s"


class ComponentSettings(NamedTuple):
    """A component's arguments and configuration file. For the node exporter, `config` is the brick check script."""

    args: str
    config: str = ""


def exporter_settings() -> ComponentSettings:
    return ComponentSettings(
        f"--web.listen-address=127.0.0.1:{PORTS[NODE_EXPORTER]}", resource_text("monitoring", "bricks.py")
    )


def prometheus_settings(
    node: str, days: int, max_bytes: int, *, listen_publicly: bool, keep_data: bool
) -> ComponentSettings:
    """Build the settings of a Prometheus server.

    With `listen_publicly`, other nodes can scrape it. With `keep_data`, it keeps using its existing data directory.
    """
    data_dir = DEBIAN_DATA_DIR if keep_data else _data_dir(PROMETHEUS_SERVER)
    options = f"--storage.tsdb.path={data_dir} --storage.tsdb.retention.time={days}d"
    if max_bytes:
        options += f" --storage.tsdb.retention.size={max(1, max_bytes >> 20)}MB"
    config = resource_text("monitoring", "prometheus.yml").replace("%NODE%", json.dumps(node))
    return ComponentSettings(
        f"{_config_option(PROMETHEUS_SERVER)} {options} {_listen_option(PROMETHEUS_SERVER, listen_publicly)}", config
    )


def alertmanager_settings(config: str) -> ComponentSettings:
    """Build the settings of an Alertmanager without clustering.

    `config` holds the receivers. They are changed separately, so they are not part of the setup marker.
    """
    options = f"--storage.path={_data_dir(ALERTMANAGER)} --cluster.listen-address= {SILENCE_SAVE_INTERVAL_OPTION}"
    return ComponentSettings(f"{_config_option(ALERTMANAGER)} {options} {_listen_option(ALERTMANAGER)}", config)


def saves_silences_promptly(component: MonitoringComponent) -> bool:
    """Return whether Alertmanager saves its silences every few seconds, which requires version 0.25."""
    version = tuple(int(number) for number in re.findall(r"\d+", component.version)[:2])
    return component.setup_marker == setup_marker_for(component, alertmanager_settings("")) and version >= (0, 25)


def _config_option(name: str) -> str:
    return f"--config.file=/etc/prometheus/nascluster-{PACKAGES[name]}/config.yml"


def _data_dir(name: str) -> str:
    return f"/var/lib/prometheus/nascluster-{PACKAGES[name]}"


def _listen_option(name: str, listen_publicly: bool = False) -> str:
    return f"--web.listen-address={'' if listen_publicly else '127.0.0.1'}:{PORTS[name]}"


def original_state(component: MonitoringComponent) -> str:
    """Return the state before the setup, which is restored on removal: "on" (running), "off" or "absent"."""
    if recorded_state := component.setup_marker.partition(" ")[0]:
        return recorded_state
    if component.running:
        return "on"
    return "off" if component.version else "absent"


def setup_marker_for(component: MonitoringComponent, settings: ComponentSettings) -> str:
    """Return the setup marker that the component has once it runs with these settings."""
    fingerprint = settings.args + ("" if component.name == ALERTMANAGER else settings.config)
    return f"{original_state(component)} {sha256(fingerprint.encode()).hexdigest()[:8]}"


def install(names: Iterable[str]) -> Command:
    return package_command(resource_text("monitoring", "install.sh"), *(PACKAGES[name] for name in names))


def configure(component: MonitoringComponent, settings: ComponentSettings) -> Command:
    """Build the command that applies the settings atomically.

    The script settle.sh writes them, restarts the unit and waits until it answers at `ready_endpoint`. If it does not,
    the previous settings are restored.
    """
    ready_endpoint = f"{PORTS[component.name]}/{'' if component.name == NODE_EXPORTER else '-/ready'}"
    args = (PACKAGES[component.name], setup_marker_for(component, settings), settings.args, ready_endpoint)
    return _script("settle", *args, timeout=120.0, stdin=settings.config.encode())


def remove_configuration(names: Iterable[str]) -> Command:
    """Build the command that undoes `install` and `configure`.

    The script unset.sh deletes the application's settings and data directories. It purges a package that the
    application installed, and returns any other to its original state.
    """
    script = WAIT_FOR_INSTALLATION + resource_text("monitoring", "unset.sh")
    return Command(("bash", "-c", script, "unset", *(PACKAGES[name] for name in names)), timeout=INSTALL_TIMEOUT)


def write_federation_targets(hosts: Mapping[str, str]) -> tuple[Command, Command]:
    """Build the command that makes a Prometheus federate these nodes, and the command that undoes it."""
    groups = [{"targets": [prometheus_address(host)], "labels": {"node": node}} for node, host in sorted(hosts.items())]
    return write_file(TARGETS_FILE, "644", json.dumps(groups, indent=1) + "\n"), restore_file(TARGETS_FILE)


def prometheus_address(host: str) -> str:
    return f"[{host}]:{PORTS[PROMETHEUS_SERVER]}" if ":" in host else f"{host}:{PORTS[PROMETHEUS_SERVER]}"


def _script(name: str, *args: str, timeout: float, stdin: bytes = b"") -> Command:
    return Command(("bash", "-c", resource_text("monitoring", f"{name}.sh"), name, *args), timeout, stdin=stdin)
