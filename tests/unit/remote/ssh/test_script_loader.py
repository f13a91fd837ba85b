"""The loader runs a command exactly as given, and shows sudo only a digest of its script."""

import shutil
import subprocess
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Secret
from nasclustergui.remote.ssh.script_loader import LOADER, READY_MARKER, loader_for, loader_input
from tests.support.platforms import needs_login_shell, needs_posix

LONG_SCRIPT = "true\n" * 100
EVERY_BYTE = bytes(range(1, 256))


@pytest.mark.parametrize(
    "argv",
    [
        ("gluster", "volume", "set", "data", "auth.allow", "10.0.0.1," * 100),
        ("sh", "-c", 'test -e "$1"\nsync', "sh", "/srv"),
    ],
)
def test_ordinary_commands_need_no_loader(argv: tuple[str, ...]) -> None:
    assert loader_for(Command(argv)) is None


def test_log_has_the_short_arguments_but_no_script_and_no_secret() -> None:
    loader = loader_for(Command(("timeout", "5", "/usr/bin/python3", "-c", LONG_SCRIPT, "status", Secret("geheim"))))
    assert loader is not None
    *before, digest, argument, secret = loader.argv[4:]
    assert (before, argument, secret) == (["timeout", "5", "/usr/bin/python3", "-c"], "status", "***")
    assert digest.startswith("sha256:")
    assert "geheim" not in loader.unmasked_command_line()


@needs_login_shell()
@pytest.mark.parametrize("shell", [("dash",), ("bash", "--posix"), ("busybox", "sh")], ids=lambda shell: shell[0])
def test_every_byte_arrives_and_the_input_is_left_to_the_command(shell: tuple[str, ...]) -> None:
    if shutil.which(shell[0]) is None:
        pytest.skip(f"needs {shell[0]}")
    words = [EVERY_BYTE, b"", b"\\c\\0101 %s\n\n", "Ä€1".encode(), b" "]
    arguments = [word.decode("utf-8", "surrogateescape") for word in words]
    command = Command(("/bin/sh", "-c", 'printf "%s|" "$@"; cat; exit 3', "sh", *arguments))
    stdin = loader_input(command) + b"\0" + EVERY_BYTE
    result = subprocess.run((*shell, "-c", LOADER), input=stdin, capture_output=True, check=False)
    assert result.stdout == b"|".join([*words, b"\0" + EVERY_BYTE])
    assert (result.returncode, result.stderr.decode()) == (3, f"{READY_MARKER}\n")


@needs_posix("a shell")
@needs_login_shell()
def test_incomplete_line_runs_nothing_and_fails(tmp_path: Path) -> None:
    line = loader_input(Command(("touch", str(tmp_path / "file"))))
    result = subprocess.run(("sh", "-c", LOADER), input=line[:-2], capture_output=True, check=False)
    assert (result.returncode, list(tmp_path.iterdir())) == (1, [])
