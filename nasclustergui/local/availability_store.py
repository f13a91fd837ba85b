"""Stores the endpoints' histories of one cluster in a file that all windows share."""

import json
from pathlib import Path

from nasclustergui.core.availability import EndpointHistory, Histories, merge_histories
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.local.files import file_lock, make_private_dir, read_limited, write_private

MAX_FILE_BYTES = 32 * 2**20


def update_histories(folder: Path, seen: Histories, now: float) -> Histories:
    """Add what this window has seen to the file, and return the whole of it. Raises OSError."""
    path = folder / "availability.json"
    if not seen:
        return merge_histories(_read(path), seen, now)
    make_private_dir(folder)
    with file_lock(folder / "availability.lock"):
        histories = merge_histories(_read(path), seen, now)
        write_private(path, json.dumps({"endpoints": to_json_data(histories)}))
    return histories


def _read(path: Path) -> Histories:
    """Return nothing for a file that is missing or damaged."""
    try:
        entries = json.loads(read_limited(path, MAX_FILE_BYTES))["endpoints"]
        histories = {key: from_json_data(EndpointHistory, entry) for key, entry in entries.items()}
    except OSError, ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return {}
    return {key: history for key, history in histories.items() if _has_plausible_times(history)}


def _has_plausible_times(history: EndpointHistory) -> bool:
    return all(0 <= start <= end < 2**32 for start, end in (*history.probed, *history.outages))
