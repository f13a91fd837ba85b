"""Each event of the campaign for failover volumes once, with a stand-in for the kernel's RBD client."""

from collections.abc import Iterator

import pytest

from tests.faults.failover.campaign import run_event, running_lab, wait_until_recovered
from tests.faults.failover.events import EVENTS
from tests.lab.cluster import Lab
from tests.lab.requirements import lab_name, require_lab

pytestmark = [pytest.mark.lab, pytest.mark.long]
PART_TIME_LIMIT = 7200


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    require_lab()
    with running_lab(lab_name("failover"), keeps_lab=False) as running:
        wait_until_recovered(running)
        yield running


@pytest.mark.parametrize("event", EVENTS)
def test_no_confirmed_change_is_lost(lab: Lab, event: str) -> None:
    assert run_event(lab, event).failures == []
