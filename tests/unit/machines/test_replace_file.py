"""The file step in a real shell: whatever fails, the file is the old or the new one, with its owner and mode."""

import os
import signal
import stat
import subprocess
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.text import elide_scripts
from nasclustergui.execution.executor import Executor
from nasclustergui.machines import files
from nasclustergui.machines.scripts import shell
from tests.support.executor_fakes import PROFILE, FakeAudit, FakeDriver, plan

OLD = "port = 1\n"
NEW = "port = 2\nname = 'ä'\n"
MODE = 0o640
OWNER = (12, 34) if os.geteuid() == 0 else (os.geteuid(), os.getegid())


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "conf.d" / "my $app's.conf"
    path.parent.mkdir()
    path.write_text(OLD)
    path.chmod(MODE)
    os.chown(path, *OWNER)
    return path


def step_for(path: Path, content: str = NEW, **options: Any) -> Step:
    return files.replace_file_step("node1", "Write", str(path), content, **options)


def run(command: Command | None, *, cut_at: int | None = None) -> subprocess.CompletedProcess[bytes]:
    assert command is not None
    stdin = command.stdin_with_secret()[:cut_at]
    return subprocess.run(command.argv, input=stdin, capture_output=True, check=False, start_new_session=True)


def hold(conditions: Iterable[Postcondition]) -> bool:
    (condition,) = conditions
    result = run(condition.command)
    return result.returncode == 0 and result.stdout.decode().strip() == condition.args.get("output", "")


def apply(step: Step) -> None:
    result = run(step.command)
    assert (result.returncode, result.stderr) == (0, b"")
    assert hold(step.postconditions)


def undo(step: Step) -> None:
    assert run(step.undo_command).returncode == 0
    assert hold(step.undo_postconditions)


def assert_file(path: Path, content: str, mode: int = MODE) -> None:
    status = path.stat()
    assert path.read_text("utf-8") == content
    assert (stat.S_IMODE(status.st_mode), status.st_uid, status.st_gid) == (mode, *OWNER)


def assert_untouched(path: Path) -> None:
    assert_file(path, OLD)
    assert list(path.parent.iterdir()) == [path]


def backup_of(path: Path) -> Path:
    return path.with_name(f".{path.name}.old~")


@pytest.mark.parametrize("content", [NEW, "", "\0no line feed", "x" * 200_000], ids=len)
def test_the_file_is_replaced_backed_up_and_restored(file: Path, content: str) -> None:
    step = step_for(file, content)
    assert not hold(step.postconditions)
    apply(step)
    assert_file(file, content)
    assert_file(backup_of(file), OLD)
    assert not hold(step.undo_postconditions)
    for _attempt in range(2):
        undo(step)
        assert_file(file, OLD)


def test_a_new_file_is_readable_by_all_and_its_undo_deletes_it(tmp_path: Path) -> None:
    path = tmp_path / "new" / "app.conf"
    step = step_for(path)
    apply(replace(step, command=shell('umask 077; "$@"', *step.command.argv, stdin=step.command.stdin)))
    assert stat.S_IMODE(path.stat().st_mode) == 0o644
    assert stat.S_IMODE(path.parent.stat().st_mode) == 0o755
    undo(step)
    assert not list(path.parent.iterdir())


@pytest.mark.parametrize("secret", ["", "zq1\nzq2"])
def test_input_cut_off_at_every_length_changes_nothing(file: Path, secret: str) -> None:
    command = step_for(file, secret=Secret(secret) or None).command
    for length in range(len(command.stdin_with_secret())):
        result = run(command, cut_at=length)
        assert result.returncode == 1
        assert b"the input is incomplete" in result.stderr
        assert_untouched(file)


def test_each_of_several_files_is_old_or_new_at_every_length(file: Path) -> None:
    second = file.with_name("second")
    step = files.write_files_step("node1", "Write", {str(file): "one\n", str(second): "two\n"})
    for length in range(8):
        assert run(step.command, cut_at=length).returncode == 1
        assert_file(file, OLD if length < 4 else "one\n")
        assert not second.exists()
    apply(step)


def test_a_symbolic_link_stays(file: Path, tmp_path: Path) -> None:
    link = tmp_path / "link"
    link.symlink_to(file.relative_to(tmp_path))
    step = step_for(link)
    apply(step)
    assert_file(file, NEW)
    undo(step)
    assert_file(file, OLD)
    assert link.is_symlink()


def test_a_symbolic_link_can_be_replaced_instead_of_its_target(file: Path, tmp_path: Path) -> None:
    link = tmp_path / "link"
    link.symlink_to(file.relative_to(tmp_path))
    command = files.replace_file_command(str(link), NEW, mode="600", backup_suffix=".old", follow_link=False)
    assert run(command).returncode == 0
    assert_untouched(file)
    assert_file(link, NEW, mode=0o600)
    assert (tmp_path / "link.old").samefile(file)


def test_a_file_that_the_administrator_moved_aside_is_neither_deleted_nor_restored(file: Path) -> None:
    moved = file.rename(f"{file}.old")
    creation = step_for(file, backup_suffix=".old")
    apply(creation)
    undo(creation)
    assert_untouched(moved)

    apply(creation)
    change = step_for(file, "port = 3\n", backup_suffix=".old")
    apply(change)
    undo(change)
    assert file.read_text("utf-8") == NEW


