"""How much a window that watches as a sudo user adds to a node's journal."""

import json
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from nasclustergui.remote.ssh.sudo import ROOT_SHELL, ROOT_SHELL_LIFETIME
from tests.bench.measure import Figure
from tests.bench.watched_lab import ROOT, application_process, checkout_of
from tests.lab.cluster import Lab, take_down
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name, take_down_stale

BASELINE = "dd2d39091"
GOAL_MB = 5
DAY = 86400  # seconds
SERVICES = {"shares": True, "balancers": 2, "docker": 3, "swarm": True}
IDLE_SECONDS = 60
WARM_UP_SECONDS = 45  # A window reads the machines' details 30 s after it has connected.
MEASURE_SECONDS = 660  # Includes the readings that are repeated only every ten minutes.
BASELINE_SECONDS = 30
TIMEOUT = 1500  # seconds
LAB = True
TINY = {"SERVICES": {}, "IDLE_SECONDS": 1, "WARM_UP_SECONDS": 5, "MEASURE_SECONDS": 1, "BASELINE_SECONDS": 1}
# A journal file grows in steps of 8 MiB. This field of its header is the offset of its last object.
USED_BYTES = "journalctl --sync; find /run/log /var/log -name '*.journal' -exec od -An -tu8 -j136 -N8 {} ';'"


class Growth(NamedTuple):
    """What a node's journal has gained. `sudo_commands` are those that sudo has logged."""

    seconds: float
    bytes: int
    sudo_commands: list[str]

    @property
    def mb_per_day(self) -> float:
        return self.bytes / self.seconds * DAY / 1e6


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    take_down_stale()
    name = process_lab_name("journal")
    try:
        with Lab.up(nodes=3, name=name, disks=1, **SERVICES) as lab, checkout_of(BASELINE) as checkout:
            log_in_as_admin(lab)
            if lab.spec.balancers:
                hide_probes_from_haproxy_log(lab, 2)
            start, watched = watch(lab, ROOT, MEASURE_SECONDS)
            idle = measure_growth(lab, IDLE_SECONDS)
            earlier = watch(lab, checkout, BASELINE_SECONDS)[1] if checkout else {}
            for n in lab.spec.numbers:
                yield figure(n, start[n], watched[n], idle[n], earlier.get(n))
    finally:
        take_down(name)


def log_in_as_admin(lab: Lab) -> None:
    for n in lab.spec.numbers:
        lab.sh(n, "echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/zz-free")
        lab.exec(n, "runuser", "-u", "admin", "sudo", "true")  # Creates the user's journal file, with its hash tables.
    lab.profile_path.write_text(lab.profile_path.read_text().replace('user = "root"', 'user = "admin"'))


def hide_probes_from_haproxy_log(lab: Lab, n: int) -> None:
    """Add the lines that the manual gives. Without `httplog`, HAProxy logs a connection before it sees the request."""
    rule = "http-request set-log-level silent if { method HEAD } { url / } { hdr(user-agent) nascluster-probe }"
    lab.exec(n, "tee", "-a", "/etc/haproxy/haproxy.cfg", text=f"    option httplog\n    {rule}\n")
    lab.exec(n, "systemctl", "reload", "haproxy")


def watch(lab: Lab, source: Path, seconds: float) -> tuple[dict[int, Growth], dict[int, Growth]]:
    """Run a window, and return each node's growth during the warm-up and after it."""
    with application_process(lab, source) as window:
        growths = measure_growth(lab, WARM_UP_SECONDS), measure_growth(lab, seconds)
        if window.poll() is not None:
            raise RuntimeError(f"the window exited with status {window.returncode}")
        return growths


def measure_growth(lab: Lab, seconds: float) -> dict[int, Growth]:
    before = {n: used_bytes(lab, n) for n in lab.spec.numbers}
    since = time.time()
    time.sleep(seconds)
    return {n: Growth(seconds, used_bytes(lab, n) - before[n], sudo_commands(lab, n, since)) for n in before}


def used_bytes(lab: Lab, n: int) -> int:
    return sum(map(int, lab.exec(n, "sh", "-c", USED_BYTES).stdout.split()))


def sudo_commands(lab: Lab, n: int, since: float) -> list[str]:
    lines = lab.exec(n, "journalctl", "--identifier=sudo", f"--since=@{since:.6f}", "--output=json").stdout.splitlines()
    messages = (str(json.loads(line)["MESSAGE"]) for line in lines)
    return [message.partition("COMMAND=")[2] for message in messages if "COMMAND=" in message]


def figure(n: int, start: Growth, watched: Growth, idle: Growth, earlier: Growth | None) -> Figure:
    """Scale to a day. Each root shell is renewed at the cost of an average sudo call during the warm-up."""
    commands = (*start.sudo_commands, *watched.sudo_commands)
    killed = sum("kill -TERM" in command for command in commands)  # A query that times out takes its shell with it.
    shells = max(1, sum(ROOT_SHELL.argv[-1] in command for command in commands) - killed)
    sample = start if start.sudo_commands else watched  # On a busy host, the window connects after the warm-up.
    call_bytes = sample.bytes / max(1, len(sample.sudo_commands))
    renewals = shells * call_bytes * DAY / ROOT_SHELL_LIFETIME / 1e6
    added = max(0.0, watched.mb_per_day - idle.mb_per_day) + renewals
    details = [
        f"watched {watched.mb_per_day:.1f} MB, idle {idle.mb_per_day:.1f} MB",
        f"renewing {shells} root shells {renewals:.1f} MB",
        f"{len(watched.sudo_commands)} sudo calls in {watched.seconds:.0f} s",
        *(f"{count} × {command[-80:]}" for command, count in Counter(watched.sudo_commands).most_common(5)),
    ]
    if earlier:
        details.append(f"{BASELINE}: {earlier.mb_per_day - idle.mb_per_day:.0f} MB")
    title = f"node{n}: journal added by a day of watching"
    return Figure(title, f"{added:.1f} MB", f"≤ {GOAL_MB} MB", added <= GOAL_MB, "; ".join(details))
