"""The settings of Ceph with which full volumes fill no disk, also after one has failed. No I/O.

Each function takes the pool as it will be, with its new disks and sizes. See docs/design/usable-space.md.
"""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.failover_volumes import (
    FAILOVER_COPIES,
    FAILOVER_POOL,
    REBUILD_OPTION,
    AutomaticRebuild,
    automatic_rebuild,
    balanced_weights,
    fits_on_each_disk,
    placement_group_count,
    replicated_bytes,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.holders.checks import FULLEST_FRACTION, CopiesAreSpread
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.validation import failed_disk_error
from nasclustergui.subsystems.share.model.state import DRIVER

_TIMEOUT = 120.0
_REBALANCE_SECONDS = 30 * 24 * 3600.0  # The wait ends much sooner if nothing moves.
_WEIGHT_TOLERANCE = 0.03  # More than that of weigh_osds.py, so that its result always passes
_BALANCER_DEFAULTS = {"active": "true", "mode": "upmap", "upmap_max_deviation": "5"}
_BALANCER_OPTIONS = {**_BALANCER_DEFAULTS, "upmap_max_deviation": "1"}


def room_steps(pool: PoolFacts, node: str) -> LifecycleSteps:
    """Return what must precede a new or larger volume: the settings, and the wait for their effect.

    Raises InvalidInput if that wait could not end.
    """
    settings = pool_setting_steps(pool, node)
    if fits_on_each_disk(pool.host_disks, pool.claimed_bytes):
        return settings
    if pool.failed_hosts:
        raise failed_disk_error(pool.failed_hosts)
    return settings._replace(steps=(*settings.steps, rebalance_step(pool, node)))


def pool_setting_steps(pool: PoolFacts, node: str) -> LifecycleSteps:
    """Return the steps for the settings that are missing."""
    rebuild = automatic_rebuild(pool.host_disks, pool.claimed_bytes)
    steps = list(_rebuild_steps(pool, rebuild, node))
    consequences = [_waiting_consequence()] if steps and rebuild is AutomaticRebuild.NEVER else []
    if balancing := list(_balancing_steps(pool, node)):
        steps += balancing
        text = _("It moves data in the background, also in other Ceph pools. Clients keep working.")
        consequences.append(Consequence(Severity.INFO, _("Ceph fills the disks evenly"), text, is_housekeeping=True))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def rebalance_step(pool: PoolFacts, node: str) -> Step:
    is_spread = CopiesAreSpread(sum(pool.image_sizes.values())).as_postcondition(
        _("The copies are spread evenly over the disks"), timeout=_REBALANCE_SECONDS, driver=DRIVER
    )
    command = Command(("ceph", "pg", "stat"), timeout=_TIMEOUT, read_only=True)
    step = Step(_("Wait until the copies are spread over the disks"), node, command, driver="nodes")
    return step.with_postconditions(is_spread)


def plan_pool_settings(pool: PoolFacts, node: str, cluster: str) -> Plan:
    """Plan the settings for the volumes and disks that exist. Raises AlreadyInEffect."""
    title = _("Keep the failover volumes from filling a disk")
    settings = pool_setting_steps(pool, node)
    if not settings.steps:
        raise AlreadyInEffect(title)
    return Plan(
        title=title,
        cluster=cluster,
        steps=settings.steps,
        consequences=settings.consequences,
        locked_resources=(f"ceph/pools/{FAILOVER_POOL}",),
    )


def _waiting_consequence() -> Consequence:
    text = _(
        "The other disks have no room for its copies, so Ceph does not rebuild them there. "
        "Until it is replaced, some files have two copies instead of three."
    )
    return Consequence(Severity.INFO, _("A failed disk waits for its replacement"), text)


def _rebuild_steps(pool: PoolFacts, rebuild: AutomaticRebuild, node: str) -> Iterator[Step]:
    """A value of the administrator's stays for as long as Ceph's default would do."""
    value = pool.options.get(f"mon/{REBUILD_OPTION}")
    current = next((each for each in AutomaticRebuild if each.printed_value == value), AutomaticRebuild.CEPH_DEFAULT)
    if rebuild is current or (rebuild < current and pool.has_osds_out):  # They may return.
        return
    step = _ceph_step(rebuild.step_title, node, *rebuild.ceph_arguments)
    if rebuild is AutomaticRebuild.CEPH_DEFAULT:
        yield step
    else:
        yield step.with_postconditions(_has_option("mon", REBUILD_OPTION, rebuild.printed_value))


def _balancing_steps(pool: PoolFacts, node: str) -> Iterator[Step]:
    """Ceph's defaults leave a disk up to five placement groups too many. Only half-empty disks can afford that."""
    claimed = pool.claimed_bytes
    is_roomy = 2 * claimed <= pool.capacity and pool.fullest_fraction(claimed) <= FULLEST_FRACTION
    if is_roomy or len(pool.disks) <= FAILOVER_COPIES or fits_on_each_disk(pool.host_disks, claimed):
        return
    for name, value in _BALANCER_OPTIONS.items():
        option = f"mgr/balancer/{name}"
        if pool.options.get(f"mgr/{option}", _BALANCER_DEFAULTS[name]) != value:
            title = _("Set {name} to {value}").format(name=option, value=value)
            # Ceph knows a module's options only once a manager has loaded it.
            step = _ceph_step(title, node, "config", "set", "mgr", option, value, "--force")
            yield step.with_postconditions(_has_option("mgr", option, value))
    weights = zip(pool.disks, balanced_weights(pool.host_disks), strict=True)
    if any(abs((disk.weight or disk.size) - wanted) > _WEIGHT_TOLERANCE * wanted for disk, wanted in weights):
        yield _weights_step(pool, node)
    groups = placement_group_count(pool.host_disks)
    if pool.has_pool and pool.groups < groups:
        title = _("Divide the volumes' data into {count} placement groups").format(count=groups)
        yield _ceph_step(title, node, "osd", "pool", "set", FAILOVER_POOL, "pg_num", str(groups))


def _weights_step(pool: PoolFacts, node: str) -> Step:
    program = ("/usr/bin/python3", "-Ic", resource_text("failover", "weigh_osds.py"))
    limit = str(replicated_bytes(pool.host_disks))
    is_weighted = command_succeeds(
        _("No node weighs more than one copy"), Command((*program, "check", limit), timeout=_TIMEOUT)
    )
    command = Command((*program, "set", limit), timeout=_TIMEOUT)
    step = Step(_("Weigh the disks by what their node can take"), node, command, driver="nodes")
    return step.with_postconditions(is_weighted)


def _ceph_step(title: str, node: str, *arguments: str) -> Step:
    return Step(title, node, Command(("ceph", *arguments), timeout=_TIMEOUT), driver="nodes")


def _has_option(section: str, name: str, value: str) -> Postcondition:
    command = Command(("ceph", "config", "get", section, name), timeout=_TIMEOUT)
    return command_succeeds(_("{name} is {value}").format(name=name, value=value), command, expected_output=value)
