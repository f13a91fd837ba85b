"""The test runner: retrying, resuming, and counting results so that no failure looks like a pass."""

import math
import os
import signal
import subprocess
import sys
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

import pytest

from tests.tools import run_tests, runner, selection, time_limit
from tests.tools.history import History, Outcome
from tests.tools.parts import GUESTS, PYTEST, Part, parts
from tests.tools.progress import Progress
from tests.tools.results import PartResult, result_of_exit_status, result_of_report
from tests.tools.tiers import Tier

pytestmark = pytest.mark.usefixtures("folders")


def history() -> History:
    return History(run_tests.FOLDER)


def run(part: Part) -> PartResult:
    return runner.run_all([part], history())[part.name]


def run_with_retry(wanted: list[Part]) -> dict[str, PartResult]:
    return runner.run_with_retry(wanted, history())


def report(folder: Path, **numbers: int) -> Path:
    path = folder / "report.xml"
    words = " ".join(f'{name}="{n}"' for name, n in numbers.items())
    path.write_text(f"<testsuites><testsuite {words}/></testsuites>")
    return path


def test_the_report_is_counted(tmp_path: Path) -> None:
    path = report(tmp_path, tests=10, failures=2, errors=1, skipped=3)
    assert result_of_report(path, 1) == PartResult(passed=4, failed=3, skipped=3)


def test_a_run_that_failed_without_a_failed_test_is_a_failure(tmp_path: Path) -> None:
    path = report(tmp_path, tests=10, failures=0, errors=0, skipped=0)
    assert result_of_report(path, 0) == PartResult(passed=10)
    assert result_of_report(path, 2) == PartResult(passed=10, failed=1)
    assert result_of_report(tmp_path / "missing.xml", 0) == PartResult(failed=1)


def test_other_parts_count_as_one() -> None:
    assert [result_of_exit_status(code) for code in (0, 1, 77, -9)] == [
        PartResult(1),
        PartResult(0, 1),
        PartResult(0, 0, 1),
        PartResult(0, 1),
    ]


