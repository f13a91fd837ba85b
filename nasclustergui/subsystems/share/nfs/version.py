"""The highest NFS version that the nodes offer, which the central configuration sets."""

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.keyvalue.central_config import NFS_VERSION_KEY
from nasclustergui.subsystems.share.model.nfs import NFS_VERSIONS, NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.consequences import clients_text, failover_text, overwrite_warnings
from nasclustergui.subsystems.share.nfs.servers import clustered_servers, require_config
from nasclustergui.subsystems.share.nfs.steps import LOCKED_RESOURCES, config_step


def normalize_version(text: str) -> str:
    """As for `mount`, "4" stands for the highest minor version."""
    return NFS_VERSIONS[-1] if text.strip() == "4" else text.strip()


def parse_version(text: str) -> str:
    """Return one of `NFS_VERSIONS`. Raises InvalidInput."""
    version = normalize_version(text)
    if version not in NFS_VERSIONS:
        message = _("{title} must be one of {allowed}.")
        raise InvalidInput(message.format(title=NFS_VERSION_KEY, allowed=", ".join(NFS_VERSIONS)))
    return version


def require_versions_allowed(exports: Iterable[NfsExport], highest_version: str) -> None:
    for export in exports:
        if highest_version == "3" and 4 in export.versions:
            text = _("Export {name} uses NFS 4, but {key} allows only NFS 3.")
            raise InvalidInput(text.format(name=export.name, key=NFS_VERSION_KEY), field="versions")


@rebuildable_from_fresh_state
def plan_set_nfs_version(state: ShareState, version: str, cluster: str) -> Plan:
    before = require_config(state)
    version = parse_version(version)
    if before.highest_version == version:
        raise AlreadyInEffect(_("The highest NFS version is already {version}.").format(version=version))
    require_versions_allowed(before.exports, version)
    config = replace(before, highest_version=version, revision=before.revision + 1)
    servers = clustered_servers(state)
    consequences = list(overwrite_warnings(servers))
    if version < before.highest_version:
        title = _("Clients that mounted with a higher version must mount again")
        consequences.append(Consequence(Severity.WARN, title, clients_text(state.nfs)))
    consequences.append(Consequence(Severity.INFO, _("NFS-Ganesha restarts on one node at a time"), failover_text()))
    return Plan(
        title=_("Offer NFS up to version {version}").format(version=version),
        cluster=cluster,
        steps=tuple(
            config_step(server, config, exports_allowed_to_fail=state.nfs.unavailable_exports) for server in servers
        ),
        consequences=tuple(consequences),
        undo_text=_("Restore the previous value and enforce it."),
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=5.0 * len(servers),
        rollback_on_failure=True,
    )
