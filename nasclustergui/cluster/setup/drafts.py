"""Where the wizard keeps the descriptions of unfinished setups, one file per cluster."""

from pathlib import Path
from urllib.parse import quote, unquote

from nasclustergui.local.paths import data_dir

DRAFTS_RESOURCE = "setup-drafts"  # Jobs that touch it run one after the other.
_MAX_STEM_LENGTH = 200


def _folder() -> Path:
    return data_dir() / "setup-drafts"


def draft_path(cluster: str) -> Path:
    return _folder() / f"{quote(cluster, safe='')[:_MAX_STEM_LENGTH]}.toml"


def list_drafts() -> dict[str, Path]:
    """Return the files by cluster name."""
    return {unquote(path.stem): path for path in sorted(_folder().glob("*.toml"))}
