"""Plans that create, change and delete NFS exports."""

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.access.consequences import access_consequences
from nasclustergui.subsystems.share.access.prediction import with_nfs_config
from nasclustergui.subsystems.share.config.move_guards import refuse_copy_of_share
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import mount_point, mount_steps
from nasclustergui.subsystems.share.nfs.consequences import (
    clients_text,
    export_warnings,
    failover_text,
    overwrite_warnings,
    readdir_failure_note,
)
from nasclustergui.subsystems.share.nfs.directory import directory_consequences, directory_steps
from nasclustergui.subsystems.share.nfs.failover import require_server_for, with_volume_port
from nasclustergui.subsystems.share.nfs.posix_locking import posix_locking_consequences, posix_locking_steps
from nasclustergui.subsystems.share.nfs.risks import NfsRisk, check_export_risks
from nasclustergui.subsystems.share.nfs.round_trips import with_probe_exports
from nasclustergui.subsystems.share.nfs.servers import clustered_servers, require_config
from nasclustergui.subsystems.share.nfs.steps import LOCKED_RESOURCES, config_step, requires_restart
from nasclustergui.subsystems.share.nfs.validation import validate_export
from nasclustergui.subsystems.share.nfs.version import require_versions_allowed
from nasclustergui.subsystems.share.samba.round_trip_steps import (
    can_prepare,
    probe_account_id,
    probe_directory_step,
    unix_account_steps,
)
from nasclustergui.subsystems.share.volume_options import (
    volume_options_consequence,
    volume_options_step,
)


@rebuildable_from_fresh_state
def plan_create_export(
    state: ShareState, export: NfsExport, cluster: str, owner: str = "", *, accepted: Collection[NfsRisk] = ()
) -> Plan:
    """Plan a new export. `owner` is as for `plan_set_export_owner`, or "" for the default."""
    config = require_config(state)
    export = replace(validate_export(with_volume_port(state, config, export)), id=config.revision + 1)
    refuse_copy_of_share(state, export.volume, export.directory)
    if existing := config.find_export(export.name):
        error = AlreadyInEffect if existing == replace(export, id=existing.id) else NameTaken
        raise error(_("Export {name} already exists.").format(name=export.name), field="name")
    volume = export.share_volume
    if not state.is_started(volume):
        text = _("There is no started volume named “{volume}”.").format(volume=export.volume)
        raise InvalidInput(text, field="volume")
    require_server_for(config, export)
    check_export_risks(state, None, export, accepted)
    locking_steps = tuple(posix_locking_steps(state, export, (*config.exports, export)))
    notes = () if volume.has_holder else (readdir_failure_note(), volume_options_consequence(export.volume))
    plan = _plan_exports(
        state,
        (*config.exports, export),
        cluster,
        title=_("Create export {name}").format(name=export.name),
        consequences=(
            *export_warnings(state, export),
            *directory_consequences(state, export, owner),
            *posix_locking_consequences(locking_steps),
            *notes,
        ),
        undo=_("Delete the export. Its files are kept."),
        risk=Risk.SAFE,
    )
    preparation = tuple(directory_steps(state, export, owner))
    locked = list(LOCKED_RESOURCES)
    if not volume.has_holder:
        mounting = volume_steps(state, export.volume, plan.nodes)
        preparation = (*mounting, *preparation, *_round_trip_steps(state, export.volume))
        locked.append(f"gluster/{export.volume}/settings")
    if locking_steps:
        locked.append("share/smb")
    return replace(plan, steps=(*preparation, *locking_steps, *plan.steps), locked_resources=tuple(locked))


@rebuildable_from_fresh_state
def plan_change_export(
    state: ShareState, name: str, changes: Mapping[str, Any], cluster: str, *, accepted: Collection[NfsRisk] = ()
) -> Plan:
    """Plan new values for some fields of `NfsExport`. Its name and location cannot change."""
    config = require_config(state)
    before = config.require_export(name)
    export = validate_export(replace(before, **changes), is_new=False)
    if export == before:
        raise AlreadyInEffect(_("The export already has these settings."))
    check_export_risks(state, before, export, accepted)
    at_once = Consequence(Severity.INFO, _("The change also applies to existing mounts"), clients_text(state.nfs))
    return _plan_exports(
        state,
        tuple(export if other is before else other for other in config.exports),
        cluster,
        title=_("Change export {name}").format(name=export.name),
        consequences=(*export_warnings(state, export), at_once),
        undo=_("Edit the export again."),
        risk=Risk.CAUTION,
    )


