"""`gluster volume …` against a fake cluster: plans, confirmation, output and exit status."""

import json
from argparse import Namespace
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from typing import Any

import pytest

from nasclustergui.cli.session import import_function
from nasclustergui.console import plan_command
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command, Result
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import (
    Cancelled,
    CommandFailed,
    InvalidInput,
    NotConfirmed,
    ReadOnly,
    ServiceDown,
    Unreachable,
)
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.execution.executor import Executor
from nasclustergui.local.audit import AuditEntry
from nasclustergui.subsystems.gluster.cli.brick_arguments import BrickArguments, parse_brick_arguments
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    NodeProgress,
    Peer,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.volumes import cli as volumes_cli
from tests.support.parsers import application_parser

NODES = tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in (1, 2, 3))
PROFILE = Profile("lab", NODES, environment=Environment.LAB)
PEERS = tuple(Peer(f"u{n}", (f"node{n}", f"10.0.0.{n}"), f"node{n}", True, PeerState.CONNECTED) for n in (1, 2, 3))
DISKS = tuple(
    Disk(node=f"node{n}", device="/dev/sd", mount=f"/bricks/d{d}", filesystem="xfs", size=2**40, free=2**39)
    for n in (1, 2, 3)
    for d in (1, 2)
)


def bricks(name: str, count: int) -> tuple[Brick, ...]:
    return tuple(Brick(f"node{n}", f"/bricks/d1/{name}", f"u{n}", f"node{n}", online=True) for n in range(1, count + 1))


PROGRESS = NodeProgress(
    node="node1",
    host_uuid="u1",
    files=5,
    bytes=4096,
    lookups=10,
    failures=0,
    skipped=0,
    state=TaskState.RUNNING,
    run_time_seconds=61.0,
)
DATA = Volume("data", "id1", VolumeType.REPLICATE, VolumeStatus.STARTED, bricks("data", 3), replica=3)
SPREAD = Volume(
    "spread",
    "id2",
    VolumeType.DISTRIBUTE,
    VolumeStatus.STARTED,
    bricks("spread", 2),
    tasks=(Task(TaskKind.REBALANCE, TaskState.RUNNING, "t", (PROGRESS,)),),
)
OLD = Volume("old", "id3", VolumeType.DISTRIBUTE, VolumeStatus.STOPPED, bricks("old", 1))
STATE = GlusterState((DATA, SPREAD, OLD), PEERS, "10.3", "node1", read_at=1.0, status_read_at=1.0)


@dataclass
class SilentPool:
    """A pool whose client query fails. `directories` maps (node, path) to the directory script's output for it."""

    read: Callable[[Job], GlusterState] | None = None
    directories: dict[tuple[str, str], str] = field(default_factory=dict)

    def run_on_node(self, node: str, command: Command, _job: Job) -> Result:
        paths = [str(word) for word in command.argv[4:]]
        return Result(0, "".join(self.directories.get((node, path), "absent - 0") + "\n" for path in paths) + "end\n")

    query_node = Pool.query_node

    def query(self, *_args: object) -> None:
        raise ServiceDown("glusterd is not running")


@dataclass
class FakeGluster:
    """Returns a fixed state and accepts every command."""

    state: GlusterState = STATE
    pool: SilentPool = field(default_factory=SilentPool)
    ran: list[str] = field(default_factory=list)
    error: BaseException | None = None

    def __post_init__(self) -> None:
        self.pool.read_full_state = self.read

    def read(self, job: Job) -> GlusterState:
        return self.state

    def check_precondition(self, step: Step, job: Job) -> None:
        job.raise_if_cancelled()

    def run(self, node: str, command: Command, job: Job) -> Result:
        self.ran.append(f"{node}$ {command}")
        if self.error:
            raise self.error
        return Result(0, "<opRet>0</opRet>")

    def wait_for_task(self, step: Step, job: Job) -> None:
        job.report_progress(step.title, 0.5)

    def verify(self, condition: object, step: Step, job: Job) -> str:
        return ""


