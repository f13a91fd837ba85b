"""Command output: full disks, closed pipes, and plain spaces for scripts."""

import errno
import io
import os
import subprocess
import sys
from pathlib import Path

import pytest

from nasclustergui.console import terminal
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job
from nasclustergui.console.plan_command import print_plan
from nasclustergui.console.terminal import write_bytes
from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.units import format_size
from tests.support.platforms import needs_full_device

PROGRAM = (sys.executable, "-m", "nasclustergui")
ANSWERS = [["--help"], ["profile", "list"], ["profile", "list", "--json"]]
unix = pytest.mark.skipif(os.name == "nt", reason="Windows has no such pipes")


@pytest.fixture
def home(tmp_path: Path) -> dict[str, str]:
    """The environment of a new user."""
    places = {name: str(tmp_path) for name in ("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME")}
    return {**os.environ, **places, "LANGUAGE": "en"}


@needs_full_device
@pytest.mark.parametrize("words", [*ANSWERS, ["status", "--json", "--nonsense"]])
def test_full_disk_is_reported(words: list[str], home: dict[str, str], tmp_path: Path) -> None:
    with Path("/dev/full").open("w") as full:
        done = subprocess.run([*PROGRAM, *words], stdout=full, stderr=subprocess.PIPE, text=True, env=home, check=False)
    assert done.returncode == (Exit.INVALID if "--nonsense" in words else Exit.FAILED)
    assert done.stderr.startswith("The output could not be written: No space left on device.\n  ")
    assert len(done.stderr.splitlines()) == 2
    assert not list(tmp_path.rglob("bugs.log"))


@unix
@pytest.mark.parametrize("words", ANSWERS)
def test_closed_pipe_is_silent(words: list[str], home: dict[str, str]) -> None:
    reading, writing = os.pipe()
    os.close(reading)
    done = subprocess.run([*PROGRAM, *words], stdout=writing, stderr=subprocess.PIPE, text=True, env=home, check=False)
    os.close(writing)
    assert (done.returncode, done.stderr) == (Exit.FAILED, "")


class FullStream(io.StringIO):
    """A stream on a full disk."""

    def write(self, _text: str) -> int:
        raise OSError(errno.ENOSPC, "No space left on device")


def test_job_continues_when_progress_cannot_be_written(monkeypatch: pytest.MonkeyPatch) -> None:
    def task(job: Job) -> str:
        job.report_progress("Stop volume data")
        return "done"

    monkeypatch.setattr(sys, "stderr", FullStream())
    assert run_job(Job("x"), task) == "done"


def test_redirected_output_has_plain_spaces(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    terminal.print_line(f"{format_size(3 << 30)}\u2009free")
    assert capsys.readouterr().out == "3.0 GiB free\n"
    terminal.print_line("a\u00a0b", keep_nbsp=True)
    assert capsys.readouterr().out == "a\u00a0b\n"
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    terminal.print_line(format_size(3 << 30))
    assert capsys.readouterr().out == "3.0\u00a0GiB\n"


def test_plan_commands_are_printed_verbatim(capsys: pytest.CaptureFixture[str]) -> None:
    step = Step("Move 3\u00a0GiB", "node1", Command(("mv", "a\u00a0b", "c")), "gluster")
    print_plan(Plan("Move 3\u00a0GiB", "lab", (step,)))
    output = capsys.readouterr().out
    assert "Move 3 GiB (cluster lab)" in output
    assert "$ mv 'a\u00a0b' c" in output


def test_multi_line_scripts_are_elided(capsys: pytest.CaptureFixture[str]) -> None:
    script = Command(("perl", "-e", "print 'it';\nexit 1;", "set server web/node1 state drain"))
    steps = tuple(
        Step("Do it", "node1", command, "x") for command in (script, Command(("sh", "-c", "ls $1", "sh", "a")))
    )
    print_plan(Plan("Do it", "lab", steps))
    output = capsys.readouterr().out
    assert "$ perl -e … 'set server web/node1 state drain'\n" in output
    assert "$ sh -c 'ls $1' sh a\n" in output
    assert "--json to see it" in output


def test_value_is_written_byte_for_byte(capfdbinary: pytest.CaptureFixture[bytes]) -> None:
    write_bytes(b"\xff\xc2\xa0\n\n")
    assert capfdbinary.readouterr().out == b"\xff\xc2\xa0\n\n"


@unix
def test_closed_stdout_is_not_an_error(home: dict[str, str]) -> None:
    done = subprocess.run(["sh", "-c", '"$@" >&-', "sh", *PROGRAM, "profile", "list"], stderr=subprocess.PIPE, env=home)
    assert (done.returncode, done.stderr) == (Exit.OK, b"")
