"""The bill of materials, written by the real Syft."""

import json
import os
import shutil
from importlib import metadata
from pathlib import Path

import pytest
from bundle import sbom

from tests.release.requirements import conda_program


@pytest.fixture
def tree(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """An installation with two Python packages."""
    monkeypatch.setenv("PATH", str(conda_program("syft", "1.44.0").parent), prepend=os.pathsep)
    for name in ("truststore", "PySide6-Essentials"):
        file = next(file for file in metadata.files(name) if file.name == "METADATA")
        shutil.copytree(file.locate().parent, tmp_path / "tree" / "lib" / file.parent.name)
    return tmp_path / "tree"


def test_packages_are_listed_with_their_versions(tree: Path, tmp_path: Path) -> None:
    sbom.write(tree, tmp_path / "bill.json", required={"truststore", "pyside6-essentials"})
    text = (tmp_path / "bill.json").read_text("utf-8")
    bill = json.loads(text)
    assert (bill["bomFormat"], bill["metadata"]["component"]["name"]) == ("CycloneDX", "nasclustergui")
    assert f"pkg:pypi/truststore@{metadata.version('truststore')}" in [part.get("purl") for part in bill["components"]]
    assert str(tmp_path) not in text


def test_bill_without_a_dependency_is_refused(tree: Path, tmp_path: Path) -> None:
    with pytest.raises(SystemExit, match="did not find paramiko"):
        sbom.write(tree, tmp_path / "bill.json", required={"truststore", "paramiko"})
    assert not (tmp_path / "bill.json").exists()
