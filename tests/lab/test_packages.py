"""The package helper against the real apt and dpkg of a bare Debian 13 node."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.packages import LOCK_FILE, PackageManager, install_step, read_packages
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "bare": True}
HOLD_LOCK = """import fcntl, sys, time
lock = open(sys.argv[1], "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
open("/run/locked", "w")
time.sleep(600)"""
# dpkg waits in the middle of unpacking for as long as /run/pause exists.
PAUSING_DPKG_DEB = """#!/bin/sh
[ "$1" != --fsys-tarfile ] || while [ -e /run/pause ]; do echo $PPID > /run/paused; sleep 0.1; done
exec /usr/bin/dpkg-deb "$@"
"""


def install(session: Session, package: str, job: Job | None = None) -> None:
    plan = Plan("Install", session.profile.name, (install_step("node1", [package]),), locked_resources=("node/node1",))
    session.executor.run(plan, job or Job("install"))


def is_installed(session: Session, package: str) -> bool:
    return package in read_packages(session.nodes["node1"], [package]).installed


def wait_for(lab: Lab, condition: str) -> None:
    assert wait_until(lambda: not lab.sh(1, condition, check=False).returncode, 120), condition


@contextmanager
def changed(lab: Lab, change: str, restore: str) -> Iterator[None]:
    lab.sh(1, change)
    try:
        yield
    finally:
        lab.sh(1, restore)


@contextmanager
def held_lock(lab: Lab, path: str) -> Iterator[None]:
    hold = f"systemd-run --unit=holder python3.13 -c '{HOLD_LOCK}' {path}"
    with changed(lab, hold, "systemctl stop holder; rm /run/locked"):
        wait_for(lab, "test -e /run/locked")
        yield


@contextmanager
def pausing_dpkg(lab: Lab) -> Iterator[None]:
    lab.exec(1, "install", "/dev/stdin", "/usr/local/lib/lab-dpkg/dpkg-deb", text=PAUSING_DPKG_DEB)
    with changed(lab, "rm -f /run/paused; touch /run/pause", "rm /run/pause"):
        yield


def test_installs_on_a_node_without_package_lists(session: Session) -> None:
    facts = read_packages(session.nodes["node1"], ["attr", "sudo"])
    assert (facts.manager, facts.missing(["attr", "sudo"])) == (PackageManager.APT, ("attr",))
    install(session, "attr")
    install(session, "attr")
    assert is_installed(session, "attr")


@pytest.mark.long
@pytest.mark.parametrize("package", ["no-such-thing", "haproxy=0.1"])
def test_names_a_missing_package(session: Session, package: str) -> None:
    with pytest.raises(CommandFailed, match=f"package {package.partition('=')[0]} is not available"):
        install(session, package)


@pytest.mark.long
@pytest.mark.parametrize("lock", ["/var/lib/dpkg/lock-frontend", "/var/lib/apt/lists/lock"])
def test_names_the_holder_of_a_lock(cluster: Lab, session: Session, lock: str) -> None:
    config = "/etc/apt/apt.conf.d/timeout"
    with (
        changed(cluster, f"echo 'DPkg::Lock::Timeout \"1\";' > {config}", f"rm {config}"),
        held_lock(cluster, lock),
        pytest.raises(CommandFailed, match=r"locked by process \d+ \(python3.13\)"),
    ):
        install(session, "haproxy")


@pytest.mark.long
def test_waits_for_the_lock(cluster: Lab, session: Session) -> None:
    with ThreadPoolExecutor() as pool, held_lock(cluster, "/var/lib/dpkg/lock-frontend"):
        installation = pool.submit(install, session, "acl")
        wait_for(cluster, "pgrep -x sleep")
    installation.result()
    assert is_installed(session, "acl")


@pytest.mark.long
@pytest.mark.parametrize("directory", ["/var/cache/apt/archives", "/var/lib/apt/lists"])
def test_names_a_full_disk(cluster: Lab, session: Session, directory: str) -> None:
    with (
        changed(cluster, f"mount -t tmpfs -o size=16k full {directory}", f"umount {directory}"),
        pytest.raises(CommandFailed, match="disk is too full"),
    ):
        install(session, "haproxy")


@pytest.mark.long
def test_names_an_unreachable_mirror(cluster: Lab, session: Session) -> None:
    with (
        changed(cluster, "sed -i s/3142/3143/ /etc/apt/sources.list", "sed -i s/3143/3142/ /etc/apt/sources.list"),
        pytest.raises(CommandFailed, match=r"mirror 10\.77\.0\.1:3143"),
    ):
        install(session, "haproxy")


@pytest.mark.long
def test_names_a_wrong_clock(cluster: Lab, session: Session) -> None:
    cluster.sh(1, "rm -f /var/lib/apt/lists/10.*")
    cluster.fake_clock(1, -10 * 365 * 86400)
    try:
        with pytest.raises(CommandFailed, match="clock is behind"):
            install(session, "haproxy")
    finally:
        cluster.fake_clock(1, 0)


@pytest.mark.long
def test_outlives_its_ssh_session(cluster: Lab, session: Session) -> None:
    job = Job("install")
    with ThreadPoolExecutor() as pool, pausing_dpkg(cluster):
        installation = pool.submit(install, session, "psmisc", job)
        wait_for(cluster, "test -s /run/paused")
        job.cancel()
        assert installation.exception() is not None
        wait_for(cluster, "! pgrep -x setsid")
    cluster.exec(1, "flock", LOCK_FILE, "true")
    assert is_installed(session, "psmisc")


@pytest.mark.long
def test_recovers_from_a_killed_dpkg(cluster: Lab, session: Session) -> None:
    with ThreadPoolExecutor() as pool, pausing_dpkg(cluster):
        installation = pool.submit(install, session, "xfsprogs")
        wait_for(cluster, "test -s /run/paused")
        cluster.sh(1, "until kill -KILL $(cat /run/paused); do :; done")
    assert isinstance(installation.exception(), CommandFailed)
    assert "dpkg was interrupted" in cluster.sh(1, "apt-get install -y xfsprogs", check=False).stderr
    install(session, "xfsprogs")
    assert cluster.exec(1, "dpkg", "--audit").stdout == ""


@pytest.mark.long
def test_never_removes_a_conflicting_package(session: Session) -> None:
    install(session, "systemd-timesyncd")
    with pytest.raises(CommandFailed, match="conflict"):
        install(session, "chrony")
    assert is_installed(session, "systemd-timesyncd")
