"""Grow a cluster that the setup has made to an office of ordinary size, and put it to work."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import NamedTuple

from tests.faults.life.office import Office
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SMB_PASSWORD, VOLUME

TIMEOUT = 1800
COPY_SHARE = """cp -a "$1/team00" "$1/$2" && net conf showshare team00 | sed "s/team00/$2/g" > /run/share.conf
net conf import /run/share.conf "$2"
"""
WRITE_FILES = """import os, sys
for number in range(int(sys.argv[2])):
    os.makedirs(f"{sys.argv[1]}/{number // 100}", exist_ok=True)
    with open(f"{sys.argv[1]}/{number // 100}/{number}", "wb") as file:
        file.write(b"text" * 100)
"""


class OfficeSize(NamedTuple):
    people: int = 200
    shares: int = 40
    clients: int = 80
    files_per_client: int = 25
    pending_heals: int = 10_000


def team_of(person: int, size: OfficeSize) -> str:
    return f"team{person % size.shares:02}"


def add_people_and_shares(office: Office, size: OfficeSize) -> None:
    """Each team has a group, and a share with a recycle bin. All shares but the first are copies, to save time."""
    rows = (f"person{number},{SMB_PASSWORD},{team_of(number, size)}\n" for number in range(size.people))
    people = office.secret_file("name,password,groups\n" + "".join(rows))
    office.change(f"share user import {people}")
    office.change(f"share create team00 {VOLUME} --user=@team00 --recycle-bin")
    for number in range(1, size.shares):
        office.lab.exec(1, "sh", "-ec", COPY_SHARE, "sh", MOUNT_POINT, team_of(number, size), timeout=TIMEOUT)
    office.change("cluster upgrade --ensure")  # The nodes probe the copies too.


def _smbclient(office: Office, person: int, size: OfficeSize) -> list[str]:
    share = f"//{FLOATING_ADDRESSES[person % len(FLOATING_ADDRESSES)]}/{team_of(person, size)}"
    unbuffered = ("stdbuf", "--input=0")  # Otherwise it runs only the first of the lines that arrive together.
    return hub_command(office.lab.paths, (*unbuffered, "smbclient", share, "-U", f"person{person}%{SMB_PASSWORD}"))


@contextmanager
def open_files(office: Office, size: OfficeSize) -> Iterator[None]:
    def are_open(count: int) -> bool:
        return office.lab.exec(1, "smbstatus", "--locks").stdout.count("open-") >= count

    with ExitStack() as stack:
        for person in range(size.clients):
            argv = _smbclient(office, person, size)
            client = stack.enter_context(
                subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT)
            )
            stack.callback(client.kill)
            for number in range(size.files_per_client):
                name = f"open-{person}-{number}"
                client.stdin.write(f"put /etc/os-release {name}\nopen {name}\n".encode())
            client.stdin.flush()
            time.sleep(size.files_per_client / 25)
        if not wait_until(lambda: are_open(size.clients * size.files_per_client), 300, pause=5):
            raise RuntimeError("the clients did not open all files")
        yield


def slowest_save(office: Office, size: OfficeSize, seconds: float) -> float:
    """Save a file every two seconds over one connection, and return the longest time that it took."""
    argv = _smbclient(office, 0, size)
    durations = []
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as client:
        ends_at = time.monotonic() + seconds
        while time.monotonic() < ends_at or len(durations) < 2:
            started_at = time.monotonic()
            client.stdin.write(b"put /etc/os-release saved\n")
            client.stdin.flush()
            if not (line := client.stderr.readline()).startswith(b"putting file"):
                raise RuntimeError(f"a save failed: {line!r}")
            durations.append(time.monotonic() - started_at)
            time.sleep(2)
    return max(durations[1:])  # The first includes the login.


def start_heal(office: Office, size: OfficeSize) -> None:
    """Let the last node's brick miss new files."""
    lab = office.lab
    lab.sh(office.machines[-1], f"kill $(cat /run/gluster/vols/{VOLUME}/*.pid)")
    lab.exec(1, "python3", "-c", WRITE_FILES, f"{MOUNT_POINT}/team00/missed", str(size.pending_heals), timeout=TIMEOUT)
    lab.exec(1, "gluster", "--mode=script", "volume", "start", VOLUME, "force", timeout=TIMEOUT)


def pending_heals(office: Office) -> int:
    index = f"{office.brick_sets()[0][0].path}/.glusterfs/indices/xattrop"
    return len(office.lab.exec(1, "ls", "-U", index).stdout.splitlines()) - 1
