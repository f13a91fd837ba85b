"""Differences between the nodes' configuration files. Layout, comments and file names do not count."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from nasclustergui.core.drift import Drift, most_common
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.drbd.config.model import SECRET_OPTION, ResourceConfig
from nasclustergui.subsystems.drbd.model import ClusterManager, DrbdState, Resource

if TYPE_CHECKING:
    from nasclustergui.subsystems.drbd.manager import DrbdManager


def drifts(state: DrbdState | None, manager: DrbdManager | None, cluster: Cluster, job: Job) -> Iterator[Drift]:
    for resource in state.resources if state else ():
        if ClusterManager.LINSTOR not in resource.external_managers:  # It writes a different file for each node.
            yield from _missing_definitions(resource)
            yield from _differing_settings(resource)


def _missing_definitions(resource: Resource) -> Iterator[Drift]:
    for replica in resource.replicas:
        drift = Drift(f"drbd/{resource.name}/definition/{replica.node}", f"DRBD {resource.name}", replica.node)
        if not replica.is_state_known:
            explanation = _("The configuration files of this node were not read, so they cannot be compared.")
            yield drift._replace(explanation=explanation, severity=Severity.UNKNOWN)
        elif replica.config is None:
            explanation = _("No valid file on this node defines the resource, so it cannot be brought up there.")
            yield drift._replace(file_value=_("missing"), explanation=explanation)


def _differing_settings(resource: Resource) -> Iterator[Drift]:
    """Compare each node with the majority. In a tie, the primary's value counts as the desired one."""
    primary_first = sorted(resource.replicas, key=lambda replica: not replica.is_primary)
    by_node = {
        replica.node: _settings(replica.config)
        for replica in primary_first
        if replica.config and replica.is_state_known and not replica.config.is_node_specific
    }
    explanation = _(
        "The nodes' configuration files differ. After a reboot or “drbdadm adjust”, the nodes might fail to connect."
    )
    for name in sorted({name for settings in by_node.values() for name in settings} - {SECRET_OPTION}):
        values = {node: settings.get(name, _("not set")) for node, settings in by_node.items()}
        desired = most_common(values.values())
        for node, value in values.items():
            if value != desired:
                yield Drift(
                    key=f"drbd/{resource.name}/{name}/{node}",
                    setting=f"DRBD {resource.name}: {name}",
                    node=node,
                    desired_value=desired,
                    file_value=value,
                    explanation=explanation,
                )
    if resource.secrets_differ:
        yield Drift(
            key=f"drbd/{resource.name}/authentication",
            setting=f"DRBD {resource.name}: {SECRET_OPTION}",
            file_value=_("differs"),
            explanation=explanation,
        )


def _settings(config: ResourceConfig) -> dict[str, str]:
    settings = {**config.options, "net.protocol": config.protocol}
    for host in config.hosts:
        settings[f"on {host.label}.address"] = host.endpoint
        if host.node_id is not None:
            settings[f"on {host.label}.node-id"] = str(host.node_id)
        for volume in host.volumes:
            prefix = f"on {host.label}.volume {volume.number}"
            settings[f"{prefix}.minor"] = str(volume.minor)
            settings[f"{prefix}.disk"] = volume.disk or "none"
            settings[f"{prefix}.meta-disk"] = volume.meta_disk
    return settings
