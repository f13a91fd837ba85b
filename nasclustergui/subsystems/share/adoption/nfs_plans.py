"""Plan to take over the exports of another NFS server. A node can run only one, so all exports move at once."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import unit_is_active
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.postconditions import unit_is_stopped
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.share.adoption.client_rules import adoption_error
from nasclustergui.subsystems.share.adoption.ganesha_exports import translate_ganesha_config
from nasclustergui.subsystems.share.adoption.kernel_exports import translate_kernel_exports
from nasclustergui.subsystems.share.adoption.model import AdoptedExports, NfsFiles
from nasclustergui.subsystems.share.config.validation import refuse_internal_directory
from nasclustergui.subsystems.share.model.nfs import UNIT, NfsConfig, NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.consequences import overwrite_warnings
from nasclustergui.subsystems.share.nfs.failover import require_server_for, with_needed_servers
from nasclustergui.subsystems.share.nfs.plans import volume_steps
from nasclustergui.subsystems.share.nfs.servers import require_reachable_servers
from nasclustergui.subsystems.share.nfs.setup import node_steps, node_warnings
from nasclustergui.subsystems.share.nfs.steps import LOCKED_RESOURCES
from nasclustergui.subsystems.share.nfs.validation import validate_export
from nasclustergui.subsystems.share.nfs.version import require_versions_allowed
from nasclustergui.subsystems.share.volume_options import volume_options_consequence


@rebuildable_from_fresh_state
def plan_adopt_exports(
    state: ShareState, files: tuple[NfsFiles, ...], cluster: str, *, accept_differences: bool = False
) -> Plan:
    servers = require_reachable_servers(state)
    adopted = translate_exports(state, files)
    config = _merged_config(state, adopted.exports)
    if not adopted.exports or all(server.config == config for server in servers):
        raise AlreadyInEffect(_("Ganesha's files and /etc/exports have no exports that are not managed yet."))
    if adopted.differences and not accept_differences:
        text = join_sentences(_("Not everything can be kept."), *adopted.differences)
        raise InvalidInput(text, hint=_("To adopt the exports anyway, use --accept-differences."))
    nodes = tuple(node_files.setup.node for node_files in files)
    volumes = sorted({export.volume for export in adopted.exports})
    steps = [step for volume in volumes for step in volume_steps(state, volume, nodes)]
    steps += (step for node_files in files for step in _takeover_steps(state, node_files, config))
    paths = summarize_names([export.path for export in adopted.exports])
    consequences = (
        *overwrite_warnings(servers),
        Consequence(Severity.WARN, _("NFS-Ganesha restarts on all nodes"), _("Clients can lose their locks.")),
        *(Consequence(Severity.WARN, difference.removesuffix(".")) for difference in adopted.differences),
        *dict.fromkeys(warning for node_files in files for warning in node_warnings(node_files.setup, config)),
        Consequence(Severity.INFO, _("All CTDB nodes serve these exports: {paths}").format(paths=paths)),
        *map(volume_options_consequence, volumes),
    )
    return Plan(
        title=_("Adopt NFS exports"),
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=_("The earlier configuration files are kept, but no longer used."),
        confirmation_name=cluster,
        locked_resources=(*LOCKED_RESOURCES, *(f"gluster/{volume}/settings" for volume in volumes)),
        icon="download",
        rollback_on_failure=True,
    )


def translate_exports(state: ShareState, files: Sequence[NfsFiles]) -> AdoptedExports:
    """Return the exports of all nodes. Raises InvalidInput if one cannot be kept, or differs between the nodes."""
    exports: dict[str, NfsExport] = {}
    differences: list[str] = []
    for node_files in files:
        adopted = _node_exports(state, node_files)
        differences += adopted.differences
        for export in (_validated(state, export) for export in adopted.exports):
            if exports.setdefault(export.name, export) != export:
                text = _("{name} is defined differently on {nodes}.")
                hint = _("Make the definitions the same first.")
                raise InvalidInput(text.format(name=export.path, nodes=node_files.setup.node), hint=hint)
    return AdoptedExports(tuple(exports.values()), tuple(dict.fromkeys(differences)))


def _node_exports(state: ShareState, files: NfsFiles) -> AdoptedExports:
    node = state.node(files.setup.node)
    assert node is not None
    server = state.nfs.server(node.name)
    if server.config or not files.is_ganesha_running:
        return translate_kernel_exports(files.kernel_exports, node)
    hosts = [host for other in state.clustered_nodes for host in (other.name, *other.addresses)]
    adopted = translate_ganesha_config(files.ganesha_tokens, node, hosts)
    served = server.unmanaged_exports
    if len(served) != len(adopted.exports) or any(export.is_unloaded for export in served):
        text = _("Ganesha on {node} does not serve exactly the exports in its files.").format(node=node.name)
        raise InvalidInput(text, hint=_("Correct the files and restart it first."))
    return adopted


def _validated(state: ShareState, export: NfsExport) -> NfsExport:
    try:
        if export.volume not in state.volumes or not state.volumes[export.volume].is_started:
            raise InvalidInput(_("There is no started volume named “{volume}”.").format(volume=export.volume))
        refuse_internal_directory(export.directory.strip("/"))
        return validate_export(export, is_new=False)
    except InvalidInput as error:
        raise adoption_error(export.path, error) from error


def _merged_config(state: ShareState, exports: Sequence[NfsExport]) -> NfsConfig:
    """Ganesha's exports keep their IDs, which are part of the clients' file handles."""
    config = with_needed_servers(state, state.nfs.config or NfsConfig())
    for export in sorted(exports, key=lambda export: (not export.id, export.id)):
        require_server_for(config, export)
        if existing := config.find_export(export.name):
            if existing != replace(export, id=export.id or existing.id):
                raise NameTaken(_("Export {name} already exists.").format(name=export.name))
        elif any(other.id == export.id for other in config.all_exports):
            raise adoption_error(export.path, InvalidInput(_("Another export has the same ID.")))
        else:
            revision = max(config.revision + 1, export.id)
            added = replace(export, id=export.id or revision)
            config = replace(config, exports=(*config.exports, added), revision=revision)
    require_versions_allowed(config.exports, config.highest_version)
    return config


def _takeover_steps(state: ShareState, files: NfsFiles, config: NfsConfig) -> Iterator[Step]:
    server = state.nfs.server(files.setup.node)
    if files.setup.is_port_in_use:
        text = _("The exports can be adopted once the kernel's NFS server on {node} is off and port 2049 is free.")
        hint = _("Unmount them on the clients, then run “systemctl disable --now nfs-server”.")
        raise InvalidInput(text.format(node=server.node), hint=hint)
    if server.config is None and files.controllers:
        text = _("{name} controls NFS-Ganesha on {node}.").format(name=files.controllers[0], node=server.node)
        raise InvalidInput(text, hint=_("Remove or disable it first."))
    if server.config is None and files.is_ganesha_running:
        yield Step(
            title=_("Stop {unit}").format(unit=UNIT),
            node=server.node,
            command=unit_command(UnitVerb.STOP, UNIT),
            driver="nodes",
            risk=Risk.CAUTION,
            undo_command=unit_command(UnitVerb.ENABLE_NOW if server.starts_at_boot else UnitVerb.START, UNIT),
            postconditions=(unit_is_stopped(UNIT),),
            undo_postconditions=(unit_is_active(UNIT),),
        )
    yield from node_steps(state, replace(server, has_unmanaged_server=False), files.setup, config)
