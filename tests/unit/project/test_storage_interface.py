"""Shares, backups and restores should ask `ShareStorage`. The list of files that name GlusterFS may only shrink."""

import re
from pathlib import Path

from tests.support.source import PACKAGE

AREAS = (
    "subsystems/share",
    "subsystems/backup",
    "cluster/file_server/restore",
    "cluster/file_server/protection",
    "cluster/file_server/usage",
    "cluster/file_server/access",
)
BEHIND_THE_INTERFACE = ("subsystems/share/storage/", "subsystems/share/failover/")
KNOWN = Path(__file__).parents[2] / "recorded" / "files_naming_gluster.txt"


def files_naming_gluster() -> set[str]:
    paths = (path for area in AREAS for path in (PACKAGE / area).rglob("*.py"))
    found = (path for path in paths if re.search("gluster", path.read_text("utf-8"), re.IGNORECASE))
    names = (path.relative_to(PACKAGE).as_posix() for path in found)
    return {name for name in names if not name.startswith(BEHIND_THE_INTERFACE)}


def test_no_further_file_names_glusterfs() -> None:
    known = set(KNOWN.read_text("utf-8").split())
    found = files_naming_gluster()
    assert found - known == set(), "ask ShareStorage instead"
    assert known - found == set(), f"remove these from {KNOWN.name}"
