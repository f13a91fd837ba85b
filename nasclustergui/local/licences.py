"""The installed components of the application and their licences."""

import re
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from importlib import metadata

from nasclustergui import __version__
from nasclustergui.core.resources import bundled_path
from nasclustergui.local.toml_files import read_toml

_OWN_PACKAGE = "nasclustergui"
_QT = "PySide6_Essentials"  # The package that bundles Qt and has the same version.
_REQUIREMENT_NAME = re.compile(r"[\w.-]+")
_LICENCE_FILE = re.compile(r"licen[cs]e|copying|notice|authors", re.IGNORECASE)
_LICENCE_CLASSIFIER = re.compile(r"License :: (?:OSI Approved :: )?(.+)")
_FONT_COPYRIGHT = re.compile(r"The (.+) Project Authors \((.+)\)")
_MAX_NAME_LENGTH = 60  # Some packages put the whole licence text into the name field.


@dataclass(frozen=True)
class LicensedComponent:
    """A component of the application. `licence` is an SPDX expression if there is one; `home_page` is a URL or ""."""

    name: str
    version: str
    licence: str
    text: str
    home_page: str = ""


def read_licensed_components() -> tuple[LicensedComponent, ...]:
    """Return the application, then its components by name.

    Reads hundreds of files, so do not call it on the GUI thread.
    """
    packages = [_describe_package(distribution) for distribution in _packages()]
    qt = (
        replace(component, name="Qt", home_page="https://www.qt.io") for component in packages if component.name == _QT
    )
    rest = sorted(
        (*packages, *qt, _describe_python(), *_fonts_and_icons()), key=lambda component: component.name.casefold()
    )
    return (LicensedComponent("NAS Cluster GUI", __version__, "MIT", _own_licence_text()), *rest)


def _packages() -> Iterable[metadata.Distribution]:
    """Return all dependencies or, in a frozen build, all bundled packages."""
    if getattr(sys, "frozen", False):
        return [found for found in metadata.distributions() if found.name != _OWN_PACKAGE]
    found: dict[str, metadata.Distribution] = {}
    pending = list(_direct_dependencies())
    while pending:
        name = re.sub(r"[-_.]+", "-", pending.pop()).casefold()
        if name in found:
            continue
        try:
            found[name] = metadata.distribution(name)
        except metadata.PackageNotFoundError:  # Only required on other platforms.
            continue
        pending += _requirement_names(found[name].requires or ())
    return found.values()


def _direct_dependencies() -> Iterator[str]:
    try:
        return _requirement_names(metadata.distribution(_OWN_PACKAGE).requires or ())
    except metadata.PackageNotFoundError:  # Running from a checkout.
        return _requirement_names(read_toml(bundled_path().parent / "pyproject.toml")["project"]["dependencies"])


def _requirement_names(requirements: Iterable[str]) -> Iterator[str]:
    """Extract the names from requirements such as "paramiko>=3.5; marker", skipping those of extras."""
    wanted = (text for text in requirements if "extra ==" not in text.replace("extra==", "extra =="))
    return (found[0] for text in wanted if (found := _REQUIREMENT_NAME.match(text)))


def _describe_package(distribution: metadata.Distribution) -> LicensedComponent:
    info = distribution.metadata
    licence = _metadata_field(info, "License-Expression") or _metadata_field(info, "License")
    if not licence or "\n" in licence or len(licence) > _MAX_NAME_LENGTH:
        named = (_LICENCE_CLASSIFIER.match(line) for line in info.get_all("Classifier") or ())
        licence = ", ".join(match[1] for match in named if match) or licence.partition("\n")[0][:_MAX_NAME_LENGTH]
    files = [file for file in distribution.files or () if _is_licence_file(file)]
    text = _join_texts(map(_read, files)) or _join_texts(_standard_texts(licence))
    return LicensedComponent(
        name=distribution.name, version=distribution.version, licence=licence, text=text, home_page=_home_page(info)
    )


def _is_licence_file(file: metadata.PackagePath) -> bool:
    """Qt's wheels for Windows include only the commercial licence, under which the application does not use it."""
    return ".dist-info" in str(file) and bool(_LICENCE_FILE.search(file.name)) and "Qt-Commercial" not in file.name


def _metadata_field(info: metadata.PackageMetadata, key: str) -> str:
    return next(iter(info.get_all(key) or ()), "")


def _read(file: metadata.PackagePath) -> str:
    try:
        return file.read_binary().decode("utf-8", "replace").strip()
    except OSError:  # Listed, but omitted by the packager.
        return ""


def _home_page(info: metadata.PackageMetadata) -> str:
    links = dict(line.split(", ", 1) for line in info.get_all("Project-URL") or () if ", " in line)
    named = {name.casefold(): link for name, link in links.items()}
    found = (named.get(word) for word in ("homepage", "home", "source", "repository"))
    return _metadata_field(info, "Home-page") or next(filter(None, found), "") or next(iter(links.values()), "")


def _describe_python() -> LicensedComponent:
    version = ".".join(map(str, sys.version_info[:3]))
    return LicensedComponent(
        name="Python",
        version=version,
        licence="PSF-2.0",
        text=_join_texts(_standard_texts("PSF-2.0")),
        home_page="https://www.python.org",
    )


def _fonts_and_icons() -> Iterator[LicensedComponent]:
    """Yield the bundled fonts and icons."""
    for file in sorted(bundled_path("fonts").glob("*-OFL.txt")):
        text = file.read_text("utf-8")
        name, home = (
            match.groups() if (match := _FONT_COPYRIGHT.search(text)) else (file.name.removesuffix("-OFL.txt"), "")
        )
        yield LicensedComponent(name=name, version="", licence="OFL-1.1", text=text, home_page=home)
    yield LicensedComponent(
        name="Lucide",
        version="",
        licence="ISC",
        text=bundled_path("icons", "LICENSE").read_text("utf-8"),
        home_page="https://lucide.dev",
    )


def _standard_texts(licence: str) -> list[str]:
    """Return our copies of standard licence texts, for packages that do not include theirs."""
    return [
        file.read_text("utf-8").strip()
        # The LGPL comes before the GPL that it extends.
        for file in sorted(bundled_path("licences").glob("*.txt"), reverse=True)
        if file.stem in re.split(r"[\s()]+", licence)
    ]


def _join_texts(texts: Iterable[str]) -> str:
    return f"\n\n{'─' * 60}\n\n".join(dict.fromkeys(filter(None, texts)))


def _own_licence_text() -> str:
    """Return the application's own licence text, from the checkout or the installed metadata."""
    licence_file = bundled_path().parent / "LICENSE"
    if licence_file.is_file():
        return licence_file.read_text("utf-8")
    try:
        return _describe_package(metadata.distribution(_OWN_PACKAGE)).text
    except metadata.PackageNotFoundError:
        return ""