@rebuildable_from_fresh_state
def plan_delete_export(state: ShareState, name: str, cluster: str) -> Plan:
    config = require_config(state)
    export = config.require_export(name)
    stale = Consequence(
        Severity.WARN, _("Existing mounts of the export fail with “Stale file handle”"), clients_text(state.nfs)
    )
    plan = _plan_exports(
        state,
        tuple(other for other in config.exports if other is not export),
        cluster,
        title=_("Delete export {name}").format(name=export.name),
        consequences=(stale, Consequence(Severity.OK, _("All files remain on the volume"))),
        undo=_("Create the export again. Clients must then mount it again."),
        risk=Risk.CAUTION,
    )
    remaining = (other for other in config.exports if other is not export)
    if locking_steps := tuple(posix_locking_steps(state, export, remaining)):
        locked = (*plan.locked_resources, "share/smb")
        plan = replace(plan, steps=(*plan.steps, *locking_steps), locked_resources=locked)
    return replace(plan, confirmation_name=export.name)


def plan_set_volume_options(volume: str, node: str, cluster: str) -> Plan:
    """Plan to restore the options that the creation of an export has set."""
    return Plan(
        title=_("Set the options for NFS on volume {volume}").format(volume=volume),
        cluster=cluster,
        steps=(volume_options_step(volume, node),),
        consequences=(volume_options_consequence(volume),),
        undo_text=_("Change the volume's options again."),
        locked_resources=(f"gluster/{volume}/settings",),
        estimated_seconds=5.0,
    )


def _plan_exports(
    state: ShareState,
    exports: tuple[NfsExport, ...],
    cluster: str,
    *,
    title: str,
    consequences: Iterable[Consequence],
    undo: str,
    risk: Risk,
) -> Plan:
    before = require_config(state)
    require_versions_allowed(exports, before.highest_version)
    config = replace(before, exports=exports, revision=before.revision + 1)
    probed_volumes = {export.volume for export in before.probe_exports}
    if state.uses_round_trips:
        new_volumes = {export.volume for export in exports if not before.find_export(export.name)}
        probed_volumes |= {volume for volume in new_volumes if can_prepare(state, volume)}
    config = with_probe_exports(state, config, probed_volumes & {export.volume for export in exports})
    servers = clustered_servers(state)
    if requires_restart(before, config):
        restart = Consequence(Severity.WARN, _("NFS-Ganesha restarts on all nodes"), failover_text())
        consequences = (restart, *consequences)
    steps = (config_step(server, config, exports_allowed_to_fail=state.nfs.unavailable_exports) for server in servers)
    return Plan(
        title=title,
        cluster=cluster,
        steps=in_parallel(title, (replace(step, risk=risk) for step in steps)),
        consequences=(
            *overwrite_warnings(servers),
            *consequences,
            *access_consequences(state, with_nfs_config(state, config)),
        ),
        undo_text=undo,
        locked_resources=LOCKED_RESOURCES,
        estimated_seconds=10.0,
        rollback_on_failure=True,
    )


def volume_steps(state: ShareState, volume: str, nodes: tuple[str, ...]) -> Iterator[Step]:
    """Prepare the volume. Ganesha does not use the mount, but the nodes tell from it that the volume is available."""
    # Ganesha needs the same options as Samba. With write-behind, a client can read a file that is cut short.
    yield volume_options_step(volume, nodes[0])
    root = mount_point(volume)
    mounted = {node.name for node in state.nodes if (mount := node.mount_of(root)) and mount.is_mounted}
    yield from mount_steps(volume, (node for node in nodes if node not in mounted))


def _round_trip_steps(state: ShareState, volume: str) -> Iterator[Step]:
    """Create the directory of the hidden export that comes with a volume's first export."""
    is_prepared = any(export.volume == volume for export in require_config(state).probe_exports)
    if state.uses_round_trips and can_prepare(state, volume) and not is_prepared:
        nodes = [node for node in state.clustered_nodes if not node.error]
        account_id = probe_account_id(state.nodes)
        yield from unix_account_steps(nodes, account_id)
        yield probe_directory_step(clustered_servers(state)[0].node, mount_point(volume), account_id)
