"""Problems of the NFS exports, judged by what the running servers report."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.subsystems.share.model.nfs import NfsExport, NfsServer
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE
from nasclustergui.subsystems.share.nfs.servers import clustered_servers


def nfs_problems(state: ShareState) -> Iterator[Problem]:
    for server in state.nfs.servers:
        if server.has_failed_unmanaged_server:
            yield Problem(
                key=f"share/nfs/unmanaged/{server.node}",
                severity=Severity.CRITICAL,
                title=_("NFS-Ganesha on {node} has failed").format(node=server.node),
                text=_("See /var/log/ganesha/ganesha.log on the node."),
                action=_show_action(),
                subject=server.node,
                silenced_with_nodes=(server.node,),
            )
        if unloaded := [export.path for export in server.unmanaged_exports if export.is_unloaded]:
            yield _unloaded_problem(server.node, unloaded)
    for export in state.nfs.unavailable_exports:
        text = _("Check that volume {volume} is started and mounted, and that {directory} exists in it.")
        yield Problem(
            key=f"share/nfs/export/{export.name}",
            severity=Severity.CRITICAL,
            title=_("NFS export {path} is unavailable").format(path=export.path),
            text=text.format(volume=export.volume, directory=f"/{export.directory}"),
            action=_show_action(),
            subject=export.path,
            fails_clients=export.volume not in state.volumes or state.volumes[export.volume].is_started,
        )
    if state.nfs.config is None:
        return
    for volume, exports in state.nfs.config.exports_by_failover_volume.items():
        yield from _volume_problems(state, volume, exports)
    for server in clustered_servers(state):
        if problem := _server_problem(state, server):
            yield problem
        if server.syntax_error_line:
            yield _syntax_problem(server)


def _volume_problems(state: ShareState, name: str, exports: list[NfsExport]) -> Iterator[Problem]:
    """A volume without a holder, and a holder that cannot be read, have problems of their own."""
    volume = state.held_volume(exports[0].share_volume)
    if volume is None or not volume.holder or (holder := state.nfs.server(volume.holder)).error:
        return
    missing = [
        export for export in exports if not holder.serves(export) and export not in state.nfs.unavailable_exports
    ]
    restarts = holder.volume_server(name).restarts
    if missing:
        title = _("NFS-Ganesha on {node} has not loaded these exports: {exports}")
    elif restarts:
        title = _restarts_title(restarts)
    else:
        return
    yield Problem(
        key=f"share/nfs/volume/{name}",
        severity=Severity.CRITICAL if missing else Severity.WARN,
        title=title.format(node=holder.node, n=restarts, exports=summarize_names([export.path for export in missing])),
        text=volume.share_volume.nfs_log_advice,
        action=_show_action(),
        subject=holder.node,
        fails_clients=bool(missing),
        hidden_by_outage_of=holder.node,
    )


def _restarts_title(restarts: int) -> str:
    return ngettext(
        "NFS-Ganesha on {node} was restarted after {n} crash",
        "NFS-Ganesha on {node} was restarted after {n} crashes",
        restarts,
    )


def _unloaded_problem(node: str, paths: list[str]) -> Problem:
    title = _("NFS-Ganesha on {node} has not loaded these exports: {exports}")
    return Problem(
        key=f"share/nfs/unloaded/{node}",
        urgency=Urgency.SERVICE_OUTAGE,
        severity=Severity.CRITICAL,
        title=title.format(node=node, exports=summarize_names(paths)),
        text=_("They are in its configuration, but clients cannot mount them."),
        advice=(
            _("See /var/log/ganesha/ganesha.log on the node."),
            _("Check each export's directory, FSAL and Export_Id, then run “systemctl reload nfs-ganesha”."),
        ),
        action=_show_action(),
        subject=node,
        silenced_with_nodes=(node,),
    )


def _syntax_problem(server: NfsServer) -> Problem:
    text = _("Check {file} near line {line}. NFS-Ganesha may fail at its next start.")
    return Problem(
        key=f"share/nfs/syntax/{server.node}",
        severity=Severity.WARN,
        title=_("The NFS-Ganesha configuration on {node} has a syntax error").format(node=server.node),
        text=text.format(file=CONFIG_FILE, line=server.syntax_error_line),
        action=_setup_action(),
        subject=server.node,
        hidden_by_outage_of=server.node,
        silenced_with_nodes=(server.node,),
    )


def _server_problem(state: ShareState, server: NfsServer) -> Problem | None:
    """Return the node's most important problem."""
    node = server.node
    unavailable = state.nfs.unavailable_exports
    missing = [export for export in state.nfs.node_exports if not server.serves(export) and export not in unavailable]
    fails_clients = any(state.addresses_on(node) or not state.nfs.serving_nodes(export) for export in missing)
    log = _("See /var/log/ganesha/ganesha.log on the node.")
    repair = _setup_action()
    action = _show_action()
    if server.error:
        title = _("The status of the NFS server on {node} cannot be read")
        text = server.error
    elif server.config != state.nfs.config:
        title = _("{node} does not have the current NFS exports")
        text = _("Clients get different access when a floating address moves to this node.")
        action = repair
    elif _hinders_volume_exports(server):
        title = _("{node} is not ready to export failover volumes")
        text = _("Run the setup again to complete it.")
        action = repair
    elif server.has_node_server and not server.responds:
        title = _("NFS-Ganesha on {node} does not respond")
        text = log
        action = repair
    elif server.replaced_dir_export_ids:
        title = _("{node} exports a directory that has been replaced")
        text = _("Run the setup again to restart NFS-Ganesha. Clients must then mount the export again.")
        action = repair
    elif missing:
        title = _("{node} does not serve all NFS exports")
        text = _("Missing: {exports}. Check that the volume is started and mounted, and that the directory exists.")
        text = text.format(exports=summarize_names((export.path for export in missing), 5))
    elif server.fails_nfs3_mounts:
        title = _("NFS 3 clients cannot mount from {node}")
        text = _("rpcbind is stopped, or does not name a port at which the mount service of NFS-Ganesha responds.")
        action = repair
    elif server.edited_export_ids and not server.syntax_error_line:
        title = _("NFS exports were changed by hand on {node}")
        text = _("The settings that are shown may not apply to {exports}. Run the setup again to restore them.")
        edited = (export.path for export in state.nfs.exports if export.id in server.edited_export_ids)
        text = text.format(exports=summarize_names(edited, 5))
        action = repair
    elif not server.starts_at_boot:
        title = _("NFS-Ganesha or its CTDB event script is disabled on {node}")
        text = _("Run the setup again to complete it.")
        action = repair
    elif server.restarts:
        title = _restarts_title(server.restarts)
        text = log
    else:
        return None
    return Problem(
        key=f"share/nfs/{node}",
        severity=Severity.CRITICAL if fails_clients else Severity.WARN,
        title=title.format(node=node, n=server.restarts),
        text=text,
        action=action,
        subject=node,
        fails_clients=fails_clients,
        hidden_by_outage_of=node,
        silenced_with_nodes=(node,),
    )


def _hinders_volume_exports(server: NfsServer) -> bool:
    if server.config is None or not server.config.has_volume_servers:
        return False
    return not server.can_serve_volumes or not (server.has_node_server or server.starts_at_boot)


def _setup_action() -> Action:
    return Action("share.nfs.setup", subject="", label=_("Set up NFS…"))


def _show_action() -> Action:
    return Action("share.nfs", subject="", label=_("Show"))
