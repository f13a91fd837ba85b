"""Name the files that a rebalance or a removal has left behind, with the reasons and what to do about them."""

from collections.abc import Sequence

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.model import NodeProgress
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebalance.model import NotMovedFile, NotMovedList, NotMovedStatus
from nasclustergui.subsystems.gluster.rebalance.read import read_not_moved

MAX_NAMED_FILES = 5
_VANISHED_PHRASES = ("renamed or removed", "No such file or directory", "Stale file handle")
# Phrases of the log, what they mean, and the remedy. The first match counts.
_CAUSES = (
    (
        ("has locks",),
        N_("locked by a program"),
        N_("Close the locked files. If one is CTDB's cluster lock, stop CTDB on all nodes during the migration."),
    ),
    (
        ("No space left", "space constraints", "lower disk space"),
        N_("not enough space on the other bricks"),
        N_("Free up space on the other bricks, or add bricks."),
    ),
    (("Disk quota exceeded",), N_("over its quota"), N_("Raise the quota during the migration.")),
    (
        ("Transport endpoint is not connected",),
        N_("a brick was offline"),
        N_("Bring all bricks online."),
    ),
    (
        ("Input/output error",),
        N_("in split-brain, or unreadable"),
        N_("Resolve any split-brain, and check the disks of the bricks."),
    ),
    (
        (*_VANISHED_PHRASES, "Device or resource busy"),
        N_("changed during the migration"),
        N_("Try again when clients change fewer files."),
    ),
)


def explain_not_moved(
    pool: Pool, volume: str, progress: Sequence[NodeProgress], job: Job, *, includes_skipped: bool
) -> str:
    """Return sentences about the files that these nodes have counted as failed. Raises Cancelled."""
    affected = [node for node in progress if node.failures or (includes_skipped and node.skipped)]
    try:
        listed = _read_logs(pool, volume, affected, job)
    except NasError:
        return describe_not_moved(NotMovedList(), volume)
    files = tuple(file for file in listed.files if includes_skipped or file.status is NotMovedStatus.FAILED)
    return describe_not_moved(NotMovedList(files, listed.node_errors), volume)


def have_all_failures_vanished(pool: Pool, volume: str, progress: Sequence[NodeProgress], job: Job) -> bool:
    """Return whether the logs name only entries that clients renamed or deleted meanwhile. Raises Cancelled.

    GlusterFS counts each of those as a failure of a removal, and logs most of them.
    """
    if any(node.skipped for node in progress):
        return False
    try:
        files = _read_logs(pool, volume, [node for node in progress if node.failures], job).files
    except NasError:
        return False
    return bool(files) and all(any(phrase in file.reason for phrase in _VANISHED_PHRASES) for file in files)


def _read_logs(pool: Pool, volume: str, affected: Sequence[NodeProgress], job: Job) -> NotMovedList:
    """The logs of the other nodes are not read, since they may be from an earlier run. Raises NasError."""
    found = pool.read_volume(volume, job)
    uuids = {node.host_uuid for node in affected}
    nodes = {brick.node for brick in found.bricks if brick.node and brick.host_uuid in uuids}
    return read_not_moved(pool, found, job, nodes)


def describe_not_moved(listed: NotMovedList, volume: str) -> str:
    explained = [_explain(file) for file in listed.files]
    sentences = []
    if explained:
        names = summarize_names((name for name, _remedy in explained), MAX_NAMED_FILES)
        sentences.append(_("Not migrated: {files}.").format(files=names))
    remedies = dict.fromkeys(remedy for _name, remedy in explained)
    sentences += filter(None, remedies)
    if listed.node_errors or "" in remedies or not 0 < len(explained) <= MAX_NAMED_FILES:
        text = _("See {log} on the bricks' nodes for details.")
        sentences.append(text.format(log=f"/var/log/glusterfs/{volume}-rebalance.log"))
    return join_sentences(*sentences)


def _explain(file: NotMovedFile) -> tuple[str, str]:
    """Return the file's name with the reason, and the remedy or ""."""
    path = printable(file.path)
    for phrases, cause, remedy in _CAUSES:
        if any(phrase in file.reason for phrase in phrases):
            return f"{path} ({_(cause)})", _(remedy)
    return (f"{path} ({printable(file.reason)})" if file.reason else path), ""