def test_the_preview_hides_only_the_functions_before_a_single_line() -> None:
    line = 'replace_file /etc/hostname echo "$1"'
    script = files.with_replace_file(files.with_restore_file(line))
    assert elide_scripts(str(shell(script, "node1"))) == f"sh -c '… {line}' sh node1"
    assert elide_scripts(str(shell(f"{script}\nsync", "node1"))) == "sh -c … node1"


def test_only_a_regular_file_is_replaced(tmp_path: Path) -> None:
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    assert b"not a regular file" in run(step_for(pipe).command).stderr
    assert pipe.is_fifo()


def test_a_failed_validation_changes_and_reloads_nothing(file: Path) -> None:
    copy = file.with_name("loaded")
    reload = Command(("cp", str(file), str(copy)))
    assert run(step_for(file, validate=("grep", "port = 1"), reload=reload).command).returncode == 1
    assert_untouched(file)
    step = step_for(file, validate=("grep", "port = 2"), reload=reload)
    apply(step)
    assert copy.read_text("utf-8") == NEW
    undo(step)
    assert copy.read_text() == OLD


def test_a_failed_reload_fails_the_step(file: Path) -> None:
    assert run(step_for(file, reload=Command(("false",))).command).returncode == 1
    assert_file(file, NEW)


@pytest.mark.parametrize("ending", [signal.SIGHUP, signal.SIGKILL, None])
@pytest.mark.parametrize("program", ["dd", "cp", "sync", "mv"])
def test_a_lost_session_or_an_error_at_any_stage(file: Path, program: str, ending: signal.Signals | None) -> None:
    """Each call of the program in turn fails, or ends the command's own process group."""
    command = step_for(file).command
    fault = f"kill -{ending.value} 0" if ending else "return 1"
    for call in range(1, 10):
        stand_in = f'{program}() {{ calls=$((calls + 1)); [ $calls != {call} ] || {fault}; command {program} "$@"; }}\n'
        file.write_text(OLD)
        result = run(shell(stand_in + command.argv[2], *command.argv[4:], stdin=command.stdin))
        if result.returncode == 0:
            break
        is_renamed = (program, call) == ("sync", 3)
        assert_file(file, NEW if is_renamed else OLD)
        others = set(file.parent.iterdir()) - {file, backup_of(file)}
        assert ending is signal.SIGKILL or not others
        assert all(path.match(".*~") and not path.stat().st_mode & stat.S_IRWXO for path in others)
    assert call > 1
    assert_file(file, NEW)


def test_a_repetition_keeps_the_backup_and_has_nothing_to_undo(file: Path) -> None:
    step = step_for(file)
    apply(step)
    apply(step)
    undo(step)
    assert_file(file, NEW)
    assert_file(backup_of(file), OLD)
    assert set(map(str, file.parent.iterdir())) == set(files.with_backups(str(file)))
    later = step_for(file, "later")
    apply(later)
    undo(later)
    assert_file(file, NEW)


def test_the_undo_of_a_step_that_did_not_run_changes_nothing(file: Path) -> None:
    undo(step_for(file))
    assert_untouched(file)


def test_a_file_that_was_edited_since_the_plan_is_left_alone(file: Path) -> None:
    assert b"edited since" in run(step_for(file, old="port = 0\n").command).stderr
    assert_untouched(file)
    step = step_for(file, old=OLD, backup_suffix=".orig")
    assert step.file_change is not None
    assert "-port = 1" in step.file_change.diff()
    apply(step)
    apply(step)
    assert_file(Path(f"{file}.orig"), OLD)


def test_a_secret_is_private_and_the_plan_tells_nothing_about_it(file: Path) -> None:
    step = step_for(file, secret=Secret("zq-first"))
    other = step_for(file, secret=Secret("zq-a-longer-one"))
    assert repr(step) == repr(other)
    apply(step)
    assert_file(file, f"{NEW}zq-first\n", mode=0o600)
    undo(step)
    assert_file(file, OLD)


def test_content_that_is_produced_on_the_node(file: Path) -> None:
    script = files.with_replace_file('set -eu; replace_file "$@"')
    assert run(shell(script, str(file), "sh", "-c", "echo half; false")).returncode == 1
    assert run(shell(script, str(file), stdin=b"input of unknown length")).returncode == 1
    assert_untouched(file)
    assert run(shell(script, str(file), "sed", "s/1/3/", str(file))).returncode == 0
    assert_file(file, "port = 3\n")
    assert run(files.replace_file_command(str(file), "abc", filter_argv=("tr", "b", "-"))).returncode == 0
    assert_file(file, "a-c")


def test_cancelling_a_repeated_write_keeps_the_file(file: Path) -> None:
    job = Job("Write")

    class CancellingDriver(FakeDriver):
        def run(self, node: str, command: Command, command_job: Job) -> Result:
            job.cancel()
            command_job.raise_if_cancelled()
            return Result(run(command).returncode, "")

    step = replace(step_for(file, OLD), undo_postconditions=())
    with pytest.raises(Cancelled):
        Executor({"nodes": CancellingDriver()}, FakeAudit(), PROFILE).run(plan(step), job)
    assert file.read_text() == OLD
