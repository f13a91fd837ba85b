"""Whether this workstation hides a cluster's checklist, because it was dismissed or completed."""

from pathlib import Path

from nasclustergui.local.files import read_limited, save_text
from nasclustergui.local.paths import cluster_records_dir

_HIDDEN = "hidden"
_MAX_BYTES = 100


def _record_file(cluster: str) -> Path:
    return cluster_records_dir(cluster) / "checklist"


def is_checklist_hidden(cluster: str) -> bool:
    try:
        return read_limited(_record_file(cluster), _MAX_BYTES) == _HIDDEN.encode()
    except OSError:
        return False


def set_checklist_hidden(cluster: str, *, hidden: bool) -> None:
    """Raises NasError."""
    save_text(_record_file(cluster), _HIDDEN if hidden else "shown")
