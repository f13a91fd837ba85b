"""The command line: argument parsing, exit statuses, Ctrl-C, commands on local files, and never importing Qt."""

import json
import os
import signal
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import pytest

from nasclustergui import __main__ as program
from nasclustergui.cli import main, session
from nasclustergui.cli.arguments import build_parser, language_option
from nasclustergui.console import terminal
from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.job_runner import Interrupted, run_job, run_without_progress
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import (
    AuditFailed,
    Cancelled,
    CommandFailed,
    InvalidInput,
    LockBusy,
    LoginRefused,
    NasError,
    NotConfirmed,
    OutcomeUnknown,
    PlanOutdated,
    ReadOnly,
    ServiceDown,
    StoreError,
    Unreachable,
)
from nasclustergui.core.job import Job
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local import profiles
from nasclustergui.local.audit import AuditEntry, AuditLog

VALID_PROFILE = 'name = "lab"\n[[nodes]]\nname = "node1"\nhost = "10.0.0.1"\n'


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Use a temporary home, so that real profiles and the real audit log are not touched."""
    for name in ("config_dir", "data_dir"):
        monkeypatch.setattr(f"nasclustergui.local.paths.{name}", lambda: tmp_path)
    return tmp_path


@pytest.mark.parametrize("words", [["--cluster", "x", "status"], ["status", "--cluster", "x"]])
def test_global_options_work_before_or_after_command(words: list[str]) -> None:
    options = build_parser(argv=words).parse_args([*words, "--json"])
    assert (options.command, options.cluster, options.json) == ("status", "x", True)


@pytest.mark.parametrize(
    "words",
    [
        ["gluster", "volume", "set", "data"],
        ["gluster", "volume", "nonsense"],
        ["gluster", "volume", "quota", "data", "limit-usage", "/home", "-5MB"],
    ],
)
def test_usage_errors_are_reported_as_json(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as caught:
        program.main([*words, "--json"])
    assert caught.value.code == 2
    told = capsys.readouterr()
    assert set(json.loads(told.out)) == {"error", "hint", "details", "code"}
    assert told.err == ""


def test_options_may_appear_between_positional_arguments() -> None:
    parse = build_parser(argv=["gluster"]).parse_args
    removal = parse(["gluster", "volume", "remove-brick", "data", "replica", "2", "--yes", "n3:/b", "force"])
    assert removal.words == ["replica", "2", "n3:/b", "force"]
    late = parse(["gluster", "volume", "remove-brick", "data", "--json", "n3:/b", "--dry-run", "start"])
    assert late.words == ["n3:/b", "start"]
    resolve = parse(["gluster", "volume", "split-brain", "data", "resolve", "--policy", "bigger-file", "/a", "/b"])
    assert resolve.paths == ["/a", "/b"]


@pytest.mark.parametrize(
    "words", [["gluster", "volume", "list", "x"], ["gluster", "volume", "split-brain", "d", "list", "--y", "/a"]]
)
def test_extra_arguments_are_rejected(words: list[str]) -> None:
    with pytest.raises(SystemExit):
        build_parser(argv=words).parse_args(words)


def test_later_option_wins_and_defaults_do_not_override() -> None:
    parser = build_parser(argv=["gluster"])
    assert parser.parse_args(["--cluster", "x", "gluster", "volume", "list"]).cluster == "x"
    assert parser.parse_args(["--cluster", "x", "gluster", "volume", "list", "--cluster", "y"]).cluster == "y"
    assert parser.parse_args(["gluster", "volume", "list"]).cluster == ""


@pytest.mark.parametrize(
    "words",
    [
        ["nonsense"],
        ["gluster"],
        ["gluster", "volume"],
        ["gluster", "volume", "create", "x"],
        ["gluster", "volume", "stop", "x", "--yes", "--dry-run"],
        ["--language", "xx"],
        ["audit", "list", "-n", "x"],
    ],
)
def test_usage_errors_exit_with_status_2(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as ended:
        program.main(words)
    assert ended.value.code == Exit.INVALID
    assert "usage:" in capsys.readouterr().err


def test_language_is_found_before_parsing() -> None:
    assert language_option(["status", "--language", "de"]) == "de"
    assert language_option(["--language=en"]) == "en"
    assert language_option(["--language"]) is None
    assert language_option([]) is None


@pytest.mark.parametrize(
    ("error", "code"),
    [
        (CommandFailed("n", "c", 1, "no"), 1),
        (LockBusy("n", "c", 1, "no"), 1),
        (PlanOutdated("x"), 1),
        (InvalidInput("x"), 2),
        (Unreachable("n"), 3),
        (LoginRefused("n", "x"), 3),
        (ServiceDown("x"), 3),
        (StoreError("x"), 3),
        (ReadOnly("x"), 4),
        (NotConfirmed("x"), 4),
        (AuditFailed("x"), 4),
        (Cancelled(), 5),
        (OutcomeUnknown("x"), 6),
    ],
)
def test_exit_statuses(error: BaseException, code: int) -> None:
    assert exit_code(error) == code


def fail_with(monkeypatch: pytest.MonkeyPatch, error: BaseException) -> None:
    def fail(options: Any) -> Exit:
        raise error

    monkeypatch.setattr(session, "status", fail)


def test_errors_are_printed_to_stderr_or_as_json(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    fail_with(monkeypatch, Unreachable("node1", "no route", hint="Check the cable.", details="errno 113"))
    assert program.main(["status"]) == Exit.UNREACHABLE
    said = capsys.readouterr()
    assert said.out == ""
    assert said.err == "node1: no route\n  Check the cable.\n  | errno 113\n"
    assert program.main(["status", "--json"]) == Exit.UNREACHABLE
    assert json.loads(capsys.readouterr().out) == {
        "error": "node1: no route",
        "hint": "Check the cable.",
        "details": "errno 113",
        "code": "unreachable",
    }


def test_unexpected_exception_is_reported_as_bug(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    fail_with(monkeypatch, ZeroDivisionError("oops"))
    assert program.main(["status"]) == Exit.BUG
    said = capsys.readouterr().err
    assert "This is a bug" in said
    assert "ZeroDivisionError: oops" in said


@pytest.mark.parametrize(
    ("error", "code", "told"),
    [(Interrupted(Exit.TERMINATED), 143, ""), (KeyboardInterrupt(), 130, "Cancelled.\n"), (Cancelled(), 5, "")],
)
def test_interruptions_are_reported_once(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], error: BaseException, code: int, told: str
) -> None:
    """Code that raises Interrupted has already printed a message."""
    fail_with(monkeypatch, error)
    assert program.main(["status"]) == code
    assert capsys.readouterr().err == told


def test_cluster_selection(home: Path) -> None:
    with pytest.raises(InvalidInput, match="No cluster is selected"):
        session.selected_profile_file("")
    profiles.save_profile(profiles.load_profile(_write_profile(home / "a.toml")))
    assert profiles.load_profile(session.selected_profile_file("")).name == "lab"
    assert profiles.load_profile(session.selected_profile_file("lab")).name == "lab"
    assert profiles.load_profile(session.selected_profile_file(str(home / "a.toml"))).name == "lab"
    profiles.save_profile(profiles.load_profile(home / "a.toml"))
    with pytest.raises(InvalidInput) as error:
        session.selected_profile_file("")
    assert "lab, lab" in error.value.hint


def _write_profile(path: Path, text: str = VALID_PROFILE) -> Path:
    path.write_text(text)
    return path


def test_profile_check(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    good = _write_profile(home / "good.toml")
    assert program.main(["profile", "check", str(good)]) == Exit.OK
    assert "lab, 1 node, no problem" in capsys.readouterr().out
    bad = _write_profile(home / "bad.toml", VALID_PROFILE.replace("10.0.0.1", "a b") + 'role = "king"')
    assert program.main(["profile", "check", str(bad)]) == Exit.INVALID
    out = capsys.readouterr().out
    assert "nodes[0].host: “a b” is not a valid host" in out
    assert "nodes[0].role" in out
    assert program.main(["profile", "check", str(bad), "--json"]) == Exit.INVALID
    fields = [p["field"] for p in json.loads(capsys.readouterr().out)["problems"]]
    assert fields == ["nodes[0].host", "nodes[0].role"]
    assert program.main(["profile", "check", str(home / "none")]) == Exit.INVALID
    assert "does not exist" in capsys.readouterr().err


def test_profile_list(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (home / "clusters").mkdir()
    _write_profile(home / "clusters" / "a.toml")
    _write_profile(home / "clusters" / "b.toml", "x")
    assert program.main(["profile", "list", "--json"]) == Exit.OK
    listed = json.loads(capsys.readouterr().out)
    assert [entry["cluster"] for entry in listed] == ["lab", None]
    assert "not valid TOML" in listed[1]["error"]
    program.main(["profile", "list"])
    assert "a.toml" in capsys.readouterr().out


def test_audit_verify_and_show(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    log = AuditLog(home / "audit.jsonl")
    for n, name in enumerate(("lab", "other", "lab")):
        log.write(
            AuditEntry(
                kind="result",
                cluster=name,
                plan="p",
                title="Stop",
                step=n,
                steps=3,
                node="node1",
                command=f"gluster stop v{n}",
                undo=n == 2,
            )
        )
    assert program.main(["audit", "verify"]) == Exit.OK
    assert "3 entries, intact" in capsys.readouterr().out
    assert program.main(["audit", "list", "--cluster", "lab", "-n", "1"]) == Exit.OK
    (line,) = capsys.readouterr().out.splitlines()
    assert line.endswith("node1  result  undo  $ gluster stop v2")
    program.main(["audit", "list", "--json", "--cluster", "other"])
    assert [entry["step"] for entry in json.loads(capsys.readouterr().out)] == [1]
    log.path.write_text(log.path.read_text().replace("v1", "v9"))
    assert program.main(["audit", "verify"]) == Exit.FAILED
    assert "line 2: The line was modified" in capsys.readouterr().out
    assert program.main(["audit", "verify", "--json", "--file", str(log.path)]) == Exit.FAILED
    assert json.loads(capsys.readouterr().out)["broken_line"] == 2


def test_audit_verify_reports_crash(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    log = AuditLog(home / "audit.jsonl")
    log.path.write_text('{"half":')
    log.write(AuditEntry("start", "lab"))
    assert program.main(["audit", "verify"]) == Exit.OK
    assert "1 line was truncated" in capsys.readouterr().out


def test_run_job_returns_result_or_reraises_error() -> None:
    assert run_job(Job("x"), lambda job: job.title) == "x"

    def fail(job: Job) -> None:
        raise NasError("no")

    with pytest.raises(NasError, match="no"):
        run_job(Job("x"), fail)


@pytest.mark.skipif(os.name == "nt", reason="Windows sends no signals")
@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, Exit.INTERRUPTED), (signal.SIGTERM, Exit.TERMINATED)])
def test_signal_cancels_job_and_waits_for_rollback(
    number: signal.Signals, code: Exit, capsys: pytest.CaptureFixture[str]
) -> None:
    done: list[str] = []

    def task(job: Job) -> None:
        os.kill(os.getpid(), number)
        try:
            job.sleep(30.0)
        finally:
            done.append("undone")

    with pytest.raises(Interrupted) as stopped:
        run_job(Job("x"), task)
    assert stopped.value.exit_code is code
    assert done == ["undone"]
    assert "Cancelling" in capsys.readouterr().err


@pytest.mark.skipif(os.name == "nt", reason="Windows sends no signals")
def test_second_ctrl_c_exits_immediately(capsys: pytest.CaptureFixture[str]) -> None:
    never = threading.Event()

    def stubborn(job: Job) -> None:
        os.kill(os.getpid(), signal.SIGINT)
        try:
            job.sleep(30.0)
        finally:
            os.kill(os.getpid(), signal.SIGINT)
            never.wait(30.0)

    with pytest.raises(Interrupted):
        run_job(Job("x"), stubborn)
    never.set()
    assert "Interrupted before completion" in capsys.readouterr().err


@pytest.mark.skipif(os.name == "nt", reason="Windows sends no signals")
def test_job_that_succeeds_despite_ctrl_c_returns_result() -> None:
    def task(job: Job) -> str:
        os.kill(os.getpid(), signal.SIGINT)
        while not job.cancelled:
            threading.Event().wait(0.01)
        return "done"

    assert run_job(Job("x"), task) == "done"


def test_each_step_is_printed_once(capsys: pytest.CaptureFixture[str]) -> None:
    def task(job: Job) -> None:
        job.step_number = 1
        job.step_count = 1
        job.report_progress("Stop volume data", 0.5)

    run_job(Job("x"), task)
    assert capsys.readouterr().err == "Step 1 of 1: Stop volume data\n"
    run_without_progress("x", task)
    assert capsys.readouterr().err == ""


def test_password_prompt_requires_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    question = LoginPrompt(PromptKind.PASSWORD, "Password for a on b", "a@b")
    monkeypatch.setattr(terminal, "is_interactive", lambda: False)
    assert terminal.ask_secret(question) is None
    monkeypatch.setattr(terminal, "is_interactive", lambda: True)
    asked: list[str] = []
    monkeypatch.setattr("getpass.getpass", lambda prompt: (asked.append(prompt), "pw")[1])
    answer = terminal.ask_secret(question)
    assert answer is not None
    assert isinstance(answer.secret, Secret)
    assert (answer.secret.reveal(), answer.remember, asked) == ("pw", False, ["Password for a on b: "])
    monkeypatch.setattr("getpass.getpass", lambda prompt: "")
    assert terminal.ask_secret(question) is None


def test_end_of_input_gives_empty_answer(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    def end() -> str:
        raise EOFError

    monkeypatch.setattr("builtins.input", end)
    assert terminal.ask_line("Type x: ") == ""
    assert capsys.readouterr().err == "Type x: "


def run_python(code: str, *words: str, **more: Any) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-c", code, *words], capture_output=True, text=True, check=False, encoding="utf-8", **more
    )


def test_command_line_imports_neither_qt_nor_network_libraries() -> None:
    code = (
        "import sys, nasclustergui.__main__, nasclustergui.cli.arguments, nasclustergui.cli.files\n"
        "print([m for m in ('PySide6', 'paramiko', 'grpc', 'keyring', 'numpy', 'pyqtgraph') if m in sys.modules])\n"
        "import nasclustergui.cli.session, nasclustergui.session.session\n"
        "import nasclustergui.subsystems.gluster.volumes.cli\n"
        "print([m for m in ('PySide6', 'paramiko', 'grpc', 'keyring', 'numpy', 'pyqtgraph') if m in sys.modules])\n"
    )
    assert run_python(code).stdout.split("\n")[:2] == ["[]", "[]"]


def test_unencodable_names_are_escaped() -> None:
    code = (
        "from nasclustergui.console import terminal\nterminal.configure_streams()\n"
        "terminal.print_line('n\\udcff \\U0001f5c4')\nterminal.print_json({'a': 'n\\udcff'})"
    )
    done = run_python(code, env={**os.environ, "PYTHONIOENCODING": "ascii"})
    assert done.stdout.splitlines()[0] == r"n\udcff \U0001f5c4"
    assert json.loads("\n".join(done.stdout.splitlines()[1:])) == {"a": "n\udcff"}


def test_closed_pipe_exits_without_message(tmp_path: Path) -> None:
    code = (
        "import sys\nfrom nasclustergui.cli import main, files\nfrom argparse import Namespace\n"
        "from nasclustergui.console.terminal import print_line\n"
        "def loud(options):\n    for n in range(100000): print_line(str(n))\n"
        "files.audit = loud\nsys.exit(main.run(Namespace(command='audit', json=False, recording='', at='')))"
    )
    reader = subprocess.Popen(
        [sys.executable, "-c", code], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, encoding="utf-8"
    )
    assert reader.stdout is not None
    assert reader.stderr is not None
    reader.stdout.readline()
    reader.stdout.close()
    assert reader.wait() == Exit.FAILED
    assert reader.stderr.read() == ""
    reader.stderr.close()


def test_runs_as_module(tmp_path: Path) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "nasclustergui", "--cluster", str(tmp_path / "none.toml"), "status", "--json"],
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, "LANGUAGE": "en"},
    )
    assert done.returncode == Exit.INVALID
    assert "does not exist" in json.loads(done.stdout)["error"]
    assert main.run  # The function that the program calls.


def test_paramiko_is_loaded_without_invoke() -> None:
    code = "import sys, nasclustergui.remote.ssh.lean_paramiko, paramiko; print('invoke' in sys.modules)"
    assert run_python(code).stdout.split() == ["False"]


def test_docker_library_loads_after_failed_import() -> None:
    code = """
