"""The life campaign: every office feature must survive events in random order. See docs/fault-campaign.md."""

from pathlib import Path

import pytest

from tests.faults.life.campaign import LifeCampaign
from tests.faults.life.storage import GLUSTER
from tests.lab.requirements import lab_name, require_lab

pytestmark = [pytest.mark.lab, pytest.mark.long]
PART_TIME_LIMIT = 10_800  # A seed cannot be split, and takes over an hour beside other parts.
SUBPARTS = ("seed2", "seed3")  # Together with the first, they draw every event.


@pytest.mark.parametrize("seed", [1, 2, 3], ids=("seed1", *SUBPARTS))
def test_features_survive_the_events(seed: int, output: Path) -> None:
    require_lab()
    setup, *events = LifeCampaign(seed, lab_name("life"), output / f"life-{seed}.jsonl").run()
    assert {result.event: result.failures for result in (setup, *events) if result.failures} == {}
    assert len(events) == GLUSTER.events_per_seed
