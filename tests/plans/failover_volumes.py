"""Example plans for failover volumes."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.domain.volume_names import plan_register_volume_name
from nasclustergui.subsystems.share.failover import move_plans, plans
from nasclustergui.subsystems.share.failover.rescue.plans import plan_end_rescue, plan_rescue
from nasclustergui.subsystems.share.failover.scrub import plans as scrub
from nasclustergui.subsystems.share.holders.pool_settings import plan_pool_settings
from nasclustergui.subsystems.share.model.domain import DomainLogin
from nasclustergui.subsystems.share.model.failover import FailoverVolumeSpec
from nasclustergui.subsystems.share.model.failover_reports import ScrubPhase
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.smb.plans import plan_create_share
from tests.support.failover_states import (
    ADDRESS,
    GIVEN_UP,
    HEALTHY,
    IN_DOMAIN,
    LOCAL_LOCKS,
    ONE_LEFT,
    POOL,
    PROJECTS,
    REGISTERED,
    RESCUING,
    SCRUBBED,
    SIZE,
    WITHOUT_SHARE,
    facts,
    with_holder,
)
from tests.support.shares import OFFICE

LOGIN = DomainLogin("Administrator", Secret("domain-password"))
SPEC = FailoverVolumeSpec("fast", SIZE, ADDRESS)


def examples() -> Iterator[Plan]:
    yield plans.plan_create_failover_volume(facts(ShareState()), SPEC)
    yield plans.plan_create_failover_volume(facts(OFFICE), SPEC)
    yield plans.plan_create_failover_volume(facts(), FailoverVolumeSpec("second", SIZE))
    yield plans.plan_delete_failover_volume(facts(WITHOUT_SHARE), "fast")
    yield move_plans.plan_move_failover_volume(HEALTHY, "fast", "", "office")
    yield move_plans.plan_move_failover_volume(GIVEN_UP, "fast", "node2", "office")
    yield move_plans.plan_move_failover_volume(GIVEN_UP, "fast", "node3", "office")
    yield move_plans.plan_grow_failover_volume(facts(), "fast", 2 * SIZE)
    yield plan_pool_settings(POOL.with_disks(POOL.disks).with_volume("fast", 17 * SIZE), "node1", "office")
    yield move_plans.plan_change_volume_address(facts(), "fast", "10.20.0.211")
    yield scrub.plan_start_scrub(with_holder(scrub=SCRUBBED), "fast", "office")
    yield scrub.plan_stop_scrub(with_holder(scrub=replace(SCRUBBED, phase=ScrubPhase.SCRUBBING)), "fast", "office")
    yield from (scrub.plan_schedule_scrub(with_holder(scrub=SCRUBBED), "fast", days, "office") for days in (0, 7))
    yield plan_rescue(ONE_LEFT, "office")
    yield plan_end_rescue(RESCUING, "office")
    yield plan_register_volume_name(IN_DOMAIN, "fast", LOGIN, "office")
    yield plans.plan_delete_failover_volume(facts(replace(REGISTERED, shares=OFFICE.shares)), "fast")
    yield plan_create_share(HEALTHY, ShareSpec("scans", "fast", "scans"), "office")
    yield plan_create_share(replace(LOCAL_LOCKS, shares=(PROJECTS,)), ShareSpec("scans", "files", "scans"), "office")
