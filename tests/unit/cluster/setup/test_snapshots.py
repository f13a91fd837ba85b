"""When the setup chooses thin LVM and schedules snapshots."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.setup.description import StorageDescription
from nasclustergui.cluster.setup.description_file import format_description, parse_description
from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.plans import plan_setup
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.machines.block_devices.model import DiskPreparation
from tests.support.setup_facts import completed_facts, fresh_facts, with_thin_support

PLAIN = DiskPreparation("12ab", "/bricks/sdb")
THIN = replace(PLAIN, thin=True)


def thin_disks_and_schedules(facts: SetupFacts) -> tuple[int, int]:
    titles = "\n".join(step.title for step in plan_setup(facts).steps)
    return titles.count("XFS on thin LVM"), titles.count("Install the schedule")


@pytest.mark.parametrize(
    ("storage", "expected"),
    [
        (StorageDescription(), (4, 4)),
        (StorageDescription(snapshots=False), (4, 0)),
        (StorageDescription(thin_lvm=False), (0, 0)),
    ],
)
def test_description_overrides_the_default(storage: StorageDescription, expected: tuple[int, int]) -> None:
    facts = with_thin_support(fresh_facts())
    saved = parse_description(format_description(replace(facts.description, storage=storage)), "file")
    assert thin_disks_and_schedules(replace(facts, description=saved)) == expected


@pytest.mark.parametrize(
    ("facts", "reason"),
    [
        (fresh_facts(), "dm-thin-pool"),
        (with_thin_support(fresh_facts(), size=500 << 20), "nas1:/dev/sdb"),
        (with_thin_support(fresh_facts(), preparation=PLAIN), "other disks"),
        (with_thin_support(completed_facts(but="nas4")), "other disks"),
    ],
)
def test_plan_says_why_the_disks_stay_plain(facts: SetupFacts, reason: str) -> None:
    assert thin_disks_and_schedules(facts) == (0, 0)
    assert any(reason in consequence.text for consequence in plan_setup(facts).consequences)


@pytest.mark.parametrize(("snapshots", "severity"), [(True, Severity.WARN), (False, Severity.INFO)])
def test_new_cluster_is_warned_if_it_lacks_the_snapshots_that_it_asks_for(snapshots, severity):
    facts = fresh_facts()
    description = replace(facts.description, storage=StorageDescription(snapshots=snapshots))
    consequences = plan_setup(replace(facts, description=description)).consequences
    assert [each.severity for each in consequences if "cannot have snapshots" in each.title] == [severity]


def test_interrupted_and_extended_setups_stay_thin() -> None:
    assert thin_disks_and_schedules(with_thin_support(fresh_facts(), preparation=THIN)) == (3, 4)
    assert thin_disks_and_schedules(with_thin_support(completed_facts(but="nas4"), preparation=THIN)) == (1, 0)


@pytest.mark.parametrize("preparation", [PLAIN, THIN])
def test_completed_cluster_is_not_changed(preparation: DiskPreparation) -> None:
    with pytest.raises(AlreadyInEffect):
        plan_setup(with_thin_support(completed_facts(), preparation=preparation))
