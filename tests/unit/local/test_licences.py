"""The licences of all installed components."""

import pytest

from nasclustergui import __version__
from nasclustergui.core.resources import bundled_path
from nasclustergui.local import licences
from nasclustergui.local.licences import LicensedComponent, read_licensed_components


@pytest.fixture(scope="module")
def found() -> dict[str, LicensedComponent]:
    return {part.name: part for part in read_licensed_components()}


def test_every_component_has_licence_and_text(found: dict[str, LicensedComponent]) -> None:
    assert {"NAS Cluster GUI", "Python", "Qt", "paramiko", "numpy", "Inter", "JetBrains Mono", "Lucide"} <= set(found)
    assert [name for name, part in found.items() if not (part.licence and len(part.text) > 300)] == []
    assert [name for name, part in found.items() if len(part.licence) > 60 or "\n" in part.licence] == []


def test_development_tools_are_not_listed(found: dict[str, LicensedComponent]) -> None:
    assert not {"pytest", "ruff", "mypy"} & set(found)


def test_application_is_first_and_qt_has_required_texts(found: dict[str, LicensedComponent]) -> None:
    own = next(iter(found.values()))
    assert (own.name, own.version, own.licence) == ("NAS Cluster GUI", __version__, "MIT")
    assert "Permission is hereby granted" in own.text
    assert "GNU LESSER GENERAL PUBLIC LICENSE" in found["Qt"].text
    assert "GNU GENERAL PUBLIC LICENSE" in found["Qt"].text


def test_frozen_build_lists_all_bundled_packages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.frozen", True, raising=False)
    assert "pytest" in {part.name for part in read_licensed_components()}  # Here that is the whole environment.


def test_standard_licence_texts_are_bundled() -> None:
    assert {file.stem for file in bundled_path("licences").iterdir()} == {"GPL-3.0-only", "LGPL-3.0-only", "PSF-2.0"}
    assert len(licences._standard_texts("LGPL-3.0-only OR GPL-3.0-only")) == 2
    assert licences._standard_texts("MIT") == []
