"""The examples of docs/user/command-line.md, run as they stand there by administrators of a real cluster."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.remote import inventory
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.subsystems.etcd.features.oplock.lock import OperationLock
from tests.lab.cluster import Lab, take_down
from tests.lab.for_tests import lab_name, require_lab
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until

pytestmark = pytest.mark.lab
ROOT = Path(__file__).parent.parent.parent
MANUAL = (ROOT / "docs" / "user" / "command-line.md").read_text()
LIMIT = 180.0  # seconds, far above what a script takes
TIME = re.compile(r"\d\d:\d\d:\d\d")
NAS = "nasclustergui --cluster lab"


def example(language: str, has: str) -> str:
    """The only example of the manual in that language that has this text."""
    found = re.findall(rf"^```{language}\n(.*?)^```$", MANUAL, re.MULTILINE | re.DOTALL)
    (one,) = [text for text in found if has in text]
    return str(one)


def dialogue(text: str) -> list[tuple[str, list[str]]]:
    """Each command of a console with the lines that it prints."""
    parts = re.split(r"^\$ ", text, flags=re.MULTILINE)[1:]
    return [(lines[0], lines[1:]) for lines in (part.splitlines() for part in parts)]


class Admin:
    """Somebody at the lab's workstation with the program and a profile called “lab”."""

    def __init__(self, lab: Lab, home: Path) -> None:
        self.lab, self.home = lab, home
        program = home / "bin" / "nasclustergui"
        program.parent.mkdir()
        program.write_text(f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -m nasclustergui "$@"\n')
        program.chmod(0o755)
        profile = home / ".config" / "nasclustergui" / "clusters" / "lab.toml"
        profile.parent.mkdir(parents=True)
        profile.write_text(re.sub(r"^name = .*", 'name = "lab"', lab.profile_path.read_text(), count=1))
        self.profile = inventory.load(profile)

    def begin(self, script: str) -> subprocess.Popen[str]:
        """Start a line of shell, as cron and a terminal do; errors come with the output."""
        kept = {name: value for name, value in os.environ.items() if not name.startswith("XDG_")}
        settings = kept | {"HOME": str(self.home), "PATH": f"{self.home / 'bin'}:{os.environ['PATH']}"}
        with on_hub(self.lab.name):
            return subprocess.Popen(
                ["/bin/sh", "-c", script],
                cwd=self.home,
                env=settings,
                text=True,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )

    def run(self, script: str) -> tuple[int, str]:
        """Its status and all that it printed."""
        process = self.begin(script)
        try:
            out, _none = process.communicate(timeout=LIMIT)
        finally:
            process.kill()
        return process.returncode, out


@pytest.fixture(scope="module")
def admin(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Admin]:
    require_lab()
    name = lab_name("scripts")
    try:
        lab = Lab.up(nodes=3, name=name, disks=1, disk_mb=300)
        lab.wait_healthy()
        yield Admin(lab, tmp_path_factory.mktemp("home"))
    finally:
        take_down(name)


@pytest.fixture(scope="module")
def storage(admin: Admin) -> str:
    """The script, which ran once; there was an old volume for it to delete. What it printed."""
    create = f"{NAS} gluster volume create old node1:/bricks/d1/old --yes"
    status, out = admin.run(create)
    assert status == 0, out
    script = admin.home / "storage.sh"
    script.write_text(example("sh", "storage.sh"))
    script.chmod(0o755)
    status, out = admin.run("./storage.sh")
    assert status == 0, out
    return out


def volumes(lab: Lab) -> str:
    return lab.sh(1, "gluster --mode=script volume info").stdout


def test_a_script_runs_twice(admin: Admin, storage: str) -> None:
    assert storage.count("Done.\n") == 6, storage
    made = volumes(admin.lab)
    assert "Volume Name: web" in made
    assert "network.ping-timeout: 20" in made
    assert "Volume Name: old" not in made
    ((command, said),) = dialogue(example("console", "./storage.sh"))
    assert admin.run(command) == (0, "\n".join(said) + "\n")
    assert volumes(admin.lab) == made


@contextmanager
def changing(admin: Admin, who: str, title: str) -> Iterator[None]:
    """Within the block that person's change runs; it waits for its turn."""
    with on_hub(admin.lab.name):
        client = EtcdClient(admin.profile.etcd, None)
        try:
            hold = OperationLock(lambda: client, who).hold(Plan(title, "lab", ()), Job(title), LIMIT)
            try:
                yield
            finally:
                hold.release()
        finally:
            client.close()


def test_two_administrators_at_once(admin: Admin, storage: str) -> None:
    (at_once, refused), (patient, done) = dialogue(example("console", "--wait-lock"))
    who, _runs, rest = refused[0].partition(" runs “")
    with changing(admin, who, rest.partition("”")[0]):
        _status, out = admin.run(at_once)
        assert TIME.sub("", out).splitlines() == TIME.sub("", "\n".join(refused)).splitlines()
        waiting = admin.begin(patient)
        assert waiting.stdout is not None
        told = next((line for line in waiting.stdout if line.startswith("Waits: ")), "it did not wait")
        assert refused[0].partition(" (since")[0] in told
    out, _none = waiting.communicate(timeout=LIMIT)
    assert out.splitlines()[-len(done) :] == done
    assert "network.ping-timeout: 30" in volumes(admin.lab)


def test_a_killed_creation_is_given_again(admin: Admin, storage: str) -> None:
    create = f"{NAS} gluster volume create half node1:/bricks/d1/half node2:/bricks/d1/half --yes"
    process = admin.begin(f"exec {create}")
    assert wait_until(lambda: "Volume Name: half" in volumes(admin.lab), LIMIT)
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate()
    status, out = admin.run(f"{create} --ensure --wait-lock 60")
    assert status == 0, out
    assert "Status: Started" in volumes(admin.lab).partition("Volume Name: half")[2].partition("Volume Name:")[0]
    assert admin.run(f"{create} --ensure") == (0, "There is a volume half already.\n")
    status, out = admin.run(f"{NAS} gluster volume create half node3:/bricks/d1/half --yes --ensure")
    assert (status, "Choose another name." in out) == (8, True)
    with changing(admin, "root", "Next"):  # the killed one's lock frees itself; nobody waited where it had done all
        pass


CHANGES = (
    "gluster volume reset web network.ping-timeout",
    "gluster volume add-brick web node1:/bricks/d1/more node2:/bricks/d1/more node3:/bricks/d1/more",
    "gluster volume quota web default-soft-limit 70",
    "gluster volume quota web remove /",
    "gluster volume quorum web server on",
    "gluster volume bitrot web enable",
    "gluster volume bitrot web scrub-frequency daily",
    "gluster volume bitrot web scrub pause",
    "gluster volume profile web start",
    "gluster volume quota web disable --confirm web",
    "gluster volume stop web",
    "gluster volume start web",
    "gluster volume delete web --confirm web",
    "etcd put /apps/one 1",
    "etcd del /apps/one",
    "etcd role add reader",
    "etcd role grant-permission reader read /apps/ --prefix",
    "etcd user add carl --no-password --role reader",
    "etcd user delete carl",
    "node drain node3",
    "node undrain node3",
)


def test_every_change_knows_that_it_is_done(admin: Admin, storage: str) -> None:
    """Each is given twice: first it changes something, then nothing."""
    program = (sys.executable, "-m", "nasclustergui", "--cluster", str(admin.lab.profile_path))
    said = {}
    for words in CHANGES:
        given = (*program, *words.split(), "--yes", "--ensure", "--json")
        answers = [json.loads(admin.lab.hub(*given, check=False, timeout=LIMIT).stdout) for _time in range(2)]
        said[words] = [answer.get("error", answer["changed"]) for answer in answers]
    assert said == {words: [True, False] for words in CHANGES}


def test_the_nightly_check_is_silent_until_something_is_wrong(admin: Admin, storage: str) -> None:
    """Last: it takes a node away."""
    (line,) = [line for line in example("cron", "--check").splitlines() if not re.match(r"\w+=", line)]
    *_when, command = line.split(maxsplit=5)
    assert wait_until(lambda: admin.run(command) == (0, ""), LIMIT, 1.0)  # heartbeats and heals settle first
    admin.lab.unplug(3)
    try:
        status, out = admin.run(command)
    finally:
        admin.lab.plug(3)
    assert status in (1, 2)
    assert out.startswith("lab: ")
    assert out.count("\n") == 1
