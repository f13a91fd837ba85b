"""Runs the examples of the manual's command-line page, unchanged, against a real cluster."""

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
from nasclustergui.keyvalue.cluster_lock.lock import ClusterLock
from nasclustergui.local import profiles
from nasclustergui.remote.etcd.client import EtcdClient
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.requirements import lab_name, require_lab

pytestmark = [pytest.mark.lab, pytest.mark.long]
ROOT = Path(__file__).parent.parent.parent
MANUAL = (ROOT / "docs" / "user" / "reference" / "command-line.md").read_text()
TIMEOUT = 180.0  # seconds; far more than a script needs
NAS = "nasclustergui --cluster lab"


def example(language: str, has: str) -> str:
    """Return the manual's only example in that language that contains the text."""
    found = re.findall(rf"^```{language}\n(.*?)^```$", MANUAL, re.MULTILINE | re.DOTALL)
    (one,) = [text for text in found if has in text]
    return str(one)


class Admin:
    """A user on the lab's workstation with the application and a profile named “lab”."""

    def __init__(self, lab: Lab, home: Path) -> None:
        self.lab = lab
        self.home = home
        program = home / "bin" / "nasclustergui"
        program.parent.mkdir()
        program.write_text(f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -m nasclustergui "$@"\n')
        program.chmod(0o755)
        profile = home / ".config" / "nasclustergui" / "clusters" / "lab.toml"
        profile.parent.mkdir(parents=True)
        profile.write_text(re.sub(r"^name = .*", 'name = "lab"', lab.profile_path.read_text(), count=1))
        self.profile = profiles.load_profile(profile)

    def start(self, script: str) -> subprocess.Popen[str]:
        """Start a shell command, as cron or a terminal would. stderr is merged into stdout."""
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
        """Run a shell command and return its exit status and output."""
        process = self.start(script)
        try:
            out, _none = process.communicate(timeout=TIMEOUT)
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
    """Run the storage script once, with an old volume for it to delete, and return its output."""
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


def test_script_is_idempotent(admin: Admin, storage: str) -> None:
    assert storage.count("Done.\n") == 6, storage
    made = volumes(admin.lab)
    assert "Volume Name: web" in made
    assert "network.ping-timeout: 20" in made
    assert "Volume Name: old" not in made
    status, output = admin.run("./storage.sh")
    assert status == 0
    assert output.splitlines() == [
        "A volume named web already exists.",
        "All these options already have the requested values.",
        "Quotas are already enabled on web.",
        "Already in effect: Limit / to 200.0 MiB.",
        "/apps/web/volume already has this value.",
        "Volume “old” does not exist.",
    ]
    assert volumes(admin.lab) == made


@contextmanager
def holding_cluster_lock(admin: Admin, who: str, title: str) -> Iterator[None]:
    """Hold the cluster lock as another administrator, waiting for it if necessary."""
    with on_hub(admin.lab.name):
        client = EtcdClient(admin.profile.etcd, None)
        try:
            hold = ClusterLock(lambda: client, who).acquire(Plan(title, "lab", ()), Job(title), TIMEOUT)
            try:
                yield
            finally:
                hold.release()
        finally:
            client.close()


def test_two_administrators_at_once(admin: Admin, storage: str) -> None:
    change = f"{NAS} gluster volume set web network.ping-timeout 30 --yes"
    step = "1. network.ping-timeout: 20 → 30 (node1)"
    holder = "anna@desk-3 is running “Heal web”"
    with holding_cluster_lock(admin, "anna@desk-3", "Heal web"):
        status, out = admin.run(change)
        assert status == 7
        assert holder in out
        assert "Use --wait-lock SECONDS" in out
        assert {f"{step}: not run", "Failed."} <= set(out.splitlines())
        waiting = admin.start(f"{change} --wait-lock 600")
        assert waiting.stdout is not None
        assert holder in next((line for line in waiting.stdout if line.startswith("Waiting: ")), "it did not wait")
    out, _none = waiting.communicate(timeout=TIMEOUT)
    assert (waiting.returncode, out.splitlines()[-2:]) == (0, [f"{step}: done", "Done."])
    assert "network.ping-timeout: 30" in volumes(admin.lab)


def test_killed_volume_creation_can_be_repeated(admin: Admin, storage: str) -> None:
    create = f"{NAS} gluster volume create half node1:/bricks/d1/half node2:/bricks/d1/half --yes"
    process = admin.start(f"exec {create}")
    assert wait_until(lambda: "Volume Name: half" in volumes(admin.lab), TIMEOUT)
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate()
    status, out = admin.run(f"{create} --ensure --wait-lock 60")
    assert status == 0, out
    assert "Status: Started" in volumes(admin.lab).partition("Volume Name: half")[2].partition("Volume Name:")[0]
    assert admin.run(f"{create} --ensure") == (0, "A volume named half already exists.\n")
    status, out = admin.run(f"{NAS} gluster volume create half node3:/bricks/d1/half --yes --ensure")
    assert (status, "Use a different name." in out) == (8, True)
    with holding_cluster_lock(admin, "root", "Next"):  # wait for the killed process's lock to expire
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
    "etcd delete /apps/one",
    "etcd role create reader",
    "etcd role grant-permission reader read /apps/ --prefix",
    "etcd user create carl --no-password --role reader",
    "etcd user delete carl",
    "node drain node3",
    "node undrain node3",
)


def test_every_change_is_idempotent_with_ensure(admin: Admin, storage: str) -> None:
    """Each command is run twice: the first run changes something, the second does not."""
    program = (sys.executable, "-m", "nasclustergui", "--cluster", str(admin.lab.profile_path))
    said = {}
    for words in CHANGES:
        given = (*program, *words.split(), "--yes", "--ensure", "--json")
        answers = [json.loads(admin.lab.hub(*given, check=False, timeout=TIMEOUT).stdout) for _time in range(2)]
        said[words] = [answer.get("error", answer["changed"]) for answer in answers]
    assert said == {words: [True, False] for words in CHANGES}


def test_nightly_check_is_silent_until_a_problem_occurs(admin: Admin, storage: str) -> None:
    """Must run last, because it disconnects a node."""
    (line,) = [line for line in example("cron", "--check").splitlines() if not re.match(r"\w+=", line)]
    *_when, command = line.split(maxsplit=5)
    assert wait_until(lambda: admin.run(command) == (0, ""), TIMEOUT, 1.0)  # wait for heartbeats and heals to settle
    admin.lab.unplug(3)
    try:
        status, out = admin.run(command)
    finally:
        admin.lab.plug(3)
    assert status in (1, 2)
    assert out.startswith("lab: ")
    assert out.count("\n") == 1
