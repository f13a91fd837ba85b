"""What changes to NFS mean for clients."""

from collections.abc import Iterable, Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NfsExport, NfsServer, NfsState, Squash
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, GRACE_SECONDS, is_edited_by_hand
from nasclustergui.subsystems.share.nfs.failover import export_notes
from nasclustergui.subsystems.share.nfs.risks import failover_advice


def failover_text() -> str:
    text = _(
        "Mounts and open files stay valid. NFS 4 clients of all nodes cannot open or lock files for about "
        "{seconds} seconds. A lock is lost if its client cannot reclaim it in that time."
    )
    return text.format(seconds=GRACE_SECONDS)


def failover_note() -> Consequence:
    return Consequence(Severity.INFO, _("When a floating address moves, NFS clients pause"), failover_text())


def clients_text(state: NfsState) -> str:
    """Name the connected clients. NFS does not tell which exports they have mounted."""
    clients = sorted({client for server in state.servers for client in server.clients})
    return _("NFS clients of any export: {clients}.").format(clients=summarize_names(clients, 10)) if clients else ""


def overwrite_warnings(servers: Iterable[NfsServer]) -> Iterator[Consequence]:
    for server in servers:
        if is_edited_by_hand(server):
            title = _("Manual changes to {file} on {node} are overwritten").format(file=CONFIG_FILE, node=server.node)
            yield Consequence(Severity.WARN, title)
        if paths := [export.path for export in server.unmanaged_exports if not export.in_kernel]:
            title = _("Exports that were added by hand on {node} are removed: {paths}")
            yield Consequence(Severity.WARN, title.format(node=server.node, paths=summarize_names(paths, 5)))


def overlapping_shares(state: ShareState, export: NfsExport) -> list[str]:
    return [share.name for share in state.shares if share.volume == export.volume and share.overlaps(export.directory)]


def stale_content_warning() -> Consequence:
    """Ganesha's GlusterFS back end drops the nanoseconds of the times by which clients validate their caches."""
    text = _(
        "It keeps an old listing, or a file's old content if the size is the same, so updates under a separate lock "
        "file can be lost. Append, or use NFS 4 and lock the file itself. Always mount with “lookupcache=none”."
    )
    return Consequence(
        Severity.WARN,
        _("A client can miss the second of two changes within one second"),
        join_sentences(text, failover_advice()),
    )


def umask_note(severity: Severity) -> Consequence:
    """The client applies its umask, and neither Ganesha nor GlusterFS can add permissions for a single export."""
    text = _(
        "With the usual umask 022, only its owner can change a file or folder that was created over NFS, whatever "
        "the permissions of the folder above it. The export cannot enforce this."
    )
    return Consequence(severity, _("NFS clients need umask 002 to work in a team"), text)


def shared_with_nfs_warnings(state: ShareState, share: SmbShare) -> Iterator[Consequence]:
    """Warn if NFS clients can create files in the share, to which its permissions would not fully apply."""
    writable = (export for export in state.nfs.exports if export.read_write and export.volume == share.volume)
    if any(share.overlaps(export.directory) for export in writable):
        yield umask_note(Severity.WARN)


def export_warnings(state: ShareState, export: NfsExport) -> Iterator[Consequence]:
    if ALL_CLIENTS in (*export.read_write, *export.read_only):
        text = _("NFS asks for no password, and trusts the user IDs that a client sends.")
        yield Consequence(Severity.WARN, _("Every computer that reaches the cluster has access"), text)
    if export.squash is Squash.NONE:
        yield Consequence(Severity.WARN, _("File permissions do not restrict root on the clients"))
    if shares := overlapping_shares(state, export):
        title = _("The same files are shared over SMB: {shares}").format(shares=summarize_names(shares, 5))
        text = _(
            "NFS ignores SMB's user lists, exclusive opens and oplocks. Do not edit a file through both protocols "
            "at the same time."
        )
        yield Consequence(Severity.WARN, title, text)
    if export.read_write:
        yield umask_note(Severity.WARN if shares else Severity.INFO)
    if export.share_volume.has_holder:
        yield from export_notes(state, export)
        return
    yield stale_content_warning()
    if export.read_write:
        title = _("Clients that share files must mount from the same address")
        text = _("At another address, a file that was just replaced can have its old content, or fail to open.")
        locks = _("Two clients can also get the same lock. Locks between NFS and SMB are never reliable.")
        yield Consequence(Severity.WARN, title, join_sentences(text, locks if 4 in export.versions else ""))
    if 3 in export.versions:
        title = _("NFS 3 clients cannot lock files, and must mount with “nolock,noacl”")
        text = _("With NFS 3, some Linux clients can overwrite a file that another has renamed. Prefer NFS 4.")
        yield Consequence(Severity.INFO, title, text if export.read_write else "")


def readdir_failure_note() -> Consequence:
    title = _("Listing a directory can fail while other clients change it")
    return Consequence(Severity.INFO, title, _("The error is “Invalid argument”. Backup jobs should try again."))
