"""One plan brings a cluster up to date that the code of release 1.0.0 has set up on bare machines."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.subsystems.monitoring.model import RULES_FILE
from tests.bench.watched_lab import checkout_of
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.new_cluster import MANAGERS, Workstation
from tests.lab.paths import HUB_ADDRESS
from tests.lab.rebuilding import change
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SMB_PASSWORD, SMB_USER, VOLUME
from tests.lab.shell import run

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "bare": True, "blank_disks": 2}
EARLIER_RELEASE = "dd2d39091"
# Each script fails on the last node before the update, and succeeds afterwards.
CORRECTIONS = {
    "uncached mount": f"pgrep -af '^[^ ]*glusterfs .*{MOUNT_POINT}$' | grep -e --entry-timeout=0",
    "strict rename": "net conf getparm team 'strict rename' | grep -ix yes",
    "programs": "net conf getparm team 'acl allow execute always' | grep -ix yes",
    "change log": "net conf getparm team full_audit:syslog && systemctl is-active nascluster-changes.timer",
    "copies of the change log": "test -e /usr/local/lib/nascluster-changes/change_copies.py",
    "export's owner": f"setpriv --reuid 4711 --regid 4711 --clear-groups touch {MOUNT_POINT}/builds/file",
    "CTDB's socket": "grep -x RuntimeDirectory=ctdb /etc/systemd/system/ctdb.service.d/nascluster.conf",
    "brick guard": "systemctl is-active nascluster-brick-guard",
    "verification": "systemctl is-active nascluster-verify-agent.socket",
    "boot guard": "systemctl is-enabled nascluster-late-disks",
    "directory attributes": f"getfattr -n security.NTACL /bricks/sdc/{VOLUME}/old",
    "heals with quotas": f"gluster volume info {VOLUME} | grep -x 'cluster.use-anonymous-inode: no'",
    "second administrator": "grep anna@desk /root/.ssh/authorized_keys",
    "node list": "grep nas1 /var/lib/nascluster/node-list*",
    "probes": "grep '_success.*SMB share team.* 1$' /var/lib/prometheus/node-exporter/nascluster-probes.prom",
}


@pytest.fixture
def earlier(cluster: Lab, tmp_path: Path) -> Iterator[Workstation]:
    with checkout_of(EARLIER_RELEASE) as folder:
        if folder is None:
            pytest.skip("the repository lacks the earlier release")
        workstation = Workstation(cluster, tmp_path)
        workstation.environment |= {"PYTHONPATH": str(folder), "PYTHONSAFEPATH": "1"}
        yield workstation


def set_up_office(workstation: Workstation) -> None:
    lab = workstation.lab
    add_backports(lab)
    for n in lab.spec.numbers:  # As systemd does outside a container. Otherwise, the exporter misses the new bricks.
        lab.exec(n, "mount", "--make-rshared", "/")
    services = {"volume": VOLUME, "smb_addresses": FLOATING_ADDRESSES[:1], "prometheus": True}
    workstation.describe(MANAGERS, services=services)
    workstation.setup("--yes")
    password_file = workstation.folder / "password"
    password_file.write_text(SMB_PASSWORD)
    lab.sh(1, f"mkdir {MOUNT_POINT}/old && setfattr -n security.NTACL -v 0x0400 {MOUNT_POINT}/old")
    bricks = " ".join(f"nas{n}:/bricks/sdc/{VOLUME}" for n in lab.spec.numbers)
    for line in (
        f"share user create {SMB_USER} --password-file={password_file}",
        f"share create team {VOLUME} --size-limit=100MiB --audit",
        "share nfs setup",
        f"share nfs create builds --volume={VOLUME} --directory=/builds --rw={HUB_ADDRESS}",
        *(f"node disk prepare nas{n} /dev/sdc" for n in lab.spec.numbers),
        f"gluster volume add-brick {VOLUME} {bricks} --rebalance",
    ):
        change(workstation, *line.split())
    key = workstation.folder / "anna"
    run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "anna@desk", "-f", str(key))
    for n in (1, 2):
        lab.exec(n, "tee", "-a", "/root/.ssh/authorized_keys", text=key.with_suffix(".pub").read_text())


def corrections_in_effect(lab: Lab) -> set[str]:
    return {name for name, script in CORRECTIONS.items() if lab.sh(3, script, check=False).returncode == 0}


def test_one_plan_updates_the_cluster(cluster: Lab, earlier: Workstation) -> None:
    set_up_office(earlier)
    cluster.sh(1, f"echo before >{MOUNT_POINT}/team/letter")
    before = corrections_in_effect(cluster)
    current = Workstation(cluster, earlier.folder)
    change(current, "cluster", "upgrade")

    assert (before, corrections_in_effect(cluster)) == (set(), set(CORRECTIONS))
    share = f"//{FLOATING_ADDRESSES[0].partition('/')[0]}/team"
    assert "before" in cluster.hub("smbclient", share, "-U", f"{SMB_USER}%{SMB_PASSWORD}", "-c", "get letter -").stdout
    change(current, "monitoring", "rule", "set", "cpu", "--no-enabled")  # The nodes report the load of the host.
    current.wait_until_healthy()
    assert change(current, "cluster", "upgrade")["changed"] is False
    programs = json.loads(current.run("node", "program", "list", "--json").stdout)["programs"]
    assert {program["status"] for program in programs} == {"current"}
    assert current.run("drift").stdout == "No drift\n"

    cluster.exec(1, "sed", "-i", "s/import-failed/earlier-rule/", RULES_FILE)
    change(current, "cluster", "upgrade")
    assert "import-failed" in cluster.exec(1, "cat", RULES_FILE).stdout
