"""Whether this workstation knows of a current backup. That never affects the cluster's status."""

import json
from dataclasses import dataclass, replace
from pathlib import Path

from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_date
from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import cluster_records_dir
from nasclustergui.session.state import ClusterState

BACKUP_ACTION = "cluster.backup"
MAX_AGE_SECONDS = 30 * 86400
_UNLISTED = "?"
_MAX_RECORD_BYTES = 16 * 2**20


@dataclass(frozen=True)
class BackupRecord:
    """The latest backup that was written or restored here. The field names are stored."""

    created_at: float
    file: str
    is_complete: bool
    items: tuple[str, ...] = ()
    has_old_credentials: bool = False


def _record_file(cluster: str) -> Path:
    return cluster_records_dir(cluster) / "last-backup.json"


def load_record(cluster: str) -> BackupRecord | None:
    try:
        data = json.loads(read_limited(_record_file(cluster), _MAX_RECORD_BYTES))
        record: BackupRecord = from_json_data(BackupRecord, data)
    except OSError, ValueError, TypeError, AttributeError, RecursionError:
        return None
    return record


def save_record(cluster: str, record: BackupRecord) -> None:
    save_text(_record_file(cluster), json.dumps(to_json_data(record)))


def _replacement_file(cluster: str) -> Path:
    return cluster_records_dir(cluster) / "credentials-replaced-at"


def note_replaced_credentials(cluster: str) -> None:
    save_text(_replacement_file(cluster), str(wall_time()))
    if record := load_record(cluster):
        save_record(cluster, replace(record, has_old_credentials=True))


def has_revoked_credentials(cluster: str, created_at: float) -> bool:
    """Return whether this workstation has replaced the credentials that a backup of that time contains."""
    try:
        return created_at < float(read_limited(_replacement_file(cluster), _MAX_RECORD_BYTES))
    except OSError, ValueError:
        record = load_record(cluster)
        return record is not None and record.has_old_credentials and created_at <= record.created_at


def _item_names(state: ClusterState) -> dict[str, str]:
    nodes = (f"{node.name} ({node.host})" for node in state.profile.nodes)
    return {node: node for node in nodes} | {
        item: subsystem.describe_backup_item(item)
        for subsystem, reading in state.subsystem_states
        for item in subsystem.backup_items(reading)
    }


def current_items(state: ClusterState) -> set[str]:
    """Return what a backup made now contains. `_UNLISTED` stands for the objects of unreadable subsystems."""
    return {*_item_names(state), *([_UNLISTED] if state.read_errors else [])}


def reminder_text(record: BackupRecord | None, state: ClusterState) -> str:
    """Return why a backup is due, or "" if none is."""
    if state.profile.is_recording:
        return ""
    if record is None:
        return _("This workstation knows of no backup of the cluster's configuration.")
    if record.has_old_credentials:
        return _("The last cluster backup lacks the new credentials.")
    if not record.is_complete:
        return _("The last cluster backup is incomplete.")
    saved = set(record.items)
    if added := [name for item, name in _item_names(state).items() if item not in saved]:
        text = _("The last cluster backup lacks {names}.")
        if _UNLISTED in saved:
            text = _("The last cluster backup may lack {names}.")
        return text.format(names=summarize_names(sorted(added)))
    if wall_time() - record.created_at > MAX_AGE_SECONDS:
        return _("The last cluster backup is from {date}.").format(date=format_date(record.created_at))
    return ""


def reminder_data(state: ClusterState) -> dict[str, object]:
    record = None if state.profile.is_recording else load_record(state.profile.name)
    return {
        "created_at": record.created_at if record else None,
        "file": record.file if record else None,
        "reminder": reminder_text(record, state) or None,
    }
