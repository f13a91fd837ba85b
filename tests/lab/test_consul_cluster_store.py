"""A cluster with Consul and no etcd: two administrators, shared settings, and an interrupted rolling reboot."""

import json
import shlex
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.cluster_lock import LockState
from nasclustergui.core.errors import StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.script import to_script
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY
from nasclustergui.remote.consul.kv_format import lease_to_session_id
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.subsystem import CONSUL
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.rolling_maintenance import boot_id, maintain, start_maintenance
from tests.lab.second_window import MARKS, slow_plan
from tests.lab.shell import Completed

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "consul": 3, "etcd": False, "gluster": False, "disks": 0}
NUMBERS = (1, 2, 3)


@pytest.fixture(scope="module", autouse=True)
def token() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("NASCLUSTERGUI_CONSUL_TOKEN", MANAGEMENT_TOKEN)
        yield


def run(lab: Lab, *words: str) -> Completed:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=180)


def markers(session: Session) -> list[str]:
    """Return the keys of drains, pending maintenance and silences."""
    names = (item.name for item in session.key_value_store().get_prefix("/cluster/").items)
    return [name.removeprefix("/cluster/") for name in names if "drain" in name or "maintenance" in name]


def test_two_administrators_exclude_each_other(app: App, cluster: Lab, session: Session, output: Path) -> None:
    name = session.profile.name
    hold = session.cluster_lock.acquire(slow_plan("Bert changes", name, 1, 0), Job("bert"), wait=0)
    app.wait(lambda: "Bert changes" in app.frame.status_bar.lock_text, "the other administrator's lock")
    app.workspace.run_action(app.session.cluster_lock.show_lock_action)
    status = app.frame.pages["consul"].cluster_lock
    app.wait(status.break_button.isVisible, "the lock on the Consul page")
    job = app.agree(app.workspace.show_plan(slow_plan("Anna changes", name, 1, 0)))
    app.wait(lambda: job.waiting_for_text, "the job to wait")
    refused = run(cluster, "node", "drain", "node3", "--yes")
    assert (refused.returncode, "Bert changes" in refused.stderr) == (Exit.LOCKED, True), refused.stderr
    assert cluster.sh(1, f"cat {MARKS}", check=False).stdout == ""
    app.shot(output, "lab-consul-cluster-lock")
    hold.release()
    app.finish(job)
    assert cluster.sh(1, f"cat {MARKS}").stdout == "Anna begin\nAnna end\n"
    assert not job.notices
    app.wait(lambda: app.workspace.lock_watcher.lock_status.state is LockState.FREE, "the lock to be free")


@pytest.mark.long
def test_the_lock_commands(cluster: Lab, session: Session) -> None:
    hold = session.cluster_lock.acquire(slow_plan("Bert changes", session.profile.name, 1, 0), Job("bert"), wait=60)
    holder = json.loads(run(cluster, "consul", "cluster-lock", "show", "--json").stdout)["holder"]
    assert holder["title"] == "Bert changes"
    locked = run(cluster, "consul", "lock", "jobs/backup", "--", "sh", "-c", "echo $CONSUL_LOCK_HELD; exit 42")
    assert (locked.returncode, locked.stdout) == (42, "true\n"), locked.stderr
    broken = run(cluster, "consul", "cluster-lock", "break", "--yes", "--confirm", holder["who"])
    assert broken.returncode == Exit.OK, broken.stderr
    assert [session.key_value_store().get(key) for key in (LOCK_KEY, "/jobs/backup/.lock")] == [None, None]
    hold.release()


@pytest.mark.long
def test_an_exported_script_writes_once(cluster: Lab, session: Session) -> None:
    step = store_write_step(StoreKind.CONSUL, "Save", Txn.if_unchanged(Put("/script/größe", b"it's \xff\n"), 0))
    profile = replace(session.profile, name=str(cluster.profile_path))
    script = f'nasclustergui() {{ {shlex.join(PROGRAM)} "$@"; }}\n' + to_script(Plan("Save", "lab", (step,)), profile)
    cluster.hub("sh", "-c", script, timeout=120)
    assert session.key_value_store().get("/script/größe").value == b"it's \xff\n"
    again = cluster.hub("sh", "-c", script, check=False, timeout=120)
    assert again.returncode != Exit.OK
    assert "Changed by another client" in again.stderr


@pytest.mark.long
def test_a_rolling_reboot_is_interrupted_and_resumed(cluster: Lab, session: Session) -> None:
    before = {n: boot_id(cluster, n) for n in NUMBERS}

    def rebooted() -> list[int]:
        return [n for n in NUMBERS if boot_id(cluster, n) not in ("", before[n])]

    with start_maintenance(cluster, "node1", "node2", "node3", "--reboot") as program:
        wait_until(lambda: rebooted() or program.poll() is not None, 300, pause=0.1)
        program.kill()
        interrupted_output = program.communicate()[0]
    assert len(rebooted()) == 1, interrupted_output
    (first,) = rebooted()
    first_boot = boot_id(cluster, first)
    pending = {f"nodes/node{n}/maintenance" for n in NUMBERS}
    assert set(markers(session)) == pending | {
        f"nodes/node{first}/drain",
        f"monitoring/silences/maintenance-node{first}",
    }
    assert "Maintenance is unfinished" in run(cluster, "status").stdout

    resumed = maintain(cluster)
    assert (rebooted(), boot_id(cluster, first)) == (list(NUMBERS), first_boot)
    assert "lock expired" not in resumed.stdout + resumed.stderr
    assert markers(session) == []
    assert "maintenance" not in json.dumps(
        session.require_manager(CONSUL).client.get("/v1/health/state/critical", None)
    )


@pytest.mark.long
def test_the_lock_avoids_the_plans_node_and_outlasts_its_own(cluster: Lab, session: Session) -> None:
    client = session.require_manager(CONSUL).client

    def session_node() -> str:
        with suppress(StoreError):
            lock = session.key_value_store().get(LOCK_KEY)
            if lock and (sessions := client.get(f"/v1/session/info/{lease_to_session_id(lock.lease)}", None)):
                return sessions[0]["Node"]
        return ""

    client.read_leader_address(None)
    changed_node = client.current_agent
    job = Job("plan")
    hold = session.cluster_lock.acquire(
        Plan("Reboot", "lab", (), locked_resources=(f"node/{changed_node}",)), job, wait=60
    )
    lost_node = session_node()
    assert lost_node not in ("", changed_node)
    cluster.poweroff(int(lost_node.removeprefix("node")))
    assert wait_until(lambda: session_node() not in ("", lost_node), 240, pause=1), "autopilot removes a dead server"
    hold.ensure_held(job)
    hold.release()
