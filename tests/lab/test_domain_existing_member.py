"""A server that was joined by hand becomes a cluster, and its users keep their IDs."""

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.domain_controller import MEMBER, OUTSIDER, PASSWORDS, DomainController, create_group_share, install
from tests.lab.smb_cluster import SETUP, run_app

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "joined": 2, "disks": 1, "etcd": False, "shares_installed": True}
SMB_CONF = """[global]
security = ads
realm = LAB.TEST
workgroup = LAB
idmap config *:backend = autorid
idmap config *:range = 1000000 - 19999999
[scans]
path = /srv
"""
# A new database would never choose the range number 7.
JOIN_BY_HAND = """net ads join --no-dns-updates --user=Administrator
net idmap set config 'minvalue:1000000 rangesize:100000 maxranges:190'
net idmap set range 7 "$(net getdomainsid | sed -n 's/^SID for domain.*: //p')"
systemctl restart winbind smbd"""


def test_member_keeps_its_ids(cluster: Lab) -> None:
    controller = DomainController(cluster, 3)
    controller.provision()
    install(cluster, 2, "winbind", "libnss-winbind")
    cluster.exec(2, "tee", "/etc/samba/smb.conf", text=SMB_CONF)
    cluster.exec(2, "env", f"PASSWD={PASSWORDS['Administrator']}", "sh", "-ec", JOIN_BY_HAND, timeout=300)
    ids = controller.member_ids(2)
    assert ids.startswith("170")

    output = run_app(cluster, *SETUP, *controller.login_options(OUTSIDER), "--yes", status=Exit.FAILED)
    assert "Failed to join" in output, output
    assert cluster.exec(2, "cat", "/etc/samba/smb.conf").stdout == SMB_CONF
    assert controller.smbclient(MEMBER, cluster.address(2), "scans", "ls").returncode == 0

    run_app(cluster, *SETUP, *controller.login_options(), "--yes")
    cluster.sh(2, "net cache flush")
    assert controller.member_ids(1) == controller.member_ids(2) == ids
    create_group_share(cluster, "office")
    controller.assert_only_the_group_writes("office")
    assert controller.smbclient(MEMBER, cluster.address(2), "scans", "ls").returncode == 0
    assert "Not checked" not in run_app(cluster, "share", "domain", "status")

    controller.stop()
    run_app(cluster, "share", "domain", "leave", "--keep-account", "--yes")
    assert "not members" in run_app(cluster, "share", "domain", "status")
