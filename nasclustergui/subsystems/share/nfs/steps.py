"""Steps that configure Ganesha on a node."""

from collections.abc import Collection, Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, FileChange, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import NO_BACKUP, file_content_postcondition, replace_file_command
from nasclustergui.machines.postconditions import START_TIMEOUT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.share.model.nfs import UNIT, NfsConfig, NfsExport, NfsServer
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, render_config

LOCKED_RESOURCES = ("share/nfs",)


def requires_restart(before: NfsConfig, after: NfsConfig) -> bool:
    """Return whether a reload would miss a change. It does not offer an existing export to NFS 4 clients."""
    had_nfs4 = {export.id: 4 in export.versions for export in before.exports}
    return before.highest_version != after.highest_version or any(
        had_nfs4[export.id] != (4 in export.versions) for export in after.exports if export.id in had_nfs4
    )


def config_step(
    server: NfsServer, config: NfsConfig, *, restart: bool = False, exports_allowed_to_fail: Collection[NfsExport] = ()
) -> Step:
    """Return the step that writes the configuration and makes Ganesha load it."""
    before = server.config
    restart = restart or not server.responds or before is None or requires_restart(before, config)
    restart = restart and config.has_node_servers
    text = render_config(config)
    has_undo = before is not None and text != server.config_text  # A mere restart has none.
    interrupts_clients = restart and server.responds and before is not None
    return Step(
        title=_("Configure and restart NFS-Ganesha") if restart else _("Update the exports"),
        node=server.node,
        command=_apply_command(text, config, restart=restart),
        driver="nodes",
        risk=Risk.CAUTION if interrupts_clients else Risk.SAFE,
        daemon_stop=DaemonStop(UNIT) if interrupts_clients else None,
        undo_text=_("Undo: restore the previous file") if has_undo else "",
        undo_command=_apply_command(server.config_text, config, restart=restart) if has_undo else None,
        driver_args=SHOW_STDIN,
        file_change=FileChange(CONFIG_FILE, server.config_text.encode(), text.encode()),
        postconditions=(
            file_content_postcondition(CONFIG_FILE, text),
            *([_exports_are_served(server, config, exports_allowed_to_fail)] if config.has_node_servers else ()),
            *_volume_exports_are_served(server, config, exports_allowed_to_fail),
        ),
        undo_postconditions=(file_content_postcondition(CONFIG_FILE, server.config_text),) if has_undo else (),
    )


def _apply_command(text: str, config: NfsConfig, *, restart: bool) -> Command:
    """The server of a failover volume notices the change by itself."""
    if not config.has_node_servers:
        return replace_file_command(CONFIG_FILE, text, backup_suffix=NO_BACKUP)
    reload = unit_command(UnitVerb.RESTART if restart else UnitVerb.RELOAD, UNIT)
    return replace_file_command(CONFIG_FILE, text, reload=reload, backup_suffix=NO_BACKUP)


def _exports_are_served(server: NfsServer, config: NfsConfig, optional: Collection[NfsExport]) -> Postcondition:
    """Require all exports but those that already fail, so that a stopped volume does not block other changes."""
    earlier = server.config.exports if server.config and server.responds else ()
    failing = [export for export in earlier if export.id not in server.loaded_export_ids]
    required = [export.id for export in config.node_exports if export not in (*failing, *optional)]
    earlier_probe_exports = server.config.probe_exports if server.config else config.probe_exports
    required += (export.id for export in config.probe_exports if export not in earlier_probe_exports)
    removed = sorted(set(server.loaded_export_ids) - {export.id for export in config.all_exports})
    command = shell(load_script("share", "nfs", "serves.sh"), " ".join(map(str, required)), " ".join(map(str, removed)))
    return command_succeeds(_("NFS-Ganesha responds and serves the exports"), command, timeout=START_TIMEOUT)


def _volume_exports_are_served(
    server: NfsServer, config: NfsConfig, optional: Collection[NfsExport]
) -> Iterator[Postcondition]:
    """Every node checks the volumes that it holds by then."""
    earlier = server.config.exports_by_failover_volume if server.config else {}
    wanted = config.exports_by_failover_volume
    optional_ids = {export.id for export in optional}
    arguments: list[str] = []
    for volume in sorted({*earlier, *wanted}):
        if earlier.get(volume) != wanted.get(volume) or server.config == config:
            ids = {export.id for export in wanted.get(volume, ())}
            removed = {export.id for export in earlier.get(volume, ())} - ids
            arguments += (volume, *(" ".join(map(str, sorted(group))) for group in (ids - optional_ids, removed)))
    if arguments:
        command = shell(load_script("share", "nfs", "serves_volumes.sh"), *arguments)
        yield command_succeeds(
            _("The failover volumes on this node have their exports"), command, timeout=START_TIMEOUT
        )
