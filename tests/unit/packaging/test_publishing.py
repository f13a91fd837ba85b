"""The notes and checksums of a release."""

import hashlib
import sys
import tomllib
from pathlib import Path

import pytest

from nasclustergui import __version__

ROOT = Path(__file__).parents[3]
sys.path.append(str(ROOT / "packaging"))

from bundle import publishing

URL = "https://example.org/project"
CHANGELOG = """\
# Changelog

## 1.1.0 - 2027-01-02

### Added

See [setup](docs/setup.md) and [Ceph](https://ceph.io).

## 1.0.0

Older.
"""


def test_notes_are_the_section_of_the_version_with_absolute_links() -> None:
    notes = publishing.release_notes(CHANGELOG, "1.1.0", "v1.1.0", URL)
    assert notes == f"### Added\n\nSee [setup]({URL}/blob/v1.1.0/docs/setup.md) and [Ceph](https://ceph.io)."
    assert publishing.release_notes(CHANGELOG, "1.0.0", "v1.0.0", URL) == "Older."


@pytest.mark.parametrize(
    ("version", "tag", "message"), [("1.1.0", "v1.0.0", "The tag is"), ("1.1", "v1.1", "no section")]
)
def test_wrong_tag_or_missing_section_stops_the_release(version: str, tag: str, message: str) -> None:
    with pytest.raises(SystemExit, match=message):
        publishing.release_notes(CHANGELOG, version, tag, URL)


def test_project_and_changelog_have_the_version_of_the_application() -> None:
    assert tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["version"] == __version__
    assert publishing.release_notes((ROOT / "CHANGELOG.md").read_text("utf-8"), __version__, f"v{__version__}", URL)


@pytest.fixture
def dist(tmp_path: Path) -> Path:
    for name in publishing.release_files("1.0.0"):
        (tmp_path / name).write_text(name)
    return tmp_path


def test_every_file_gets_a_checksum(dist: Path) -> None:
    for _repetition in range(2):
        publishing.write_checksums(dist, "1.0.0")
    listed = [line.split("  ") for line in (dist / "SHA256SUMS").read_text().splitlines()]
    assert listed == [[hashlib.sha256(name.encode()).hexdigest(), name] for name in publishing.release_files("1.0.0")]


def test_incomplete_or_mixed_release_is_refused(dist: Path) -> None:
    (dist / "nasclustergui-1.0.0-windows.msi").rename(dist / "nasclustergui-0.9.0-windows.msi")
    with pytest.raises(SystemExit, match=r"1\.0\.0-windows\.msi is missing.\n.*0\.9\.0-windows\.msi is not part"):
        publishing.write_checksums(dist, "1.0.0")
    assert not (dist / "SHA256SUMS").exists()
