"""Commands with the time limits that a lab with emulated guests needs."""

import json
import sys

from tests.lab.cluster import Lab
from tests.lab.logins import command_line
from tests.lab.patient_program import PATIENT_PROGRAM

GLUSTER = "gluster --mode=script"
WAIT_SECONDS = 400


def change(cluster: Lab, *words: str, confirm: str = "") -> dict:
    """Run a command that must succeed, and return its JSON output."""
    options = ("--cluster", str(cluster.profile_path), "--json", "--yes", "--confirm", confirm)
    program = PATIENT_PROGRAM if cluster.guests else (sys.executable, "-m", "nasclustergui")
    done = cluster.hub(*program, *words, *options, check=False, timeout=2 * WAIT_SECONDS)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


def output_of(cluster: Lab, *words: str) -> str:
    done = cluster.hub(*command_line(cluster.profile_path, *words), check=False, timeout=WAIT_SECONDS)
    return done.stdout + done.stderr


def in_volume(cluster: Lab, script: str) -> str:
    """Run a script in a client mount of the volume."""
    return cluster.sh(
        1, f"mount -t glusterfs node1:/data /mnt && (cd /mnt && {script}) && umount /mnt", timeout=WAIT_SECONDS
    ).stdout
