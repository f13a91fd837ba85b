"""Configuration files are read and written by the real scripts."""

import subprocess
from base64 import b64encode
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.machines.config_copy import copy_steps, read_config_files, read_differing_files, replace_words
from tests.support.platforms import needs_linux

KEY = b"-----BEGIN PRIVATE KEY-----\n\xff"


def run(command: Command, _job: object = None) -> Result:
    done = subprocess.run(command.argv, input=command.stdin_with_secret(), capture_output=True, check=False)
    return Result(done.returncode, done.stdout.decode(), done.stderr.decode())


NODE: Any = SimpleNamespace(name="node1", run=run)


@needs_linux("the tools of a node")
def test_files_are_copied_exactly_and_keys_stay_secret(tmp_path: Path) -> None:
    contents = {"empty": b"", "with blank.cfg": b"text", "web.pem": KEY}
    for name, content in {**contents, ".web.pem.old~": b"backup"}.items():
        (tmp_path / name).write_bytes(content)
    read = read_config_files(NODE, [str(tmp_path), str(tmp_path / "missing")], Job("read"))
    copies = {str(tmp_path / "copy" / Path(path).name): file for path, file in read.items()}
    for step in copy_steps("node2", copies, source="node1"):
        assert KEY not in step.command.stdin
        assert run(step.command).status == 0
    assert {file.name: file.read_bytes() for file in (tmp_path / "copy").iterdir()} == contents
    assert (tmp_path / "copy/web.pem").stat().st_mode & 0o007 == 0
    assert read_differing_files(NODE, copies, Job("read")) == {}


@pytest.mark.parametrize(("path", "ending"), [(b"/etc/a/key", ""), (b"/etc/a/../other", "@end\n")])
def test_unexpected_output_is_refused_and_not_shown(path: bytes, ending: str) -> None:
    output = f"@file 600 root root {b64encode(path).decode()} c2VjcmV0\n{ending}"
    node: Any = SimpleNamespace(name="node1", run=lambda *_args: Result(0, output))
    with pytest.raises(UnexpectedOutput) as raised:
        read_config_files(node, ["/etc/a"], Job("read"))
    assert "c2VjcmV0" not in raised.value.details


def test_only_whole_words_are_replaced() -> None:
    swapped = replace_words("10.0.0.1:80 10.0.0.10 10.0.0.2", {"10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.1"})
    assert swapped == "10.0.0.2:80 10.0.0.10 10.0.0.1"
