"""Writes a software bill of materials in CycloneDX format with Syft, from the files that a package installs."""

import json
import os
import shutil
import sys
from collections.abc import Set
from pathlib import Path

from bundle import lock, parts

BUILT_TREES = {
    "linux": parts.BUILD / "linux" / "tree",
    "windows": parts.BUILD / "windows" / "payload",
    "macos-arm64": parts.BUILD / "macos" / "arm64",
    "macos-x86_64": parts.BUILD / "macos" / "x86_64",
}
SYFT_SETTINGS = {"SYFT_CHECK_FOR_APP_UPDATE": "false", "SYFT_FILE_METADATA_SELECTION": "none"}


def file_name(version: str, target: str) -> str:
    return f"nasclustergui-{version}-{target}.cdx.json"


def declared_dependencies() -> set[str]:
    return lock.direct_dependencies((parts.ROOT / "pyproject.toml").read_text("utf-8"))


def write(tree: Path, out: Path, required: Set[str]) -> None:
    """List the components in a directory tree. Abort if one of the `required` Python packages is not among them."""
    if not shutil.which("syft"):
        sys.exit("Syft is missing. Install it from https://github.com/anchore/syft or conda-forge.")
    if not tree.is_dir():
        sys.exit(f"{tree} does not exist. Run packaging/build first.")
    source = ("--base-path", tree, "--source-name", "nasclustergui", "--source-version", parts.version())
    out.parent.mkdir(exist_ok=True)
    parts.run("syft", "scan", f"dir:{tree}", *source, "-o", f"cyclonedx-json={out}", env=os.environ | SYFT_SETTINGS)
    components = json.loads(out.read_text("utf-8")).get("components", ())
    if missing := required - {lock.package_name(component["name"]) for component in components}:
        out.unlink()
        sys.exit(f"Syft did not find {', '.join(sorted(missing))} in {tree}.")
