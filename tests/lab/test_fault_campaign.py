"""The fault campaign: the status and the reboot check must agree with real clients. See docs/fault-campaign.md."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.faults.campaign import Campaign
from tests.faults.kinds import Kind
from tests.faults.report import summary
from tests.faults.results import Result, has_passed, load_results
from tests.faults.scenes import SCENES
from tests.lab.requirements import lab_name, require_lab, require_programs
from tests.lab.services.consul import CONSUL_PROGRAMS
from tests.lab.services.k3s import KUBERNETES

pytestmark = [pytest.mark.lab, pytest.mark.extended]
SEED = 3  # that of the results in the documentation
DRAWS_PER_SCENE = 30
SUBPARTS = ("gluster", "shares", "ceph", "consul", "swarm", "k3s", "drbd")
GUEST_SUBPARTS = ("drbd",)


def test_short_campaign() -> None:
    """These faults take effect at once and last, so the outcome does not depend on timing."""
    require_lab()
    campaign = Campaign(seed=1, kinds=[Kind.STOP], reboot_rate=0, lab_name=lab_name("faults"))
    draws = ["gluster:none:cluster:-:node1", "gluster:stop:all:haproxy:node3", 0, 1]
    results: list[Result] = []
    campaign.run("gluster", draws, results.append)
    assert [list(result.client_failures) for result in results[:2]] == [[], ["web"]]
    assert len(results) == len(draws)
    assert has_passed(results), summary(results)


@pytest.mark.long
@pytest.mark.parametrize("scene", SCENES)
def test_long_campaign(scene: str, output: Path) -> None:
    require_lab()
    if scene == "consul":
        require_programs(CONSUL_PROGRAMS)
    if scene == "k3s":
        require_programs(KUBERNETES)
    file = output / f"fault-campaign-{scene}.jsonl"
    file.unlink(missing_ok=True)
    options = (f"--seed={SEED}", f"--scene={scene}", f"--draws={DRAWS_PER_SCENE}", f"--output={file}")
    subprocess.run([sys.executable, "-m", "tests.faults", *options], check=False)
    results = load_results(file)
    assert len(results) >= DRAWS_PER_SCENE - 1, summary(results)
    assert has_passed(results), summary(results)
