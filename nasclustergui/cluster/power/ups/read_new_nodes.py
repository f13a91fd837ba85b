"""Read what new nodes lack of the cluster's UPS configuration. Runs in worker threads."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.cluster.power.driver import register_power_driver
from nasclustergui.cluster.power.survey import survey_nodes
from nasclustergui.cluster.power.ups import files
from nasclustergui.cluster.power.ups.model import UpsExtension, UpsExtensionFacts
from nasclustergui.cluster.power.ups.new_nodes import extend_ups
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.machines.config_copy import read_config_files
from nasclustergui.machines.firewall.facts import read_firewalls, read_source_addresses
from nasclustergui.machines.packages import lacks_apt, read_packages
from nasclustergui.machines.ups import read_nut_states
from nasclustergui.session.session import Session
from nasclustergui.subsystem.rebuild import NodeIdentity


def read_ups_extension(
    session: Session, new_nodes: Sequence[str], job: Job, *, former: NodeIdentity | None = None
) -> UpsExtension:
    """Return nothing unless the application has set up a UPS on another node. Raises NasError."""
    replaced = former.name if former and former.name not in new_nodes else None
    nodes = {name: session.nodes[name] for name in session.nodes if name != replaced}
    nut = read_nut_states(nodes.values(), job)
    source = next((name for name, state in nut.items() if state.is_managed and name not in new_nodes), None)
    if source is None:
        return UpsExtension()
    for name in new_nodes:
        if nut[name].error:
            raise NasError(nut[name].error)
    register_power_driver(session)
    contents = read_config_files(nodes[source], files.SETTINGS_FILES, job)
    power = survey_nodes(session, job)
    facts = UpsExtensionFacts(
        new_nodes=tuple(new_nodes),
        settings=files.parse_ups_settings(source, {path: file.text for path, file in contents.items()}),
        power=replace(power, missing={name: error for name, error in power.missing.items() if name != replaced}),
        nut=nut,
        addresses=read_source_addresses(nodes, job),
        firewalls=read_firewalls(nodes, job),
        nodes_without_apt=tuple(name for name in new_nodes if lacks_apt(read_packages(nodes[name], (), job))),
        former=former,
    )
    return extend_ups(facts)
