"""The filter between Alertmanager and the journal."""

import subprocess
from pathlib import Path

import pytest

from nasclustergui.core.resources import resource_text
from tests.support.platforms import needs_linux


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("line", "masked"),
    [
        (r'err="Post \"https://chat/bot7:abc/send\": EOF"', r'err="Post \"https://chat/***\": EOF"'),
        ("http://anna:p@ss@[::1]:80?key=1 and http://b/c", "http://[::1]:80/*** and http://b/***"),
        ("404: Cannot POST /in/0123-4567-89ab?key=a+b", "404: Cannot POST ***?***"),
        ("404: 0123-4567-89ab is not registered", "404: *** is not registered"),
        ("401: tk_(bell) has expired", "401: *** has expired"),
        ("401: tk_%28bell%29 has expired", "401: *** has expired"),
        ("401: wrong password oak&elm", "401: wrong password ***"),
        (r"401: {\"password\":\"oak\\u0026elm\"}", r"401: {\"password\":\"***\"}"),
        ("401: Authorization: Basic Ym86b2FrJmVsbQ==", "401: Authorization: Basic ***"),
        ("403: topic attic7 is reserved", "403: topic *** is reserved"),
        (r"403: bad signature Zm9v\\/YmFy", "403: bad signature ***"),
        (r'err="Post \"http://b?k=a\\\"b\\\\c\": EOF"', r'err="Post \"http://b/***\": EOF"'),
        ("lookup hooks.example.org: no such host", "lookup hooks.example.org: no such host"),
    ],
)
def test_secrets_are_masked_and_the_exit_status_is_kept(tmp_path: Path, line: str, masked: str) -> None:
    (tmp_path / "0000000a").write_text("https://hooks.example.org/in/0123-4567-89ab?key=a+b")
    (tmp_path / "0000000b").write_text("tk_(bell)")
    (tmp_path / "0000000c").write_text("https://bo:oak%26elm@push.example.org/attic7?v=1&sig=Zm9v%2FYmFy")
    program = ("sh", "-c", 'printf %s "$0" >&2; exit 3', line)
    argv = ("perl", "-e", resource_text("monitoring", "mask_log.pl"), tmp_path, *program)
    result = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert (result.returncode, result.stderr) == (3, masked)
