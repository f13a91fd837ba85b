"""The quota limits of restored folders."""

import json
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.file_server.restore.driver import FileRestoreDriver
from nasclustergui.cluster.file_server.restore.limits import plan_limits, restored_limits, unknown_limits
from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec, SavedLimit
from nasclustergui.cluster.file_server.restore.plans import plan_restore_files
from nasclustergui.core.command import Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.quota.model import UNCOUNTED_LIMIT, DirectoryQuota, VolumeQuota
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from tests.plans.gluster import DATA, POOL
from tests.support.restore_scenes import BACKUP, PREVIEW, SHARE

SAVED = [SavedLimit("data", path, 4096) for path in ("/web", "/web/scans", "/web/scans/old", "/web/scans2")]
SPEC = FileRestoreSpec(SHARE, BACKUP, ("web/scans",))


def target(*limits: DirectoryQuota, quota: str = "on") -> QuotaTarget:
    return QuotaTarget(replace(DATA, options={"features.quota": quota}), VolumeQuota(True, limits), POOL, "lab")


@pytest.mark.parametrize(
    ("destination", "parents", "expected"),
    [
        ("web/scans", (), ["/web/scans", "/web/scans/old"]),
        ("web/scans (then)", (), ["/web/scans (then)", "/web/scans (then)/old"]),
        ("web/scans", ("web",), ["/web", "/web/scans", "/web/scans/old"]),
    ],
)
def test_limits_follow_their_folders(destination, parents, expected):
    preview = replace(PREVIEW, destinations=(destination,), created_parents=parents)
    saved = [*SAVED, SavedLimit("other", "/web/scans/x", 1)]
    assert [limit.path for limit in restored_limits(saved, SPEC, preview)] == expected


def test_missing_limits_are_set_after_the_files_and_present_ones_are_kept():
    limits = plan_limits(SAVED[:2], target(DirectoryQuota("/web", replace(UNCOUNTED_LIMIT, hard=8192))))
    _files, limit = plan_restore_files(SPEC, PREVIEW, "lab", limits=limits).steps
    assert "limit-usage /web/scans 4096" in limit.command_text
    assert "keep their present" in limits.consequences[-1].title


@pytest.mark.parametrize(
    ("limits", "expected"),
    [
        (plan_limits(SAVED[1:2], target(quota="off")), "did not get their quota limits back: /web/scans"),
        (unknown_limits(NasError("no list")), "are not restored"),
    ],
)
def test_result_names_limits_that_did_not_come_back(limits, expected):
    (step,) = plan_restore_files(SPEC, PREVIEW, "lab", limits=limits).steps
    answer = Result(0, json.dumps({"files": 3, "size": 1, "altered_links": []}))
    job = Job("restore")
    FileRestoreDriver({step.node: Mock(run=Mock(return_value=answer))}).run(step.node, step.command, job)
    assert expected in job.result_text
