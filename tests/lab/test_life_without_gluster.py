"""The life campaign in an office with a failover volume. See docs/fault-campaign.md."""

from pathlib import Path

import pytest

from tests.faults.life.campaign import LifeCampaign
from tests.faults.life.storage import FAILOVER
from tests.lab.requirements import lab_name, require_lab

pytestmark = [pytest.mark.lab, pytest.mark.long]
PART_TIME_LIMIT = 5400  # A seed cannot be split.
SUBPARTS = ("seed4",)


@pytest.mark.parametrize("seed", [1, 4], ids=("seed1", *SUBPARTS))
def test_features_survive_the_events(seed: int, output: Path) -> None:
    require_lab()
    campaign = LifeCampaign(seed, lab_name("life"), output / f"life-without-gluster-{seed}.jsonl", storage=FAILOVER)
    setup, *events = campaign.run()
    assert {result.event: result.failures for result in (setup, *events) if result.failures} == {}
    assert len(events) == FAILOVER.events_per_seed
