"""Checks without macOS that the .app can reach the certificate store, and has valid entitlements and Info.plist."""

import plistlib
import re
import zipfile
from collections.abc import Iterator
from pathlib import Path

from macos import closure

ENTITLEMENTS = Path(__file__).with_name("entitlements.plist")
# The exceptions to the hardened runtime, each with the bundled file that needs it.
NEEDED_ENTITLEMENTS = {
    "com.apple.security.cs.allow-jit": "QtCore",  # compiles regular expressions
    "com.apple.security.cs.allow-unsigned-executable-memory": "_cffi_backend.*",  # creates callbacks at run time
}
# What an HTTPS request with the system's CAs imports on macOS. `platform.mac_ver` reads a property list.
STORE_PACKAGES = ("truststore/_macos.py",)
STORE_MODULES = ("ssl", "ctypes/util", "ctypes/macholib/dyld", "platform", "plistlib", "urllib/request")
STORE_EXTENSIONS = ("_ssl", "_ctypes", "pyexpat", "_scproxy")
REQUIRED_KEYS = (
    "CFBundleExecutable",
    "CFBundleIconFile",
    "CFBundleIdentifier",
    "CFBundlePackageType",
    "CFBundleVersion",
    "LSMinimumSystemVersion",
    "NSLocalNetworkUsageDescription",  # Without it, macOS 15 denies access to the nodes.
)


def certificate_store_problems(archive: Path, packages: Path) -> Iterator[str]:
    """Yield a message for each missing module. `archive` is the standard library, `packages` holds the rest."""
    with zipfile.ZipFile(archive) as library:
        modules = set(library.namelist())
    missing = [name for name in STORE_PACKAGES if not (packages / name).is_file()]
    missing += [name for name in STORE_MODULES if f"{name}.pyc" not in modules]
    missing += [name for name in STORE_EXTENSIONS if not any(packages.glob(f"lib-dynload/{name}.*so"))]
    for name in missing:
        yield f"{name} is missing, so the system's certificate store cannot be used"


def entitlement_problems(contents: Path, entitlements: Path = ENTITLEMENTS) -> Iterator[str]:
    """Yield a message for each entitlement that the bundled code lacks, or has without needing it."""
    granted = {key for key, value in plistlib.loads(entitlements.read_bytes()).items() if value is True}
    binaries = closure.binaries(contents)
    needed = {key for key, pattern in NEEDED_ENTITLEMENTS.items() if any(path.match(pattern) for path in binaries)}
    for key in sorted(needed - granted):
        yield f"{NEEDED_ENTITLEMENTS[key]} needs the entitlement {key}"
    for key in sorted(granted - needed):
        yield f"nothing needs the entitlement {key}"


def info_plist_problems(contents: Path) -> Iterator[str]:
    """Yield a message for each entry of Info.plist that is missing, malformed or refers to nothing."""
    info = plistlib.loads((contents / "Info.plist").read_bytes())
    if missing := [key for key in REQUIRED_KEYS if not info.get(key)]:
        yield f"Info.plist lacks {', '.join(missing)}"
        return
    for name in (f"MacOS/{info['CFBundleExecutable']}", f"Resources/{info['CFBundleIconFile']}"):
        if not (contents / name).is_file():
            yield f"Info.plist names {name}, which is missing"
    if not re.fullmatch(r"\d+(\.\d+){0,2}", info["CFBundleVersion"]):
        yield "CFBundleVersion in Info.plist must be one to three numbers"
    declared = {declaration["UTTypeIdentifier"] for declaration in info.get("UTExportedTypeDeclarations", ())}
    opened = {name for document in info.get("CFBundleDocumentTypes", ()) for name in document["LSItemContentTypes"]}
    for name in sorted(declared ^ opened):
        yield f"Info.plist must both declare and open the file type {name}"
