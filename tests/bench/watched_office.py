"""A cluster that the application has set up from bare machines, and its administrator's window."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from tests.bench.watched_lab import ROOT
from tests.faults.life import features
from tests.faults.life.office import Office
from tests.faults.life.storage import GLUSTER
from tests.lab.cluster import Lab, take_down
from tests.lab.inside import hub_command
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.patient_program import PATIENT_PROGRAM
from tests.tools.stale_labs import process_lab_name, take_down_stale

NO_KEYRING = "PYTHON_KEYRING_BACKEND=keyring.backends.null.Keyring"
FEATURES = (
    features.install_machines,
    features.set_up_cluster,  # With clustered SMB, round trips, Prometheus and log collection
    features.start_outside_servers,
    features.add_receiver,
    features.add_accounts,
    features.add_team_share,
    features.add_nfs_export,
    features.add_backup_job,
)


@contextmanager
def set_up_office(**lab_options: object) -> Iterator[Office]:
    """Set up the cluster in a new lab. The first workstation has its profile."""
    take_down_stale()
    name = process_lab_name("watch")
    try:
        with Lab.up(name=name, **{**GLUSTER.lab_options, "nodes": len(MANAGERS), **lab_options}) as lab:
            office = Office(lab, GLUSTER, log=lab.paths.root / "office.log", program=PATIENT_PROGRAM)
            for feature in FEATURES:
                feature(office)
            yield office
    finally:
        take_down(name)


@contextmanager
def office_window(workstation: Workstation) -> Iterator[subprocess.Popen[str]]:
    argv = workstation.command(NO_KEYRING, sys.executable, "-m", "nasclustergui", "--cluster", "office")
    with subprocess.Popen(hub_command(workstation.lab.paths, argv), cwd=ROOT, text=True) as process:
        try:
            yield process
        finally:
            process.kill()
