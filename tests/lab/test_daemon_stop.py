"""A daemon that would not come back keeps running, and a node's lost files get the remedy that works."""

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.session.session import Session
from tests.lab.backup_runner import create_volume
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.test_domain import assert_status_reports, fault

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 320, "memory_mb": 256}


@pytest.mark.parametrize(
    ("unit", "file", "damage", "reason"),
    [
        ("etcd", "/etc/default/etcd", "echo ETCD_FORCE_NEW_CLUSTER=true >>", "would start a new cluster"),
        ("glusterd", "/etc/glusterfs/glusterd.vol", "truncate -s 0", "missing, empty or malformed"),
        ("glusterd", "/usr/sbin/glusterd", "rm", "missing, empty or not executable"),
    ],
)
def test_restart_waits_for_the_repair(
    cluster: Lab, session: Session, unit: str, file: str, damage: str, reason: str
) -> None:
    def process() -> str:
        return cluster.exec(2, "systemctl", "show", "--property=MainPID", unit).stdout

    step = unit_step("node2", "Restart", UnitVerb.RESTART, unit).with_daemon_stop(DaemonStop(unit))
    plan = Plan("Restart", session.profile.name, (step,))
    before = process()
    with (
        fault(cluster, 2, f"cp -a {file} /root/saved && {damage} {file}", f"mv /root/saved {file}"),
        pytest.raises(NasError, match=reason),
    ):
        session.executor.run(plan, Job("restart"))
    assert process() == before
    session.executor.run(plan, Job("restart"))
    assert process() != before


def test_peer_without_its_files_is_rebuilt(cluster: Lab) -> None:
    run = CommandLine(cluster)
    create_volume(cluster, "data", "replica 3 " + " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3)))
    cluster.sh(2, "cd /var/lib/glusterd && rm -r glusterd.info peers/* vols/* && systemctl restart glusterd")
    assert_status_reports(cluster, "node2 has lost its GlusterFS configuration")
    assert "node rebuild node2" in run("gluster peer repair node2 --dry-run", Exit.INVALID)
    run("node rebuild node2 --yes --confirm node2")
    assert cluster.sh(1, "gluster peer status").stdout.count("Peer in Cluster (Connected)") == 2


def test_full_system_disk_is_named(cluster: Lab) -> None:
    with fault(cluster, 3, "head -c 256M /dev/zero >/filler || true", "rm /filler"):
        assert_status_reports(cluster, "/ on node3 is 100")