def test_part_that_times_out_is_stopped_and_fails(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(runner, "clean_up", lambda: ["t1-x"])
    part = Part("slow", (sys.executable, "-c", "import time; time.sleep(60)"), limit=0.5)
    assert run(part) == PartResult(failed=1)
    printed = capfd.readouterr().out
    assert "Timed out after" in printed
    assert "Removed the leftover lab t1-x" in printed


@pytest.fixture
def folders(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Redirect reports and output to a temporary folder, and disable the lab cleanup."""
    monkeypatch.setattr("tests.tools.parts.REPORTS", tmp_path)
    monkeypatch.setattr(runner, "OUTPUT_LOGS", tmp_path)
    monkeypatch.setattr(run_tests, "FOLDER", tmp_path / "results")
    monkeypatch.setattr(run_tests, "ROOT", tmp_path)
    monkeypatch.setattr(run_tests, "lab_obstacle", str)
    monkeypatch.setattr(runner, "clean_up", list)
    # the plugins load Qt, which these trivial tests do not need
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    return tmp_path


def python(name: str, code: str) -> Part:
    return Part(name, (sys.executable, "-c", code))


def test_output_of_parallel_parts_is_not_interleaved(folders: Path, capfd: pytest.CaptureFixture[str]) -> None:
    """Each part continues only after the other has started."""
    code = """
import pathlib, sys, time
mine, other = (pathlib.Path(FOLDER, name) for name in NAMES)
print(mine.name, 1, flush=True)
mine.touch()
while not other.exists(): time.sleep(0.01)
print(mine.name, 2)
"""
    wanted = [
        python(a, f"FOLDER = {str(folders)!r}; NAMES = {(a, b)!r}\n{code}") for a, b in (("one", "two"), ("two", "one"))
    ]
    assert runner.run_all(wanted, history(), at_once=2) == {"one": PartResult(1), "two": PartResult(1)}
    printed = capfd.readouterr().out
    for name in ("one", "two"):
        assert f"── {name}\n{name} 1\n{name} 2\n── {name}: 1 passed, 0 failed, 0 skipped" in printed


def test_part_can_be_interrupted_even_if_the_runner_ignores_sigint(folders: Path) -> None:
    """Shells start background jobs with SIGINT ignored, and child processes inherit that."""
    code = f"""
import pathlib, time
try: time.sleep(60)
except KeyboardInterrupt: pathlib.Path({str(folders)!r}, "took its lab down").touch()
"""
    ours = signal.signal(signal.SIGINT, signal.SIG_IGN)
    try:
        assert run(Part("slow", (sys.executable, "-c", code), limit=1.0)) == PartResult(failed=1)
        assert signal.getsignal(signal.SIGINT) is signal.SIG_IGN
    finally:
        signal.signal(signal.SIGINT, ours)
    assert (folders / "took its lab down").exists()


@pytest.mark.skipif(sys.platform != "linux", reason="others have no sessions with priorities")
def test_cpu_bound_part_runs_with_lower_priority(folders: Path, capfd: pytest.CaptureFixture[str]) -> None:
    code = """
import os, time
while os.getpriority(os.PRIO_PROCESS, 0) != 2: time.sleep(0.01)
time.sleep(0.1)
print("nice", open("/proc/self/autogroup").read().split()[-1])
"""
    assert run(replace(python("one", code), cpu_bound=True)) == PartResult(1)
    assert "nice 2" in capfd.readouterr().out


def test_only_lab_parts_are_retried(folders: Path, capfd: pytest.CaptureFixture[str]) -> None:
    def fails_once(name: str) -> Part:
        marker = f"pathlib.Path({str(folders)!r}, {name.replace('/', '-')!r})"
        return python(name, f"import pathlib, sys; p = {marker}; there = p.exists(); p.touch(); sys.exit(not there)")

    wanted = [fails_once("lab/x"), fails_once("lint")]
    assert run_with_retry(wanted) == {"lab/x": PartResult(1), "lint": PartResult(failed=1)}
    assert "lab/x failed and is run again; its first report is kept" in capfd.readouterr().out


def test_failure_that_depends_on_the_order_stays_failed(folders: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner, "ROOT", folders)
    (folders / "test_first.py").write_text("import os\ndef test_a(): os.environ['LEFT'] = '1'\n")
    (folders / "test_second.py").write_text("import os\ndef test_b(): assert 'LEFT' not in os.environ\n")
    part = Part("unit", PYTEST, ("test_first.py", "test_second.py"))
    assert run_with_retry([part]) == {"unit": PartResult(passed=1, failed=1)}


@pytest.mark.parametrize(
    "crash", ["os.kill(os.getpid(), 9)", "os._exit(1)", "atexit.register(os.kill, os.getpid(), 9)"]
)
def test_crash_of_a_lab_part_is_not_retried(folders: Path, monkeypatch: pytest.MonkeyPatch, crash: str) -> None:
    monkeypatch.setattr(runner, "ROOT", folders)
    (folders / "test_crash.py").write_text(
        "import atexit, os, pathlib\ntried = pathlib.Path('tried')\n"
        f"def test_a():\n    if not tried.exists():\n        tried.touch()\n        {crash}\n"
    )
    assert run_with_retry([Part("lab/x", PYTEST, ("test_crash.py",))])["lab/x"].failed == 1


def test_the_summary_names_tests_that_passed_at_the_second_try(
    folders: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(runner, "ROOT", folders)
    part = Part("lab/x", PYTEST, ("test_mixed.py",), has_long_tests=True)
    monkeypatch.setattr(selection, "parts", lambda: [part])
    (folders / "test_mixed.py").write_text(
        "import pathlib, pytest\ntried = pathlib.Path('tried')\n"
        "def test_flaky():\n    there = tried.exists()\n    tried.touch()\n    assert there\n"
        "def test_good(): pass\n"
        "def test_bad(): assert False\n"
        "@pytest.mark.long\ndef test_long(): pass\n"
    )
    assert run_tests.main([]) == 1
    lines = capfd.readouterr().out.splitlines()
    assert [line for line in lines if "second attempt" in line] == [
        "Passed on the second attempt: test_mixed::test_flaky"
    ]
    assert lines[-1] == "2 passed, 1 failed, 0 skipped"
    assert runner.tests_with_outcome(part.report, passed=False) == {"test_mixed::test_flaky", "test_mixed::test_bad"}


@pytest.mark.skipif(sys.platform != "linux", reason="the lab needs Linux")
def test_lab_part_is_forked_preloaded_and_cleans_up_on_timeout(folders: Path) -> None:
    (folders / "test_quick.py").write_text(
        "import os, sys\n"
        "def test_a(): assert 'nasclustergui.window.main_window' in sys.modules and os.getsid(0) == os.getpid()\n"
        "def test_b(): assert not os.environ['QT_QPA_PLATFORM']\n"
    )
    (folders / "test_slow.py").write_text(
        "import pathlib, time\n"
        "def test_c():\n"
        "    try: pathlib.Path('begun').touch(); time.sleep(60)\n"
        "    finally: pathlib.Path('down').touch()\n"
    )
    with patch.object(runner, "ROOT", folders):
        assert run(Part("lab/quick", runner.LAB_PYTEST, ("test_quick.py",))) == PartResult(passed=1, failed=1)
        with patch.object(runner.RunningPart, "timed_out", property(lambda _self: (folders / "begun").exists())):
            assert run(Part("lab/slow", runner.LAB_PYTEST, ("test_slow.py",))) == PartResult(failed=1)
    assert (folders / "down").exists()


def test_total_is_one_plain_line() -> None:
    assert str(PartResult(1, 2, 3) + PartResult(10, 0, 1)) == "11 passed, 2 failed, 4 skipped"


@pytest.mark.skipif(sys.platform != "linux", reason="the lab needs Linux")
def test_only_labs_of_exited_processes_are_stale(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    from tests.tools import stale_labs  # the lab's modules only work on Linux

    labs = tmp_path / "labs"
    networks = tmp_path / "netns"
    monkeypatch.setattr(stale_labs, "BASE", labs)
    monkeypatch.setattr(stale_labs, "NETNS_DIR", networks)
    assert stale_labs.stale_labs() == []
    gone = 2**22 + 1  # above the largest possible process id
    for name in (f"t{gone}-a", stale_labs.process_lab_name("mine"), "lead", "t-1"):
        (labs / name).mkdir(parents=True)
    networks.mkdir()
    (networks / f"naslab.t{gone}-b.hub").touch()
    (networks / "naslab.office.n1").touch()
    assert stale_labs.stale_labs() == [f"t{gone}-a", f"t{gone}-b"]
    early = labs / stale_labs.process_lab_name("mine")
    os.utime(early, (0, 0))  # older than the process with that id, so it belongs to an earlier process
    assert early.name in stale_labs.stale_labs()


def test_single_subpart_may_have_virtual_machines() -> None:
    names = [part.name for part in parts() if part.exclusive_use == GUESTS and "fault_campaign" in part.name]
    assert names == ["lab/fault_campaign/drbd"]


def test_parts_with_virtual_machines_run_one_at_a_time() -> None:
    first, second, *_others = (part for part in parts() if part.exclusive_use == GUESTS)
    plain = Part("plain", ())
    assert runner.next_part([second, plain], running=[first]) == plain
    assert runner.next_part([second], running=[first]) is None
    assert runner.next_part([second], running=[plain]) == second


@pytest.mark.parametrize("ending", ["SIGKILL", "SIGINT"])
def test_interrupted_run_loses_only_the_running_part(folders: Path, ending: str) -> None:
    """The second part ends the runner as soon as the first has its record."""
    record = run_tests.FOLDER / "first.json"
    second = f"until [ -e {record} ]; do sleep 0.05; done; kill -{signal.Signals[ending].value} $PPID"
    code = f"""
from pathlib import Path
from tests.tools import run_tests, runner, selection
from tests.tools.parts import Part
runner.OUTPUT_LOGS = run_tests.FOLDER = Path({str(run_tests.FOLDER)!r})
runner.clean_up = list
selection.parts = lambda: [Part("first", ("true",)), Part("second", ("sh", "-c", {second!r}))]
raise SystemExit(run_tests.main(["all"]))
"""
    ended = subprocess.run([sys.executable, "-c", code], cwd=runner.ROOT, capture_output=True, check=False)
    assert ended.returncode == {"SIGKILL": -9, "SIGINT": 130}[ending]
    outcomes = [history().last_run(Part(name, ())).outcome for name in ("first", "second")]
    assert outcomes == [Outcome.PASSED, Outcome.NOT_RUN]


def test_resume_runs_what_the_status_lists(monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]) -> None:
    wanted = [Part("good", ("true",)), Part("new", ("true",)), Part("bad", ("false",))]
    monkeypatch.setattr(selection, "parts", lambda: wanted)
    assert run_tests.main(["good", "bad"]) == 1
    assert "0 of 2 parts done, about 1 min left" in capfd.readouterr().out
    assert run_tests.main(["all", "--status"]) == 0
    rows = [" ".join(line.split()[:3]) for line in capfd.readouterr().out.splitlines()]
    assert rows == ["done good passed", "owed bad failed", "owed new never", "2 of 3"]
    assert run_tests.main(["all", "--resume"]) == 1
    assert [line.split()[0] for line in capfd.readouterr().out.splitlines() if "started" in line] == ["bad", "new"]


def test_no_part_starts_after_the_limit(monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]) -> None:
    """The first part takes two minutes by the test's clock."""
    wanted = [Part(name, ("true",), exclusive_use=GUESTS) for name in ("first", "second")]
    monkeypatch.setattr(selection, "parts", lambda: wanted)
    monkeypatch.setattr(runner.time, "monotonic", lambda: 120 if (run_tests.FOLDER / "first.json").exists() else 0)
    assert run_tests.main(["all", "--minutes", "1"]) == 0
    assert "Not started within the time limit: 1 of 2 parts" in capfd.readouterr().out
    assert history().owed(wanted) == wanted[1:]


@pytest.mark.parametrize(("first_test", "status"), [("pass", 0), ("assert False", 1)])
def test_budget_stops_a_part_and_counts_only_its_earlier_failures(
    folders: Path, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str], first_test: str, status: int
) -> None:
    (folders / "test_endless.py").write_text(
        "import pathlib, time\n"
        f"def test_a(): {first_test}\n"
        "def test_b():\n"
        f"    try: pathlib.Path({str(folders / 'begun')!r}).touch(); time.sleep(60)\n"
        "    except KeyboardInterrupt: assert False\n"
    )
    command = (*PYTEST, "-p", "tests.conftest", "-c", os.devnull)
    endless = Part("endless", command, (str(folders / "test_endless.py"),), tier=Tier.ALL, exclusive_use=GUESTS)
    later = Part("later", ("true",), tier=Tier.ALL, exclusive_use=GUESTS)
    monkeypatch.setattr(selection, "parts", lambda: [Part("lint", ("true",)), endless, later])
    monkeypatch.setattr(run_tests, "select_for_budget", lambda *_: [endless, later])
    monkeypatch.setattr(time_limit, "time", SimpleNamespace(monotonic=lambda: math.inf if begun.exists() else 0))
    begun = folders / "begun"
    assert run_tests.main(["budget", "--minutes", "30"]) == status
    lines = capfd.readouterr().out.splitlines()
    assert "Stopped at the end of the time budget (1): endless." in lines
    assert "Left to `./run test all` (1): later." in lines
    assert lines[-1] == f"0 passed, {status} failed, 0 skipped"
    assert history().last_run(endless).outcome is (Outcome.FAILED if status else Outcome.NOT_RUN)


def test_budget_passes_over_a_part_that_would_not_end_in_time(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    large, small = (Part(name, ("true",), tier=Tier.ALL) for name in ("large", "small"))
    history().record(large, PartResult(1), seconds=590)
    history().record(small, PartResult(1), seconds=60)
    monkeypatch.setattr(selection, "parts", lambda: [large, small])
    assert run_tests.main(["budget", "--minutes", "10"]) == 0
    printed = capfd.readouterr().out
    assert "── small: 1 passed" in printed
    assert "Left to `./run test all` (1): large." in printed


def test_budget_keeps_time_for_a_second_attempt(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time_limit, "time", SimpleNamespace(monotonic=lambda: 0))
    budget = time_limit.Budget(deadline=600)
    assert budget.allows_start(400)
    budget.reserve_retry(300)
    assert not budget.allows_start(400)
    assert time_limit.Budget(deadline=-1).allows_retry()
    assert not time_limit.TimeLimit(deadline=-1).allows_retry()


@pytest.mark.parametrize("words", [["budget"], ["budget", "unit", "--minutes", "5"]])
def test_budget_needs_minutes_and_nothing_else(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert run_tests.main(words) == 2
    assert "needs --minutes" in capsys.readouterr().err


@pytest.mark.parametrize(("ci", "total"), [("", PartResult(1, skipped=1)), ("true", PartResult(1, failed=1))])
def test_without_a_lab_the_rest_runs_and_only_ci_fails(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str], ci: str, total: PartResult
) -> None:
    wanted = [Part("lint", ("true",)), Part("lab/x", ("true",))]
    monkeypatch.setattr(selection, "parts", lambda: wanted)
    monkeypatch.setattr(run_tests, "lab_obstacle", lambda: "the lab needs root")
    monkeypatch.setenv("CI", ci)
    assert run_tests.main([]) == total.failed
    lines = capfd.readouterr().out.splitlines()
    assert "Left out, because the lab needs root: lab/x." in lines
    assert lines[-1] == str(total)
    assert history().owed(wanted) == wanted[1:]


def test_time_left_follows_the_speed_of_the_machine() -> None:
    progress = Progress(dict.fromkeys("abcde", 300.0))
    assert progress.seconds_left({"a": 100, "b": 100}) == 650
    progress.finish("a", 900)
    assert progress.seconds_left({"b": 200, "c": 0}) == 1100


@pytest.mark.parametrize("option", ["--shard=0/4", "--shard=5/4", "--shard=2", "--minutes=0", "--minutes=nan"])
def test_invalid_option_is_refused(option: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        run_tests.main(["all", option])
    assert f"“{option.partition('=')[2]}” is not" in capsys.readouterr().err


def test_programs_of_a_test_can_be_ended_under_nohup(folders: Path) -> None:
    test = folders / "test_hangup.py"
    test.write_text("import subprocess\ndef test_a(): assert subprocess.call(['sh', '-c', 'kill -HUP $$']) == -1\n")
    assert run(Part("unit", ("nohup", *PYTEST, "-p", "tests.conftest", "-c", os.devnull), (str(test),))) == PartResult(
        1
    )
