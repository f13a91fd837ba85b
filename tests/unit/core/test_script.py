"""Exported scripts, run by /bin/sh with a fake `ssh` that executes locally and logs its arguments."""

import json
import os
import subprocess
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import SHOW_STDIN, Consequence, Plan, Risk, Step
from nasclustergui.core.profile import Environment, NodeProfile, Profile, SshDefaults
from nasclustergui.core.script import EXIT_REFUSED, ssh_destination, to_script
from nasclustergui.machines.files import replace_file_step
from tests.support.platforms import needs_posix

pytestmark = needs_posix("a POSIX shell")

FAKE_SSH = """#!/bin/sh
# Like ssh: options and a host up to "--", then ONE word for the remote shell.
: > "$SSH_LOG.host"
while [ "$1" != -- ]; do printf '%s\\n' "$1" >> "$SSH_LOG.host"; shift; done
shift
[ $# -eq 1 ] || { echo "ssh got $# words" >&2; exit 99; }
exec sh -c "$1"
"""
FAKE_GLUSTER = """#!/usr/bin/env python3
import json, os, sys
with open(os.environ["SSH_LOG"], "a") as log:
    log.write(json.dumps([os.fsencode(word).hex() for word in sys.argv[1:]]) + "\\n")
print(os.environ.get("ANSWER", ""))
"""
UNSAFE_ARGUMENTS = (
    "plain",
    "two words",
    "it's",
    'a "quoted" one',
    "; touch HARM",
    "$(touch HARM)",
    "`touch HARM`",
    "line\nbreak",
    "tab\tand \\ back",
    "*",
    "",
    "-n",
    "--",
    "Überlänge 名前 🗄",
    "not-utf8-\udcff\udcfe",
    "# comment",
    "~",
    "!history",
)
PROFILE = Profile(
    "lab", (NodeProfile("node1", "10.0.0.1"), NodeProfile("node2", "10.0.0.2")), environment=Environment.LAB
)


def _plan(*steps: Step, confirmation_name: str = "scratch") -> Plan:
    return Plan("Delete volume scratch", "lab", steps, confirmation_name=confirmation_name, created_at=1.0)


def _step(*words: str, node: str = "node1", **more: object) -> Step:
    return Step("Do it", node, Command(("gluster", *words)), "gluster", **more)  # type: ignore[arg-type]


