"""What Ceph 19 and 20 do differently."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.ceph.cephfs import plans
from nasclustergui.subsystems.ceph.cephfs.model import FileSystemChanges
from nasclustergui.subsystems.ceph.cephfs.mounting import client_requirements
from nasclustergui.subsystems.ceph.model import HealthCheck, HealthStatus
from nasclustergui.subsystems.ceph.s3.model import Bucket
from nasclustergui.subsystems.ceph.s3.requests import request_step
from tests.recorded.ceph_troubles.cephfs import with_contents
from tests.recorded.ceph_troubles.s3 import with_store


def with_warning(code, version="20.2.4"):
    check = HealthCheck(code, HealthStatus.WARNING, "1 MDSs report it", ("mds.node1(mds.0): details",))
    return replace(with_contents(sessions=()), checks=(check,), versions=(version,))


def test_ranks_are_not_changed_during_any_warning_of_a_server():
    changes = FileSystemChanges(max_mds=2)
    with pytest.raises(InvalidInput, match="unhealthy"):
        plans.plan_change_file_system(with_warning("MDS_SLOW_REQUEST"), "files", changes, "office")
    assert plans.plan_change_file_system(with_warning("MDS_SLOW_REQUEST", "16.2.15"), "files", changes, "office").steps


def test_file_system_is_not_failed_while_its_journal_is_behind():
    with pytest.raises(InvalidInput, match="unhealthy"):
        plans.plan_delete_file_system(with_warning("MDS_TRIM"), "files", "office")
    assert plans.plan_delete_file_system(with_warning("MDS_SLOW_REQUEST"), "files", "office").steps


def test_mount_instructions_name_what_a_new_key_needs():
    assert "Linux 7.0" in client_requirements(replace(with_contents(), versions=("20.2.4",)))
    assert "Linux" not in client_requirements(replace(with_contents(), versions=("18.2.7",)))


@pytest.mark.parametrize("owner", ["RGW12345678901234567", ""])
def test_bucket_of_an_account_is_left_to_its_own_keys(owner):
    with pytest.raises(InvalidInput, match="belongs to an account"):
        request_step(with_store(), "Change", Bucket("shared", owner=owner), ("put",))
