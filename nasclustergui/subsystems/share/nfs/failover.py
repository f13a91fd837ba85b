"""Exports of failover volumes. Each volume has a Ganesha of its own, which runs on its holder."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, as_bookkeeping
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import NFS_PORT
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystems.share.model.nfs import UNIT, VOLUME_PORTS, NfsConfig, NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_named

_RESTART_SERVICES = 'systemctl daemon-reload && systemctl try-restart -- "$@"'
_MASK = 'systemctl -q disable --now "$1" && systemctl -q mask "$1"'
_IS_MASKED = '[ "$(systemctl is-enabled "$1")" = masked ] && ! systemctl -q is-active "$1"'


def with_needed_servers(state: ShareState, config: NfsConfig) -> NfsConfig:
    """Return the configuration with the kinds of server that the cluster's volumes need."""
    wanted = replace(
        config,
        has_node_servers=not state.has_lock_in_ceph,
        has_volume_servers=config.has_volume_servers or state.uses_ceph,
    )
    return config if wanted == config else replace(wanted, revision=config.revision + 1)


def with_volume_port(state: ShareState, config: NfsConfig, export: NfsExport) -> NfsExport:
    """Return the export with the port of its volume's server. Raises InvalidInput."""
    if not storage_named(state, export.volume).share_volume.has_holder:
        return replace(export, volume_port=0)
    ports = {volume: exports[0].port for volume, exports in config.exports_by_failover_volume.items()}
    usable = VOLUME_PORTS if config.has_node_servers else (NFS_PORT, *VOLUME_PORTS)
    port = ports.get(export.volume) or next((port for port in usable if port not in ports.values()), 0)
    if not port:
        raise InvalidInput(_("At most {n} failover volumes can have exports.").format(n=len(usable)), field="volume")
    return replace(export, volume_port=port)


def require_server_for(config: NfsConfig, export: NfsExport) -> None:
    if export.share_volume.has_holder and not config.has_volume_servers:
        text = _("NFS is not set up for failover volumes yet.")
        raise InvalidInput(text, field="volume", hint=_("Run the setup again to complete it."))
    if not export.share_volume.has_holder and not config.has_node_servers:
        text = _("While CTDB's cluster lock is in Ceph, only failover volumes can be exported.")
        raise InvalidInput(text, field="volume")


def agent_update_steps(node: str) -> Iterator[Step]:
    """A restarted agent keeps its volume mounted."""
    yield program_step(FAILOVER_AGENT, node)
    command = shell(_RESTART_SERVICES, *FAILOVER_AGENT.services, timeout=UNIT_TIMEOUT)
    title = _("Restart {unit}").format(unit=", ".join(FAILOVER_AGENT.services))
    yield as_bookkeeping(Step(title, node, command, driver="nodes"))


def mask_step(node: str) -> Step:
    """The package's own server would take port 2049."""
    is_masked = command_succeeds(_("{unit} is masked").format(unit=UNIT), shell(_IS_MASKED, UNIT))
    step = Step(_("Stop and mask {unit}").format(unit=UNIT), node, shell(_MASK, UNIT, timeout=UNIT_TIMEOUT), "nodes")
    return step.with_postconditions(is_masked)


def export_notes(state: ShareState, export: NfsExport) -> Iterator[Consequence]:
    address = state.require_failover_volume(export.volume).address
    title = _("Clients mount from {address}, port {port}").format(address=address, port=export.port)
    text = _("When the volume moves, they pause, and keep their open files and their locks.")
    yield Consequence(Severity.INFO, title, text)
