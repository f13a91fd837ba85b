"""Signs Windows programs with osslsigncode, if WINDOWS_CERTIFICATE is set. See docs/packaging.md for the variables.

makensis runs this file as a script to sign the uninstaller: python3 authenticode.py FILE
"""

import base64
import os
import shlex
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM_SUFFIXES = (".exe", ".dll", ".pyd")
_PE32_PLUS = 0x20B
_CERTIFICATE_TABLE = 4  # index into the data directory table


def is_enabled() -> bool:
    return bool(os.environ.get("WINDOWS_CERTIFICATE"))


def sign_programs(folder: Path) -> None:
    """Sign every program and library in a directory tree, except those that their vendor has signed."""
    for path in sorted(folder.rglob("*")) if is_enabled() else ():
        if path.suffix.lower() in PROGRAM_SUFFIXES and not has_signature(path):
            sign(path)


def makensis_options() -> tuple[str, ...]:
    """Return the options with which makensis signs the uninstaller. They must precede the script's name."""
    command = shlex.join((sys.executable, str(Path(__file__).resolve())))
    return (f'-X!uninstfinalize `{command} "%1"` = 0',) if is_enabled() else ()


def sign(path: Path) -> None:
    """Sign a program or an .msi file in place. If that fails, abort the build."""
    if not is_enabled():
        return
    timestamp_url = os.environ.get("WINDOWS_TIMESTAMP_URL")
    with tempfile.TemporaryDirectory() as name:  # which only this user can read
        folder = Path(name)
        (folder / "certificate").write_bytes(base64.b64decode(os.environ["WINDOWS_CERTIFICATE"]))
        options = ["-pkcs12", folder / "certificate", "-h", "sha256", "-n", "NAS Cluster GUI"]
        if password := os.environ.get("WINDOWS_CERTIFICATE_PASSWORD"):
            (folder / "password").write_text(password, "utf-8")
            options += ["-readpass", folder / "password"]
        if timestamp_url:
            options += ["-ts", timestamp_url]
        command = ("osslsigncode", "sign", *options, "-in", path, "-out", folder / "signed")
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if result.returncode:
            sys.exit(f"{result.stdout}{result.stderr}\n{path} could not be signed.")
        path.write_bytes((folder / "signed").read_bytes())


def has_signature(program: Path) -> bool:
    """Return whether a PE file carries a signature, valid or not."""
    data = program.read_bytes()
    (start,) = struct.unpack_from("<I", data, 0x3C)
    optional_header = start + 24
    (magic,) = struct.unpack_from("<H", data, optional_header)
    directories = optional_header + (112 if magic == _PE32_PLUS else 96)
    _offset, size = struct.unpack_from("<II", data, directories + 8 * _CERTIFICATE_TABLE)
    return size > 0


if __name__ == "__main__":
    sign(Path(sys.argv[1]))
