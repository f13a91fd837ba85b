"""Read the setup of Grafana from the nodes."""

from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.addresses import TAGGED_INTERFACES_SCRIPT, permanent_addresses
from nasclustergui.machines.files import parse_settings
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.grafana_packages import needs_new_key
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.monitoring.grafana.model import SETTINGS_FILE, GrafanaNodeFacts, GrafanaSpec, GrafanaState
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState


def read_grafana(
    cluster: Cluster, monitoring: MonitoringState, job: Job, *, read_all_firewalls: bool = False
) -> GrafanaState:
    """Read all nodes. Only the firewall of Grafana's node is read, unless a node is still to be chosen."""
    readers = {
        node.name: partial(_read_node, cluster.nodes[node.name], node.host, read_all_firewalls)
        for node in cluster.profile.nodes
    }
    results = gather_outcomes(readers, job)
    servers = [node.node for node in monitoring.nodes if node.component(PROMETHEUS_SERVER).running]
    is_only_server = len(servers) == 1 and not any(node.unreachable for node in monitoring.nodes)
    return GrafanaState(
        nodes=tuple(result for result in results.values() if isinstance(result, GrafanaNodeFacts)),
        node_errors=tuple((name, result) for name, result in results.items() if isinstance(result, NasError)),
        prometheus_node=servers[0] if is_only_server else monitoring.central_node,
    )


def _read_node(node: Node, host: str, with_firewall: bool, job: Job) -> GrafanaNodeFacts:
    script = load_compact_script("grafana", "read.sh").with_prelude(
        TAGGED_INTERFACES_SCRIPT, load_compact_script("grafana_packages", "read.sh")
    )
    result = node.run(shell(script), job)
    tags = require_tagged_lines(node.name, result)
    spec = None
    if "settings" in tags:
        spec = parse_settings(GrafanaSpec, tags["settings"][0], node=node.name, path=SETTINGS_FILE)
    listeners = (line.rpartition(":") for line in tags.get("listener", ()))
    return GrafanaNodeFacts(
        node=node.name,
        addresses=tuple(sorted(permanent_addresses(tags.get("interface", ())), key=lambda address: address != host)),
        listeners=tuple((address.strip("[]"), int(port)) for address, _colon, port in listeners),
        stored_spec=replace(spec, node=node.name) if spec else None,
        packages_installed_by_app=tuple(tags.get("own_package", ())),
        applied_config_version="".join(tags.get("completed", ())),
        is_installed="installed" in tags,
        is_running="running" in tags,
        is_config_unmodified="unmodified" in tags,
        can_stock_unit_start="stock_unit_can_start" in tags,
        is_stock_unit_running="stock_unit_running" in tags,
        has_apt="apt" in tags,
        has_repository="repository" in tags,
        repository_added_by_app="own_repository" in tags,
        needs_new_repository_key=needs_new_key(tags),
        firewall=read_firewall(node, job) if with_firewall or spec else FirewallFacts(),
    )
