"""Signs and notarises a disk image with Apple's own tools. Runs only on macOS."""

import base64
import json
import os
import secrets
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from macos import closure
from macos.app import APP
from macos.checks import ENTITLEMENTS

IDENTITY = "Developer ID Application"


def sign_image(image: Path) -> None:
    """Sign the application for the hardened runtime and pack it again. Notarise the image if APPLE_ID is set."""
    if not os.environ.get("MACOS_CERTIFICATE"):
        print(f"{image.name} keeps its ad hoc signature, because MACOS_CERTIFICATE is not set.")
        return
    with tempfile.TemporaryDirectory() as name, _signing_keychain(Path(name)) as keychain:
        volume = Path(name, "volume")
        _unpack(image, volume)
        app = volume / f"{APP}.app"
        codesign = ("codesign", "--force", "--timestamp", "--keychain", keychain, "--sign", IDENTITY)
        for path in nested_code(app):
            _run(*codesign, "--options", "runtime", path)
        _run(*codesign, "--options", "runtime", "--entitlements", ENTITLEMENTS, app)
        _run("codesign", "--verify", "--deep", "--strict", app)
        _run("hdiutil", "create", "-ov", "-format", "UDZO", "-volname", APP, "-srcfolder", volume, image)
        _run(*codesign, image)
    if os.environ.get("APPLE_ID"):
        _notarise(image)


def nested_code(app: Path) -> list[Path]:
    """Return the libraries and frameworks, each before the bundle that seals it. `codesign --deep` skips Resources."""
    libraries = [path for path in closure.binaries(app) if path.parent != app / "Contents" / "MacOS"]
    return [*libraries, *sorted(app.rglob("*.framework"), reverse=True)]


def _unpack(image: Path, volume: Path) -> None:
    mount_point = volume.with_name("mounted")
    _run("hdiutil", "attach", "-nobrowse", "-mountpoint", mount_point, image)
    try:
        _run("ditto", mount_point, volume)
    finally:
        _run("hdiutil", "detach", mount_point)
    _run("chmod", "-R", "u+w", volume)


@contextmanager
def _signing_keychain(folder: Path) -> Iterator[Path]:
    """Import the certificate into a temporary keychain. codesign finds its issuer only in the search list."""
    keychain = folder / "signing.keychain-db"
    password = secrets.token_hex(20)
    certificate = folder / "certificate.p12"
    certificate.write_bytes(base64.b64decode(os.environ["MACOS_CERTIFICATE"]))
    search_list = shlex.split(_run("security", "list-keychains", "-d", "user"))
    _run("security", "create-keychain", "-p", password, keychain)
    try:
        _run("security", "set-keychain-settings", keychain)  # never locks by itself
        _run("security", "unlock-keychain", "-p", password, keychain)
        passphrase = os.environ.get("MACOS_CERTIFICATE_PASSWORD", "")
        _run("security", "import", certificate, "-k", keychain, "-P", passphrase, "-T", "/usr/bin/codesign")
        _run("security", "set-key-partition-list", "-S", "apple-tool:,apple:", "-s", "-k", password, keychain)
        _run("security", "list-keychains", "-d", "user", "-s", keychain, *search_list)
        yield keychain
    finally:
        _run("security", "delete-keychain", keychain)  # also removes it from the search list


def _notarise(image: Path) -> None:
    login = ("--apple-id", os.environ["APPLE_ID"], "--team-id", os.environ["APPLE_TEAM"])
    login += ("--password", os.environ["APPLE_PASSWORD"])
    result = json.loads(_run("xcrun", "notarytool", "submit", "--wait", "--output-format", "json", *login, image))
    if result["status"] != "Accepted":  # notarytool's exit status does not tell
        sys.exit(f"Apple did not accept {image.name}: {result['status']}. See `xcrun notarytool log {result['id']}`.")
    _run("xcrun", "stapler", "staple", image)


def _run(*argv: str | Path) -> str:
    """Run a command and return its output. Unlike `parts.run`, a failure does not print the passwords among `argv`."""
    result = subprocess.run(argv, stdout=subprocess.PIPE, text=True, check=False)
    if result.returncode:
        sys.exit(f"{result.stdout}\n{argv[0]} {argv[1]} failed ({result.returncode}).")
    return result.stdout
