"""An image counts against the pool that holds its data."""

import json
from dataclasses import replace
from unittest.mock import Mock

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.image_listing import ImageListing, RbdReader
from nasclustergui.subsystems.ceph.images.plans import plan_create_image, plan_resize_image
from tests.recorded.ceph_states import GIB, healthy

STATE = healthy()  # vms has room for 5800 GiB, and backups for 2048 GiB


def reader(*sizes: int, info: Mock) -> RbdReader:
    """Return a reader that finds images of these sizes in the pool vms. `info` answers `rbd info`."""
    entries = [{"image": f"disk{n:02}", "id": str(n), "size": size * GIB} for n, size in enumerate(sizes)]

    def run(command: Command, _job: Job) -> Result:
        if "info" in command.argv:
            return Result(0, json.dumps(info()))
        if "trash" in command.argv or "--pool=vms" not in command.argv:
            return Result(0, "[]")
        return Result(0, json.dumps(entries if "--long" in command.argv else [entry["image"] for entry in entries]))

    return RbdReader(Mock(run=run), STATE.profile, Job("list"))


def warnings(plan: Plan) -> list[str]:
    return [consequence.title for consequence in plan.consequences if consequence.severity is Severity.WARN]


def test_overcommit_warning_follows_the_data_pool() -> None:
    listing = reader(2000, info=Mock(return_value={"data_pool": "backups"})).list_all(STATE, ImageListing())
    state = replace(STATE, images=listing.images)
    expected = ["Pool backups is overcommitted"]
    assert warnings(plan_create_image(state, "vms/new", 100 * GIB, "lab", data_pool="backups")) == expected
    assert warnings(plan_resize_image(state, "vms/disk00", 2100 * GIB, "lab")) == expected
    assert warnings(plan_create_image(state, "vms/new", 5000 * GIB, "lab")) == []


def test_each_image_is_queried_once_and_the_largest_first() -> None:
    info = Mock(return_value={})
    rbd = reader(*range(1, 26), info=info)
    first = rbd.list_all(STATE, ImageListing())
    assert [image.data_pool for image in first.images] == [None] * 5 + [""] * 20
    assert {image.data_pool for image in rbd.list_all(STATE, first).images} == {""}
    assert info.call_count == 25


def test_single_pool_needs_no_queries() -> None:
    info = Mock()
    reader(1, info=info).list_all(replace(STATE, pools=STATE.pools[:1]), ImageListing())
    info.assert_not_called()


def test_failed_query_ends_the_queries_but_keeps_the_listing() -> None:
    info = Mock(side_effect=Unreachable("node1", "no route"))
    listing = reader(1, 2, info=info).list_all(STATE, ImageListing())
    assert [image.data_pool for image in listing.images] == [None, None]
    assert not listing.errors
    assert info.call_count == 1