@dataclass
class FakeAudit:
    """Records the written entries."""

    entries: list[AuditEntry] = field(default_factory=list)

    def write(self, entry: AuditEntry) -> None:
        self.entries.append(entry)


class FakeSession:
    """The parts of a session that the volume commands use."""

    def __init__(self, profile: Profile = PROFILE) -> None:
        self.profile = profile
        self.user = "tester"
        self.gluster = FakeGluster()
        self.audit = FakeAudit()
        self.executor = Executor({"gluster": self.gluster}, self.audit, profile)
        self.nodes = self

    def require_manager(self, subsystem: object) -> FakeGluster:
        """Return the only manager."""
        return self.gluster

    def connect_all(self) -> None:
        """Do nothing."""

    def connect_and_read_disks(self, job: Job) -> tuple[Disk, ...]:
        return DISKS


@pytest.fixture
def session() -> FakeSession:
    return FakeSession()


@pytest.fixture(autouse=True)
def no_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)


def options(*words: str) -> Namespace:
    return application_parser("gluster").parse_args(["gluster", "volume", *words])


def run(session: Any, *words: str) -> Any:
    asked = options(*words)
    return import_function(asked.handler)(session, asked)


def lines(session: FakeSession) -> list[str]:
    """Return the commands that ran, without the part up to "volume"."""
    return [line.partition(" volume ")[2] for line in session.gluster.ran]


@pytest.mark.parametrize(
    ("words", "ran"),
    [
        (
            ["create", "new", "replica", "3", *(f"node{n}:/bricks/d1/new" for n in (1, 2, 3))],
            [
                "create new replica 3 node1:/bricks/d1/new node2:/bricks/d1/new node3:/bricks/d1/new",
                "start new",
            ],
        ),
        (["create", "new", "node1:/bricks/d1/new", "--no-start"], ["create new node1:/bricks/d1/new"]),
        (
            [
                "create",
                "new",
                "replica",
                "2",
                "arbiter",
                "1",
                *(f"node{n}:/bricks/d1/n" for n in (1, 2, 3)),
                "--no-start",
            ],
            ["create new replica 3 arbiter 1 node1:/bricks/d1/n node2:/bricks/d1/n node3:/bricks/d1/n"],
        ),
        (
            ["create", "new", "disperse", "3", *(f"node{n}:/bricks/d1/n" for n in (1, 2, 3)), "--no-start"],
            ["create new disperse 3 redundancy 1 node1:/bricks/d1/n node2:/bricks/d1/n node3:/bricks/d1/n"],
        ),
        (["start", "old"], ["start old"]),
        (["start", "data", "force"], ["start data force"]),
        (["stop", "data"], ["stop data"]),
        (["add-brick", "old", "node2:/bricks/d1/old"], ["add-brick old node2:/bricks/d1/old"]),
        (["rebalance", "stop", "spread"], ["rebalance spread stop"]),
        (["heal", "data", "full"], ["heal data full"]),
        (["heal", "data", "--full"], ["heal data full"]),
        (["heal", "data"], ["heal data"]),
    ],
)
def test_commands_run_same_plans_as_gui(session: FakeSession, words: list[str], ran: list[str]) -> None:
    assert run(session, *words, "--yes") is Exit.OK
    assert lines(session) == ran
    assert session.audit.entries[0].kind == "start"


