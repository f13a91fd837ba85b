"""The command line on a recording: read-only commands work at any point in time, and changes are refused."""

import json
import re
import time
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.__main__ import main
from nasclustergui.cli.arguments import build_parser
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core import clock
from tests.support.recording_scenes import FAILS, recording


@pytest.fixture(scope="module")
def file(tmp_path_factory: pytest.TempPathFactory) -> str:
    return str(recording(tmp_path_factory.mktemp("recording") / "office.nasrec"))


def status(file: str, capsys: pytest.CaptureFixture[str], at: str) -> dict[str, object]:
    assert main(["--recording", file, "--at", at, "status", "--json"]) == Exit.OK
    data: dict[str, object] = json.loads(capsys.readouterr().out)
    return data


def test_status_reflects_selected_time(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    before = status(file, capsys, "03:05")
    after = status(file, capsys, "03:11")
    assert (before["verdict"], after["verdict"]) == ("Healthy", "Act now")
    assert (before["severity"], after["severity"]) == ("ok", "critical")
    assert after["read_at"] == FAILS + 60
    assert all(node["online"] for node in after["nodes"])
    assert abs(clock.wall_time() - time.time()) < 5


def test_directory_is_played_as_one_recording(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--recording", str(Path(file).parent), "gluster", "volume", "list"]) == Exit.OK
    said = capsys.readouterr()
    assert "data" in said.out
    assert "Recording at 12 Mar 03:30:00" in said.err.replace(" 2026", "")


def test_check_exits_with_status_of_selected_time(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--recording", file, "--at", "03:05", "status", "--check"]) == 0
    assert capsys.readouterr() == ("", "")
    assert main(["--recording", file, "--at", "03:11", "status", "--check"]) == 2


def test_changes_are_refused(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    stop = ["gluster", "volume", "stop", "data"]
    assert main(["--recording", file, *stop, "--yes", "--confirm", "data"]) not in (Exit.OK, Exit.BUG)
    assert "This is a recording from 12 Mar" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["--at", "17:00", "status"], "The recording covers 12 Mar .*03:00:00 to 12 Mar .*03:30:00"),
        (["--cluster", "lab", "status"], "cannot be used together"),
        (["profile", "list"], "works on this workstation's files"),
    ],
)
def test_invalid_combinations_are_rejected(
    words: list[str], said: str, file: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["--recording", file, *words]) == Exit.INVALID
    assert re.search(said, capsys.readouterr().err)


@pytest.mark.parametrize(
    ("name", "content", "said"),
    [("none.nasrec", None, "does not exist"), ("other.nasrec", b"no database at all" * 99, "cannot be read")],
)
def test_invalid_file_is_rejected_with_message(
    name: str, content: bytes | None, said: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    if content is not None:
        (tmp_path / name).write_bytes(content)
    assert main(["--recording", str(tmp_path / name), "status"]) not in (Exit.OK, Exit.BUG)
    assert said in capsys.readouterr().err


def test_at_requires_recording(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--at", "03:12", "status"]) == Exit.INVALID
    assert "--recording" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["status", "--demo"], "--demo must come before the command: nasclustergui --demo status"),
        (["gluster", "volume", "list", "--at", "3:12"], "nasclustergui --at TIME gluster volume list"),
        (["gluster", "volume", "list", "--at=3:12"], "nasclustergui --at TIME gluster volume list"),
        (["gluster", "volume", "list", "--limit", "5"], "unrecognized arguments: --limit 5"),
    ],
)
def test_misplaced_options_are_explained(words: list[str], said: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main(words)
    assert said in capsys.readouterr().err


def test_time_is_exact_to_the_second(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert status(file, capsys, "03:09:59")["verdict"] == "Healthy"
    assert status(file, capsys, "03:10:01")["verdict"] == "Act now"


@pytest.mark.parametrize(
    ("at", "node", "code", "said"),
    [
        ("03:05", "node1", Exit.OK, "GO. node1 can be rebooted.\n  + data would remain"),
        ("03:11", "node1", Exit.FAILED, "NO. Do not reboot node1 now.\n  - Some files of data would be inaccessible"),
        ("03:11", "node3", Exit.OK, "Nothing else is affected\nAs of 03:11:00."),
        ("03:11", "node9", Exit.INVALID, ""),
    ],
)
def test_may_reboot_on_recording(
    file: str, capsys: pytest.CaptureFixture[str], at: str, node: str, code: Exit, said: str
) -> None:
    assert main(["--recording", file, "--at", at, "node", "may-reboot", node]) == code
    assert said in capsys.readouterr().out
    main(["--recording", file, "--at", at, "node", "may-reboot", node, "--json"])
    data = json.loads(capsys.readouterr().out)
    assert data.get("answer", "") == {Exit.OK: "go", Exit.FAILED: "no"}.get(code, "")


def json_output(file: str, capsys: pytest.CaptureFixture[str], at: str, command: str) -> Any:
    assert main(["--recording", file, "--at", at, *command.split(), "--json"]) == Exit.OK
    return json.loads(capsys.readouterr().out)


def test_alerts_and_node_list_are_parts_of_the_status(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    whole = status(file, capsys, "03:11")
    assert whole["problems"]
    assert json_output(file, capsys, "03:11", "alerts") == whole["problems"]
    assert json_output(file, capsys, "03:11", "node list") == whole["nodes"]
    assert json_output(file, capsys, "03:05", "alerts") == []


def test_volume_status_shows_the_offline_brick(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    bricks = json_output(file, capsys, "03:11", "gluster volume status data")
    assert [brick["online"] for brick in bricks].count(False) == 1
    assert main(["--recording", file, "--at", "03:11", "gluster", "volume", "status"]) == Exit.OK
    assert capsys.readouterr().out.count("Offline") == 1


def test_timeline_ends_at_selected_time(file: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert json_output(file, capsys, "03:05", "timeline --severity warning") == []
    events = json_output(file, capsys, "03:11", "timeline --severity warning")
    assert events
    assert all(FAILS <= event["at"] <= FAILS + 60 for event in events)


def test_demo_shows_a_kubernetes_object(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--demo", "k3s", "show", "deployment/portal"]) == Exit.OK
    assert "kind: Deployment" in capsys.readouterr().out


def test_time_of_a_schedule_is_not_the_time_of_a_recording() -> None:
    options = build_parser().parse_args(["gluster", "snapshot", "schedule", "data", "daily", "--at", "00:30"])
    assert (options.at, options.time_of_day) == ("", "00:30")
