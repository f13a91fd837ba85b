"""Prepares what a release publishes besides the installers: the wheel, bills of materials, checksums and notes."""

import argparse
import hashlib
import re
import sys
from pathlib import Path

from bundle import parts, sbom

CHECKSUMS = "SHA256SUMS"
PACKAGES = (
    "nasclustergui_{version}-1_amd64.deb",
    "nasclustergui-{version}-1.x86_64.rpm",
    "nasclustergui-{version}-x86_64.run",
    "nasclustergui-{version}-windows-setup.exe",
    "nasclustergui-{version}-windows.msi",
    "nasclustergui-{version}-macos-arm64.dmg",
    "nasclustergui-{version}-macos-x86_64.dmg",
    "nasclustergui-{version}-py3-none-any.whl",
)


def release_files(version: str) -> list[str]:
    """Return the names of all files of a release, except that of the checksums."""
    packages = [name.format(version=version) for name in PACKAGES]
    return sorted(packages + [sbom.file_name(version, target) for target in sbom.BUILT_TREES])


def write_checksums(folder: Path, version: str) -> None:
    """Write SHA256SUMS for `sha256sum -c`. Abort unless the folder holds exactly the files of the release."""
    expected = release_files(version)
    found = {path.name for path in folder.iterdir()} - {CHECKSUMS}
    problems = [f"{name} is missing." for name in expected if name not in found]
    problems += [f"{name} is not part of release {version}." for name in sorted(found - set(expected))]
    if problems:
        sys.exit("\n".join(problems))
    lines = (f"{hashlib.sha256((folder / name).read_bytes()).hexdigest()}  {name}\n" for name in expected)
    (folder / CHECKSUMS).write_text("".join(lines), "utf-8")


def release_notes(changelog: str, version: str, tag: str, repository_url: str) -> str:
    """Return the version's section of the changelog, with links into the tagged tree. Abort if the tag is another."""
    if tag != f"v{version}":
        sys.exit(f"The tag is {tag}, but the application's version is {version}.")
    section = re.search(rf"^## {re.escape(version)}(?: [^\n]*)?\n(.*?)(?=^## |\Z)", changelog, re.MULTILINE | re.DOTALL)
    if section is None:
        sys.exit(f"CHANGELOG.md has no section for {version}.")
    return re.sub(r"\]\((?!https?://|#)", f"]({repository_url}/blob/{tag}/", section[1].strip())


def main(argv: list[str]) -> None:
    parser = argparse.ArgumentParser(prog="packaging/release", description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("wheel", help="build the Python package into dist/")
    bill = commands.add_parser("sbom", help="write the bills of materials of a finished build into dist/")
    bill.add_argument("system", choices=("linux", "windows", "macos"))
    commands.add_parser("checksums", help=f"check that dist/ has the whole release, and write {CHECKSUMS}")
    notes = commands.add_parser("notes", help="check the tag against the version, and print the release notes")
    notes.add_argument("tag")
    notes.add_argument("repository_url")
    options = parser.parse_args(argv)
    version = parts.version()
    if options.command == "wheel":
        parts.build_wheel(parts.DIST)
    elif options.command == "sbom":
        for target, tree in sbom.BUILT_TREES.items():
            if target.startswith(options.system):
                sbom.write(tree, parts.DIST / sbom.file_name(version, target), sbom.declared_dependencies())
    elif options.command == "checksums":
        write_checksums(parts.DIST, version)
    else:
        changelog = (parts.ROOT / "CHANGELOG.md").read_text("utf-8")
        print(release_notes(changelog, version, options.tag, options.repository_url))