def test_delete_requires_volume_name(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(NotConfirmed) as error:
        run(session, "delete", "old", "--yes")
    assert "--confirm old" in error.value.hint
    with pytest.raises(NotConfirmed):
        run(session, "delete", "old", "--yes", "--confirm", "data")
    with pytest.raises(NotConfirmed) as error:
        run(session, "delete", "old", "--confirm", "old")
    assert "add --yes" in error.value.hint
    assert session.gluster.ran == []
    assert run(session, "delete", "old", "--yes", "--confirm", "old") is Exit.OK
    assert lines(session) == ["delete old"]
    assert "1. Delete volume old (node1): done" in capsys.readouterr().out


def test_nothing_runs_without_yes_or_terminal(session: FakeSession) -> None:
    with pytest.raises(NotConfirmed) as error:
        run(session, "stop", "data")
    assert "--yes" in error.value.hint
    assert (session.gluster.ran, session.audit.entries) == ([], [])


@pytest.mark.parametrize(
    ("words", "typed", "runs"),
    [
        (["stop", "data"], "y", True),
        (["stop", "data"], "", False),
        (["stop", "data"], "data", False),
        (["delete", "old"], "old", True),
        (["delete", "old"], "y", False),
        (["delete", "old", "--yes"], "old", True),
        (["delete", "old", "--confirm", "old"], "yes", True),
        (["delete", "old", "--confirm", "old"], "n", False),
    ],
)
def test_plan_is_shown_and_confirmed_at_terminal(
    session: FakeSession,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    words: list[str],
    typed: str,
    runs: bool,
) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: True)
    monkeypatch.setattr("builtins.input", lambda: typed)
    if runs:
        assert run(session, *words) is Exit.OK
    else:
        with pytest.raises(NotConfirmed):
            run(session, *words)
    assert bool(session.gluster.ran) is runs
    assert "$ gluster --mode=script" in capsys.readouterr().err


def test_dry_run_prints_commands_without_running_them(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "delete", "data", "--dry-run") is Exit.OK
    out = capsys.readouterr().out
    assert session.gluster.ran == []
    assert "volume stop data" in out
    assert "volume delete data" in out
    assert "destructive" in out
    assert "their files are kept: The brick directories use disk space" in out
    assert all(entry.dry_run for entry in session.audit.entries)


def test_script_prints_only_the_script(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "delete", "old", "--script") is Exit.OK
    out = capsys.readouterr().out
    assert out.startswith("#!/bin/sh\n")
    assert """ssh 10.0.0.1 -- '$([ "$(id -u)" = 0 ] || echo sudo -n --) gluster""" in out
    assert (session.gluster.ran, session.audit.entries) == ([], [])


