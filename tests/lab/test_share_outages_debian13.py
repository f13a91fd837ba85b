"""The outages of a share with every option on, with GlusterFS 11.1."""

import pytest

from tests.lab import test_share_outages
from tests.lab.roots import NodeOS
from tests.lab.test_share_outages import (  # noqa: F401
    office,
    test_folder_that_a_node_cannot_open_is_reported_until_it_can,
    test_healthy_and_go_mean_equal_copies,
)

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**test_share_outages.LAB, "os": NodeOS.DEBIAN13}
SUBPARTS = ("seeds_4_to_6", "seeds_7_to_10")
PART_TIME_LIMIT = 7200
