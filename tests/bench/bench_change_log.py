"""What the change log costs clients, and how the time of a search grows with the log.

The share is on a failover volume, the faster kind, where the log's part of the time is largest.
"""

import time
from collections.abc import Iterator
from statistics import median

from nasclustergui.subsystems.share.samba.change_log_steps import LOG_DIRECTORY
from tests.bench.measure import Figure
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, create_volume_on_first_node, holder
from tests.lab.requirements import unavailable_reason
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app, smbclient
from tests.support.change_log import samba_message
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
FILES = 1000
ROUNDS = 5
CHANGES = 100_000
LAB = True
TIMEOUT = 1200
TINY = {"FILES": 10, "ROUNDS": 1, "CHANGES": 100}
RATE_GOAL = 0.9
SEARCH_GOAL = 2


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(name=NAME, **CEPH_LAB | {"etcd": False}) as lab:
        create_volume_on_first_node(lab)
        create_user(lab, SMB_USER)
        yield client_rate(lab)
        yield search_time(lab)


def client_rate(lab: Lab) -> Figure:
    """Each file is created, renamed and deleted, so two of three operations are logged."""
    seconds: dict[str, list[float]] = {"sales": [], "unlogged": []}
    run_app(lab, "share", "create", "sales", VOLUME, "--audit", "--yes")
    run_app(lab, "share", "create", "unlogged", VOLUME, "--no-audit", "--yes")
    files = (f"put /etc/os-release d/{number}; rename d/{number} d/{number}b" for number in range(FILES))
    commands = "; ".join(("mkdir d", *files, "deltree d"))
    for _round in range(ROUNDS):
        for share, durations in seconds.items():
            start = time.monotonic()
            result = smbclient(lab, ADDRESS, commands, share=share, seconds=300)
            durations.append(time.monotonic() - start)
            assert (result.returncode, "NT_STATUS" in result.stdout) == (0, False), result.stdout
    logged, unlogged = (FILES / median(durations) for durations in seconds.values())
    ratio = logged / unlogged
    title = "Create, rename and delete files with the log / without"
    return Figure(
        title, f"{ratio:.2f} ×", f"≥ {RATE_GOAL} ×", ratio >= RATE_GOAL, f"{logged:.0f} / {unlogged:.0f} files/s"
    )


def search_time(lab: Lab) -> Figure:
    """The search finds nothing, so it reads every entry."""

    def search() -> float:
        start = time.monotonic()
        run_app(lab, "share", "changes", "sales", "--path=nowhere")
        return time.monotonic() - start

    before = median(search() for _round in range(ROUNDS))
    messages = "".join(samba_message("unlinkat", f"offers/{number}.odt") for number in range(CHANGES))
    node = holder(lab, VOLUME)
    lab.exec(node, "sh", "-c", 'cat >>"$1"', "sh", f"{LOG_DIRECTORY}/samba.log", text=messages)
    collecting = search()
    after = median(search() for _round in range(ROUNDS))
    size = lab.exec(node, "du", "-sm", LOG_DIRECTORY).stdout.split()[0]
    detail = f"{after:.1f} / {before:.1f} s; {collecting:.1f} s while they are collected; {size} MiB on the node"
    ratio = after / before
    title = f"share changes with {CHANGES:,} more changes / before"
    return Figure(title, f"{ratio:.2f} ×", f"≤ {SEARCH_GOAL} ×", ratio <= SEARCH_GOAL, detail)