def test_json_reports_plan_steps_and_state(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    run(session, "delete", "data", "--yes", "--confirm", "data", "--json")
    data = json.loads(capsys.readouterr().out)
    assert data["state"] == "done"
    assert data["plan"]["by"] == "tester"
    assert [(s["number"], s["state"], s["exit_code"]) for s in data["steps"]] == [(1, "done", 0), (2, "done", 0)]
    run(session, "stop", "data", "--dry-run", "--json")
    data = json.loads(capsys.readouterr().out)
    assert (data["state"], [s["state"] for s in data["steps"]]) == ("dry run", ["not run"])


@pytest.mark.parametrize(
    ("error", "code", "state"),
    [
        (CommandFailed("node1", "x", 1, "volume stop: data: failed: no quorum"), Exit.FAILED, "failed"),
        (Unreachable("node1", "the connection was lost"), Exit.UNKNOWN, "unknown"),
        (Cancelled(), Exit.CANCELLED, "cancelled"),
    ],
)
def test_failures_have_distinct_exit_statuses(
    session: FakeSession, capsys: pytest.CaptureFixture[str], error: BaseException, code: Exit, state: str
) -> None:
    session.gluster.error = error
    assert run(session, "heal", "data", "--yes", "--json") is code
    data = json.loads(capsys.readouterr().out)
    assert data["state"] == state
    assert ("error" in data) is (state != "cancelled")
    session.gluster.error = error
    assert run(session, "heal", "data", "--yes") is code
    said = capsys.readouterr()
    assert "Done." not in said.out + said.err


def test_read_only_profile_rejects_changes(capsys: pytest.CaptureFixture[str]) -> None:
    session = FakeSession(replace(PROFILE, read_only=True))
    with pytest.raises(ReadOnly):
        run(session, "start", "old", "--yes")
    assert session.gluster.ran == []
    assert run(session, "start", "old", "--dry-run") is Exit.OK


def test_interruption_on_production_requires_name() -> None:
    session = FakeSession(replace(PROFILE, environment=Environment.PROD))
    with pytest.raises(NotConfirmed):
        run(session, "stop", "data", "--yes")
    assert run(session, "stop", "data", "--yes", "--confirm", "data") is Exit.OK


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["delete", "nope"], "Volume “nope” does not exist"),
        (["delete", "a\nb"], r"Volume “a\\nb” does not exist"),
        (["start", "data"], "already started"),
        (["rebalance", "data", "now"], "start, status, stop or repair"),
        (["create", "bad name", "node1:/bricks/d1/x"], "not a valid volume name"),
        (["create", "data", "node1:/bricks/d1/x"], "already"),
        (["create", "new", "node1:/bricks/d1/a b"], "contains a space"),
        (["create", "new", "node1:/bricks/d1/a;b"], "contains “;”"),
        (["create", "new", "node1:/bricks/d1/a\nb"], "contains a space or control"),
        (["create", "new", "node1:/bricks/d1/a\udcff"], "not valid UTF-8"),
        (["create", "new", "node9:/bricks/d1/x"], "not a member of the pool"),
        (["create", "new", "node1:/bricks/d2"], "itself a mount point"),
        (["create", "new", "replica", "4", "arbiter", "1", "node1:/b/x"], "replica 3 arbiter 1"),
        (["add-brick", "data", "node1:/bricks/d1/x"], "cannot be divided into sets of 3"),
        (["add-brick", "data", "replica", "4", "node1:/bricks/d1/x"], "two bricks on node1"),
    ],
)
def test_invalid_input_is_explained_and_nothing_runs(session: FakeSession, words: list[str], said: str) -> None:
    with pytest.raises(InvalidInput, match=said) as error:
        run(session, *words, "--yes")
    assert "\n" not in str(error.value)
    assert (session.gluster.ran, session.audit.entries) == ([], [])


def test_list_info_and_rebalance_status(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, "list") is Exit.OK
    assert "replicate" in capsys.readouterr().out
    run(session, "list", "--json")
    listed = json.loads(capsys.readouterr().out)
    assert [(v["name"], v["type"], v["status"]) for v in listed] == [
        ("data", "replicate", "Started"),
        ("spread", "distribute", "Started"),
        ("old", "distribute", "Stopped"),
    ]
    run(session, "show", "data")
    assert "node2:/bricks/d1/data  online" in capsys.readouterr().out
    run(session, "rebalance", "spread", "status", "--json")
    task = json.loads(capsys.readouterr().out)["task"]
    assert (task["state"], task["nodes"][0]["files"], task["seconds_left"]) == ("in progress", 5, None)
    run(session, "rebalance", "status", "spread")
    told = capsys.readouterr().out.replace("\u00a0", " ")
    assert "rebalance: in progress, no estimate yet" in told
    assert "4.0 KiB" in told
    assert session.gluster.ran == []


