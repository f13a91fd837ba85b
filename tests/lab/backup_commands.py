"""Run `nasclustergui backup` on a lab."""

import json
import shlex
import time
from pathlib import Path
from typing import Any

from nasclustergui.subsystems.backup.schedule import WEEKDAYS
from tests.lab.cluster import Lab
from tests.lab.program import PROGRAM

PASSWORD = "the job's $pass phrase"


def run_json(lab: Lab, line: str, *, status: int = 0) -> Any:
    words = ("--cluster", str(lab.profile_path), *shlex.split(line), "--json")
    result = lab.hub(*PROGRAM, *words, check=False, timeout=900)
    assert result.returncode == status, result.stderr[-1500:] + result.stdout[-1500:]
    assert "$pass phrase" not in result.stdout + result.stderr
    return json.loads(result.stdout)


def job_problems(lab: Lab, name: str) -> list[str]:
    return run_json(lab, f"backup show {name}")["problems"]


def private_file(lab: Lab, name: str, text: str) -> Path:
    file = lab.paths.root / name
    file.touch(0o600)
    file.write_text(text)
    return file


def password_option(lab: Lab, password: str = PASSWORD) -> str:
    return f"--password-file={private_file(lab, 'repository-password', password)}"


def sftp_options(lab: Lab, n: int, folder: str) -> str:
    """Return the options for a repository on node `n`."""
    host_key = lab.sh(n, "cat /etc/ssh/ssh_host_ed25519_key.pub").stdout
    known_hosts = private_file(lab, "target-hosts", f"{lab.address(n)} {host_key}")
    return f"--target=sftp://root@{lab.address(n)}{folder} --ssh-key={lab.ssh_key} --known-hosts={known_hosts}"


def distant_schedules() -> str:
    """Return the options for timers that do not fire during a test."""
    day = WEEKDAYS[(time.gmtime().tm_wday + 3) % 7]
    return f"--schedule='{day} 01:00' --drill-schedule='{day} 05:00'"


def save_sheet(lab: Lab, name: str) -> Path:
    sheet = lab.paths.root / f"sheet-{name}"
    sheet.unlink(missing_ok=True)
    run_json(lab, f"backup recovery-sheet {name} {sheet}")
    return sheet


def assert_sheet_restores(lab: Lab, name: str) -> None:
    """Run the job's recovery sheet on node 1, and compare the result with the volume `data`."""
    sheet = save_sheet(lab, name)
    assert sheet.stat().st_mode & 0o077 == 0
    script = f'cd "$(mktemp -d)"\n{sheet.read_text()}diff -r restored/volumes/data/docs /mnt/data/docs'
    lab.exec(1, "unshare", "--mount", "sh", "-ec", script, timeout=300)