import sys
from nasclustergui.remote.docker.client import load_client_class as load

class Full:
    def find_spec(self, name, path=None, target=None):
        if name == "requests.sessions":
            sys.meta_path.remove(self)
            raise MemoryError

sys.meta_path.insert(0, Full())
try:
    load()
except MemoryError:
    print(load().__name__)
"""
    assert run_python(code).stdout.split() == ["TunnelledClient"]


def test_missing_audit_file_is_not_called_intact(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert program.main(["audit", "verify", "--file", str(home / "typo.jsonl")]) == Exit.INVALID
    assert "does not exist" in capsys.readouterr().err


def test_interrupted_status_check_is_not_a_bug(
    home: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def terminate(*_args: object) -> None:
        raise Interrupted(Exit.TERMINATED)

    monkeypatch.setattr("nasclustergui.cli.check.run_job", terminate)
    assert program.main(["status", "--check"]) == Exit.TERMINATED
    assert capsys.readouterr() == ("", "")


def test_exit_with_a_message_is_a_failure() -> None:
    code = "import sys, nasclustergui.__main__ as m; m._run_command = lambda _: sys.exit('gave up'); m.main()"
    result = subprocess.run([sys.executable, "-c", code, "status"], capture_output=True, text=True)
    assert (result.returncode, result.stderr.strip()) == (1, "gave up")
