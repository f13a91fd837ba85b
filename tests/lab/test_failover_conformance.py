"""A share on a failover volume behaves like a plain Samba, although Samba's locks are kept on the node.

The kernel's RBD client is a stand-in (scripts/stand_in_rbd.sh).
"""

import pytest

from nasclustergui.subsystems.share.model.share_spec import SharePurpose
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, create_volume_on_first_node
from tests.lab.plain_samba import PLAIN_ROOT, PLAIN_SHARE, start_plain_samba
from tests.lab.requirements import require_commands
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SHARE, SMB_USER
from tests.lab.smb_cluster import create_user, run_app
from tests.lab.smb_model import model_difference
from tests.lab.smbtorture_differences import FAILOVER_DIFFERENCES
from tests.lab.test_share_conformance import PLAIN_DIRECTORIES, check_preset, create_shares, passes_of_plain_samba

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = CEPH_LAB


@pytest.fixture(scope="module", autouse=True)
def servers(cluster: Lab) -> None:
    create_volume_on_first_node(cluster)
    create_user(cluster, SMB_USER)
    run_app(cluster, "share", "create", SHARE, VOLUME, "--yes")
    start_plain_samba(cluster, {PLAIN_SHARE: f"{PLAIN_ROOT}-model", **PLAIN_DIRECTORIES})


def test_random_operations_match_one_plain_samba(cluster: Lab) -> None:
    difference = model_difference(cluster, seed=2, count=2000, addresses=(ADDRESS, ADDRESS))
    assert not difference, difference


def test_team_folder_passes_smbtorture(cluster: Lab) -> None:
    require_commands(["smbtorture"])
    directories = create_shares(cluster, SharePurpose.TEAM, VOLUME, MOUNT_POINT)
    check_preset(cluster, passes_of_plain_samba(cluster), SharePurpose.TEAM, directories, FAILOVER_DIFFERENCES)
