"""What the tests of address changes share: commands, interruptions, and a GlusterFS client."""

import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager

from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.new_cluster import TIMEOUT, Workstation
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM

_OPTIONS = ("--yes", "--wait-lock", "120")
# Ends at the first error. One file stays open throughout.
_WRITER = """set -e; cd /mnt; exec 3>journal; n=0
until [ -e /run/stop-writing ]; do
  n=$((n + 1)); echo $n >file-$n; echo $n >&3; sync file-$n journal; sleep 0.3
done
echo $n >/run/written"""


def apply(workstation: Workstation, *words: str) -> None:
    started = time.monotonic()
    result = workstation.run(*words, *_OPTIONS)
    print(*words, f"({time.monotonic() - started:.0f} s)\n{result.stdout}", flush=True)
    assert result.returncode == 0, result.stderr[-3000:] + workstation.run("status").stdout


def refusal(workstation: Workstation, *words: str) -> str:
    result = workstation.run(*words, *_OPTIONS, "--json")
    assert result.returncode, result.stdout
    return json.loads(result.stdout)["error"]


def kill_at(workstation: Workstation, command_part: str, *words: str) -> None:
    """Run a command, and kill it as soon as a step with this text in its command begins."""
    audit = workstation.folder / "data/nasclustergui/audit.jsonl"
    known = len(audit.read_text())
    argv = hub_command(workstation.lab.paths, workstation.command(*PROGRAM, *words, *_OPTIONS))

    def has_begun() -> bool:
        entries = map(json.loads, audit.read_text()[known:].split("\n")[:-1])
        return any(command_part in entry.get("command", "") for entry in entries)

    with subprocess.Popen(argv, stdin=subprocess.DEVNULL) as process:
        wait_until(lambda: process.poll() is not None or has_begun(), TIMEOUT, pause=0.2)
        process.kill()
    assert has_begun()


@contextmanager
def writing_through_mount(lab: Lab, volume: str, brick: str) -> Iterator[None]:
    """Write on node 1, and require that no write fails and that all bricks end up with all files."""
    lab.exec(1, "mount", "-t", "glusterfs", f"{lab.address(1)}:/{volume}", "/mnt")
    lab.exec(1, "sh", "-c", 'setsid -f sh -c "$0" >/run/writer.log 2>&1 </dev/null', _WRITER)
    yield
    lab.exec(1, "touch", "/run/stop-writing")
    has_finished = wait_until(lambda: lab.sh(1, "test -s /run/written", check=False).returncode == 0, 60, pause=1)
    assert has_finished, lab.sh(1, "cat /run/writer.log; tail -n 40 /var/log/glusterfs/mnt.log").stdout
    count = int(lab.exec(1, "cat", "/run/written").stdout)
    compare = f"cd {brick} && seq {count} | cmp - journal && cat file-* | sort -n | cmp - journal"
    numbers = lab.spec.numbers
    assert wait_until(lambda: all(lab.sh(n, compare, check=False).returncode == 0 for n in numbers), 120, pause=2)
    lab.exec(1, "umount", "/mnt")
