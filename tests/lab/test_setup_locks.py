"""Two first setups from different workstations exclude each other."""

from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.cluster.setup.description_file import read_description
from nasclustergui.cluster.setup.login import SetupCredentials
from nasclustergui.cluster.setup.machine_locks import LOCK_FILE, MachineLocks
from nasclustergui.cluster.setup.workflow import SetupWorkflow
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import LockHeld, LockLost
from nasclustergui.core.job import Job
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.session.session import Session
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1}


def test_command_and_wizard_are_refused_while_a_machine_is_locked(
    cluster: Lab, session: Session, tmp_path: Path
) -> None:
    locks = MachineLocks("anna@desk")
    locks.acquire([session.nodes["node2"]], Job("lock"))
    refusal = "in progress on nas2, started by anna@desk"
    other = Workstation(cluster, tmp_path)
    other.describe(MANAGERS)
    credentials = SetupCredentials(StoreOrPromptCredentials(SecretStore(), lambda _prompt: None))
    with closing(SetupWorkflow(credentials)) as wizard, pytest.raises(LockHeld, match=refusal):
        wizard.propose(read_description(other.file), Job("plan"))
    cluster.exec(1, "flock", LOCK_FILE, "true")

    other.describe(MANAGERS, ssh={"user": "admin", "config": "", "known_hosts": str(cluster.paths.known_hosts)})
    password = tmp_path / "password"
    password.write_text(cluster.credentials["ssh"]["admin"])
    assert refusal in other.setup("--yes", "--password-file", str(password), status=Exit.LOCKED)["error"]

    locks.require_held()
    locks.release()
    for n in (1, 2):
        cluster.exec(n, "flock", LOCK_FILE, "true")


def test_lost_lock_is_noticed(cluster: Lab, session: Session) -> None:
    locks = MachineLocks("anna@desk")
    locks.acquire([session.nodes["node1"]], Job("lock"))
    locks.require_held()
    cluster.poweroff(1)
    cluster.poweron(1)
    with pytest.raises(LockLost, match="node1"):
        wait_until(locks.require_held, 120)
