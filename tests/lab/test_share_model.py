"""Clients of two nodes get the same results from a team folder as from one plain Samba."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.plain_samba import start_plain_samba
from tests.lab.smb_cluster import set_up_team_folder
from tests.lab.smb_model import failed_coherence_scenarios, model_difference

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares_installed": True}
# Turns by seed. Samba 4.17 lets a client replace a file that another has open, and on the cluster, closing that handle
# can be denied (1234, 1497). If the old file was to be deleted, the plain Samba deletes the new one (1236, 1238).
KNOWN_DIFFERENCES = {2: (1234, 1236, 1238, 1497)}


@pytest.fixture(scope="module", autouse=True)
def servers(cluster: Lab) -> None:
    set_up_team_folder(cluster)
    start_plain_samba(cluster)


@pytest.mark.parametrize(("seed", "count"), [(1, 200), pytest.param(2, 2000, marks=pytest.mark.long)])
def test_random_operations_match_one_plain_samba(cluster: Lab, seed: int, count: int) -> None:
    difference = model_difference(cluster, seed=seed, count=count, known_turns=KNOWN_DIFFERENCES.get(seed, ()))
    assert not difference, difference


@pytest.mark.long
def test_first_operation_after_a_change_is_right(cluster: Lab) -> None:
    assert failed_coherence_scenarios(cluster) == {}