@pytest.mark.parametrize(
    ("words", "read"),
    [
        ("a:/x", BrickArguments(("a:/x",))),
        ("distribute transport tcp a:/x b:/y force", BrickArguments(("a:/x", "b:/y"), force=True)),
        ("replica 3 arbiter 1 a:/x", BrickArguments(("a:/x",), replica=3, arbiter=1)),
        ("disperse 6 redundancy 2 a:/x", BrickArguments(("a:/x",), disperse=6, redundancy=2)),
        ("disperse-data 4 redundancy 2 a:/x", BrickArguments(("a:/x",), disperse=6, redundancy=2)),
        ("disperse 5 disperse-data 4 a:/x", BrickArguments(("a:/x",), disperse=5, redundancy=1)),
        ("redundancy 1 a:/x b:/x c:/x", BrickArguments(("a:/x", "b:/x", "c:/x"), disperse=3, redundancy=1)),
        ("[fe80::1]:/x", BrickArguments(("[fe80::1]:/x",))),
    ],
)
def test_brick_arguments_are_parsed_like_gluster(words: str, read: BrickArguments) -> None:
    assert parse_brick_arguments(words.split(" ")) == read


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("replica", "followed by a number, not “”"),
        ("replica x a:/x", "followed by a number, not “x”"),
        ("replica ³ a:/x", "followed by a number"),
        ("replica 0 a:/x", "must be at least 1"),
        ("disperse 0 a:/x", "must be at least 1"),
        ("replica 3 replica 3 a:/x", "specified twice"),
        ("replicate 3 a:/x", "Unexpected argument “replicate”"),
        ("replica 3", "No bricks were specified"),
        ("force", "No bricks were specified"),
        ("a:/x b", "“b” is not a valid brick name"),
        ("a:x", "“a:x” is not a valid brick name"),
        ("stripe 2 a:/x", "no longer supports striped"),
        ("replica 2 disperse 3 a:/x", "cannot be both"),
        ("arbiter 1 a:/x", "requires a replica count"),
        ("disperse 4 disperse-data 4 a:/x", "do not add up"),
    ],
)
def test_invalid_brick_arguments_are_rejected(words: str, said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        parse_brick_arguments(words.split(" "))


@pytest.mark.parametrize(("disperse", "redundancy"), [(3, 1), (4, 1), (5, 1), (6, 2), (7, 3), (9, 1), (12, 4)])
def test_default_redundancy_matches_gluster(disperse: int, redundancy: int) -> None:
    assert volumes_cli.default_redundancy(disperse) == redundancy


# ---- Existing brick directories

ONE = ["create", "new", "node1:/bricks/d1/new"]


def with_directory(session: FakeSession, what: str, path: str = "/bricks/d1/new") -> FakeSession:
    session.gluster.pool.directories["node1", path] = what
    return session


@pytest.mark.parametrize(
    ("what", "words", "said"),
    [
        (f"leftover {32 * '7'} 4", ONE, "was a brick of a deleted volume"),
        ("no-parent - 0", [*ONE, "force"], "the parent directory does not exist"),
        ("inside - 0", ONE, "is inside another volume's brick"),
        ("files - 2", ["add-brick", "old", "replica", "2", "node1:/bricks/d1/new", "force"], "is not empty"),
    ],
)
def test_unusable_brick_directories_are_rejected_before_planning(
    session: FakeSession, what: str, words: list[str], said: str
) -> None:
    with pytest.raises(InvalidInput, match=said) as refused:
        run(with_directory(session, what), *words, "--yes")
    assert "Choose a different directory" in refused.value.hint
    assert not session.gluster.ran


def test_existing_files_in_brick_directory_are_reported(
    session: FakeSession, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run(with_directory(session, "files - 2"), *ONE, "--dry-run") == Exit.OK
    assert "it contains 2 entries that clients would see" in capsys.readouterr().out


def test_set_aside_renames_old_directories(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    words = ["create", "new", "node1:/bricks/d1/new/", "--set-aside"]
    assert run(with_directory(session, f"leftover {32 * '7'} 4"), *words, "--dry-run", "--json") == Exit.OK
    told = json.loads(capsys.readouterr().out)
    assert told["plan"]["steps"][0]["title"] == "Rename the old directory /bricks/d1/new on node1"


def test_failed_directory_inspection_is_reported(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(with_directory(session, "gibberish"), *ONE, "--dry-run") == Exit.OK
    assert "Could not inspect the directories on node1" in capsys.readouterr().err


def test_script_with_json_prints_json(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert run(session, *ONE, "--script", "--json") == Exit.OK
    assert json.loads(capsys.readouterr().out)["script"].startswith("#!/bin/sh\n")