class Shell:
    """A directory with fake commands in which scripts are run."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.log = folder / "log"
        for name, text in (("ssh", FAKE_SSH), ("gluster", FAKE_GLUSTER), ("sudo", '#!/bin/sh\nshift 2\nexec "$@"\n')):
            path = folder / "bin" / name
            path.parent.mkdir(exist_ok=True)
            path.write_text(text)
            path.chmod(0o755)

    def run(self, script: str, answer: str = "", said: str = "") -> subprocess.CompletedProcess[bytes]:
        file = self.folder / "plan.sh"
        file.write_bytes(script.encode(errors="surrogateescape"))
        path = f"{self.folder / 'bin'}:{os.environ['PATH']}"
        env = {"PATH": path, "SSH_LOG": str(self.log), "ANSWER": said, "LC_ALL": "C.UTF-8"}
        return subprocess.run(
            ["/bin/sh", str(file)], input=answer.encode(), capture_output=True, cwd=self.folder, env=env, check=False
        )

    @property
    def ran(self) -> list[list[str]]:
        if not self.log.exists():
            return []
        lines = self.log.read_text().splitlines()
        return [[os.fsdecode(bytes.fromhex(word)) for word in json.loads(line)] for line in lines]

    @property
    def host(self) -> list[str]:
        return Path(f"{self.log}.host").read_text().splitlines()


@pytest.fixture
def shell(tmp_path: Path) -> Shell:
    return Shell(tmp_path)


def test_every_argument_arrives_unchanged(shell: Shell) -> None:
    done = shell.run(to_script(_plan(_step(*UNSAFE_ARGUMENTS)), PROFILE))
    assert done.returncode == 0, done.stderr
    assert shell.ran == [list(UNSAFE_ARGUMENTS)]
    assert not (shell.folder / "HARM").exists()
    assert shell.host == ["10.0.0.1"]


def test_texts_cannot_break_out_of_their_comments(shell: Shell) -> None:
    evil = "x\ntouch HARM\rtouch HARM"
    step = Step(
        evil,
        "node1",
        Command(("gluster", "a")),
        "gluster",
        auto_confirmed_prompts=(evil,),
        undo_command=Command(("gluster", "undo\ntouch HARM")),
    )
    plan = Plan(evil, "lab", (step,), consequences=(Consequence(Severity.WARN, evil, evil),), undo_text=evil)
    assert shell.run(to_script(plan, PROFILE)).returncode == 0
    assert shell.ran == [["a"]]
    assert not (shell.folder / "HARM").exists()


def test_script_stops_at_first_failure(shell: Shell) -> None:
    steps = (Step("Fail", "node1", Command(("sh", "-c", "exit 7")), "x"), _step("second"))
    assert shell.run(to_script(_plan(*steps), PROFILE)).returncode == 7
    assert shell.ran == []


def test_script_stops_at_rejection_with_status_0(shell: Shell) -> None:
    script = to_script(_plan(_step("first", export_success_marker="<opRet>0</opRet>"), _step("second")), PROFILE)
    refused = shell.run(script, said="<opRet>-1</opRet><opErrstr>no</opErrstr>")
    assert refused.returncode == 1
    assert b"<opErrstr>no" in refused.stdout
    assert shell.ran == [["first"]]
    assert shell.run(script, said="<opRet>0</opRet>").returncode == 0
    assert shell.ran == [["first"], ["first"], ["second"]]


@pytest.mark.parametrize("typed", ["", "\n", "Scratch\n", "scratch x\n", "yes\n"])
def test_destructive_plans_ask_for_the_name(shell: Shell, typed: str) -> None:
    script = to_script(_plan(_step("delete", risk=Risk.DESTRUCTIVE)), PROFILE)
    assert shell.run(script, answer=typed).returncode == EXIT_REFUSED
    assert shell.ran == []


def test_correct_name_runs_script(shell: Shell) -> None:
    plan = _plan(_step("delete", risk=Risk.DESTRUCTIVE), confirmation_name="it's; $(x)")
    assert shell.run(to_script(plan, PROFILE), answer="it's; $(x)\n").returncode == 0
    assert shell.ran == [["delete"]]


def test_waits_for_user_after_background_work(shell: Shell) -> None:
    script = to_script(
        _plan(_step("start", background_task="remove-brick"), _step("commit", background_task="x")), PROFILE
    )
    assert shell.run(script).returncode == 1  # Without Enter, the second step must not run.
    assert shell.ran == [["start"]]
    assert shell.run(script, answer="\n").returncode == 0
    assert shell.ran[1:] == [["start"], ["commit"]]


def test_uses_login_settings_from_profile(shell: Shell) -> None:
    node = NodeProfile("node1", "10.0.0.1", port=2222, jump="gate.example:2200", identity_files=("/my keys/id",))
    profile = Profile("lab", (node,), ssh=SshDefaults(user="admin", known_hosts="/known hosts", config=""))
    assert shell.run(to_script(_plan(_step("a b")), profile)).returncode == 0
    options = ["-F", "none", "-p", "2222", "-i", "/my keys/id", "-o", 'UserKnownHostsFile="/known hosts"']
    assert shell.host == [*options, "-J", "gate.example:2200", "admin@10.0.0.1"]
    assert shell.ran == [["a b"]]  # Through the fake sudo.
    assert "sudo -n -- gluster 'a b'" in to_script(_plan(_step("a b")), profile).replace("'\"'\"'", "'")


@pytest.mark.parametrize(("user_id", "uses_sudo"), [(0, False), (1000, True)])
def test_user_that_ssh_chooses_gets_sudo_unless_it_is_root(shell: Shell, user_id: int, uses_sudo: bool) -> None:
    for name, body in (("id", f"echo {user_id}"), ("sudo", 'touch sudo-ran; shift 2; exec "$@"')):
        (shell.folder / "bin" / name).write_text(f"#!/bin/sh\n{body}\n")
        (shell.folder / "bin" / name).chmod(0o755)
    assert shell.run(to_script(_plan(_step("a b")), PROFILE)).returncode == 0
    assert shell.ran == [["a b"]]
    assert (shell.folder / "sudo-ran").exists() is uses_sudo


def test_unknown_node_is_reported() -> None:
    with pytest.raises(InvalidInput, match="has no node “node9”"):
        ssh_destination(PROFILE, "node9")


@pytest.mark.parametrize(
    "command", [Command(("x", Secret("hunter2"))), Command(("x",), stdin=b"hunter2")], ids=["word", "input"]
)
def test_secrets_stay_out_of_scripts(command: Command) -> None:
    with pytest.raises(InvalidInput, match="cannot be written to a script"):
        to_script(_plan(Step("Log in", "node1", command, "x")), PROFILE)


def test_shown_input_reaches_the_node_unchanged(shell: Shell) -> None:
    content = os.fsencode("\n".join(UNSAFE_ARGUMENTS))
    target = shell.folder / "written"
    command = Command(("dd", f"of={target}"), stdin=content)
    step = Step("Write a file", "node1", command, "nodes", driver_args=SHOW_STDIN)
    assert shell.run(to_script(_plan(step), PROFILE)).returncode == 0
    assert target.read_bytes() == content


def test_shown_input_with_a_masked_password_is_refused() -> None:
    command = Command(("tee", "file"), stdin=b"password=hunter2\n")
    with pytest.raises(InvalidInput, match="cannot be written to a script"):
        to_script(_plan(Step("Write a file", "node1", command, "nodes", driver_args=SHOW_STDIN)), PROFILE)


def test_profile_command_names_its_cluster() -> None:
    command = Command(("nasclustergui", "profile", "node", "remove", "node1"), needs_root=False)
    script = to_script(_plan(Step("Remove node1 from the profile", "", command, "profile")), PROFILE)
    assert "\nnasclustergui profile node remove node1 --cluster lab </dev/null\n" in script


def _script_that_replaces(target: Path, old: bytes) -> str:
    write = Command(("dd", f"of={target}"), stdin=b"new")
    undo = Command(write.argv, stdin=old)
    return to_script(
        _plan(Step("Write a file", "node1", write, "nodes", undo_command=undo, driver_args=SHOW_STDIN)), PROFILE
    )


def test_undo_command_includes_its_input(shell: Shell) -> None:
    target = shell.folder / "written"
    undo_line = _script_that_replaces(target, b"old").partition("# To undo: ")[2].splitlines()[0]
    assert shell.run(f"#!/bin/sh\n{undo_line}\n").returncode == 0
    assert target.read_bytes() == b"old"


def test_undo_command_with_a_password_in_its_input_is_left_out() -> None:
    script = _script_that_replaces(Path("file"), b"auth_pass hunter2\n")
    assert "hunter2" not in script
    assert "To undo" not in script


def test_a_long_node_script_is_written_once(tmp_path: Path) -> None:
    paths = [tmp_path / "it's one", tmp_path / "$two"]
    steps = [replace_file_step("node1", "Write", str(path), path.name) for path in paths]
    quoting = Command(("sh", "-c", "printf %s '$\"'\n" * 30))
    script = to_script(_plan(*steps, *[Step("Print", "node2", quoting, "nodes")] * 2), PROFILE)
    assert script.count("replace_file()") == script.count("restore_file()") == 1
    result = Shell(tmp_path).run(script)
    assert (result.returncode, result.stdout) == (0, b'$"' * 60)
    assert all(path.read_text() == path.name for path in paths)
