"""Generates the manual page and the licence files of a package.

Runs in the build environment: python texts.py FOLDER DATE LIBRARY…
"""

import argparse
import gzip
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from bundle import conda

from nasclustergui import __version__
from nasclustergui.cli.arguments import build_parser
from nasclustergui.core.i18n import set_language
from nasclustergui.local.licences import LicensedComponent, read_licensed_components

PAGE = Path(__file__).with_name("nasclustergui.1")
LICENCES = """
This package includes the following components. Their licence texts are in licences.gz in this directory.
On Debian, the GPL, LGPL and Apache licences are also in /usr/share/common-licenses.
"""


def manual(date: str) -> str:
    """Render the manual page with the application's options and commands."""
    options = []
    commands = []
    for action in build_parser()._actions:  # argparse has no public API for this
        if action.option_strings:
            options.append(entry(", ".join(action.option_strings), argument(action), action.help or ""))
        else:
            commands += [entry(command.dest, "", command.help) for command in action._choices_actions]
    values = {"DATE": date, "VERSION": __version__, "OPTIONS": "\n".join(options), "COMMANDS": "\n".join(commands)}
    return re.sub("@([A-Z]+)@", lambda match: values[match[1]], PAGE.read_text("utf-8"))


def argument(action: argparse.Action) -> str:
    return "" if action.nargs == 0 else action.metavar or "|".join(action.choices or ())


def entry(name: str, value: str, text: str) -> str:
    return f".TP\n.B {escape_roff(name)}{escape_roff(f' {value}' if value else '')}\n{escape_roff(text)}"


def escape_roff(text: str) -> str:
    """Escape text for roff, where a plain "-" is a hyphen and a leading dot starts a request."""
    return re.sub(r"^([.'])", r"\\&\1", text.replace("\\", "\\e").replace("-", "\\-"))


def from_conda_and_debian(libraries: set[str]) -> Iterator[LicensedComponent]:
    """Yield the packages that the libraries were copied from: those of Python's environment, and then Debian's."""
    for package in conda.installed_packages(Path(sys.base_prefix)):
        if included := {name for name in libraries if f"lib/{name}" in package.files}:
            libraries = libraries - included
            yield LicensedComponent(package.name, package.version, package.licence, package.licence_text)
    yield from from_debian(libraries)


def from_debian(libraries: set[str]) -> Iterator[LicensedComponent]:
    """Yield the Debian packages that the libraries were copied from."""
    owners = subprocess.run(["dpkg", "-S", *(f"*/{name}" for name in libraries)], capture_output=True, text=True).stdout
    for package in sorted({line.partition(":")[0] for line in owners.splitlines()}):
        version = subprocess.run(["dpkg-query", "-Wf${Version}", package], capture_output=True, text=True, check=True)
        text = Path("/usr/share/doc", package, "copyright").read_text("utf-8")
        yield LicensedComponent(package, version.stdout, "see the Debian package", text)


def main(folder: str, date: str, *libraries: str) -> None:
    set_language("en")
    application, *others = read_licensed_components()
    others += from_conda_and_debian(set(libraries))
    names = "\n".join(
        f"  {component.name} {component.version}: {component.licence}".replace(" :", ":") for component in others
    )
    texts = "\n\n".join(
        f"{component.name} {component.version}\n{'=' * 60}\n{component.text.strip()}" for component in others
    )
    Path(folder, "copyright").write_text(
        f"{application.name}\n\n{application.text.strip()}\n{LICENCES}\n{names}\n", "utf-8"
    )
    Path(folder, "licences.gz").write_bytes(gzip.compress(f"{texts}\n".encode(), mtime=0))
    Path(folder, "nasclustergui.1.gz").write_bytes(gzip.compress(manual(date).encode(), mtime=0))


if __name__ == "__main__":
    main(*sys.argv[1:])
