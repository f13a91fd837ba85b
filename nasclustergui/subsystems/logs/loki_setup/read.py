"""Read the setup of Loki and Alloy from the nodes."""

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
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.logs.loki_setup.model import SETTINGS_FILE, LokiNodeFacts, LokiSetupState, LokiSpec


def read_loki_setup(nodes: Nodes, job: Job, *, read_all_firewalls: bool = False) -> LokiSetupState:
    """Read all nodes. Only the firewall of Loki's node is read, unless a node is still to be chosen."""
    results = gather_outcomes({name: partial(_read_node, nodes[name], read_all_firewalls) for name in nodes}, job)
    return LokiSetupState(
        nodes=tuple(result for result in results.values() if isinstance(result, LokiNodeFacts)),
        node_errors=tuple((name, result) for name, result in results.items() if isinstance(result, NasError)),
    )


def _read_node(node: Node, with_firewall: bool, job: Job) -> LokiNodeFacts:
    script = load_compact_script("logs", "read_loki.sh").with_prelude(
        TAGGED_INTERFACES_SCRIPT, load_compact_script("grafana_packages", "read.sh")
    )
    result = node.run(shell(script), job)
    tags = parse_tagged_lines(result)
    if not tags:
        raise unexpected_output_error(node.name, result)
    spec = _parse_settings(node.name, tags["settings"][0]) if "settings" in tags else None
    return LokiNodeFacts(
        node=node.name,
        addresses=permanent_addresses(tags.get("interface", ())),
        installed_programs=tuple(tags.get("installed", ())),
        programs_set_up_by_app=tuple(tags.get("managed", ())),
        running_config_digests=tuple(tags.get("running", ())),
        stored_spec=spec,
        port_in_use="port_in_use" in tags,
        has_apt="apt" in tags,
        has_repository="repository" in tags,
        repository_added_by_app="own_repository" in tags,
        needs_new_repository_key=needs_new_key(tags),
        has_grafana="grafana" in tags.get("own_package", ()),
        has_docker="docker" in tags,
        runs_promtail="promtail" in tags,
        is_storage_full="storage_full" in tags,
        firewall=read_firewall(node, job) if with_firewall or spec else FirewallFacts(),
    )


def _parse_settings(node: str, text: str) -> LokiSpec:
    return replace(parse_settings(LokiSpec, text, node=node, path=SETTINGS_FILE), node=node)
