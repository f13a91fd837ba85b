"""Move a leaving node's data to the other nodes, and remove its OSDs. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.check_args import to_args
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.failover_volumes import FAILOVER_COPIES, FAILOVER_POOL, usable_bytes
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.core.postcondition import Postcondition, verified_by_task_waiter
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.units import format_size
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, Osd, Pool
from nasclustergui.subsystems.ceph.node_removal.checks import NodeHoldsNoData
from nasclustergui.subsystems.ceph.node_removal.model import CephRemovalFacts
from nasclustergui.subsystems.ceph.osds.disk_plans import emptied_osd_steps
from nasclustergui.subsystems.ceph.osds.plans import data_movement_notice, osd_map_condition
from nasclustergui.subsystems.ceph.validation import require_image_list


def disk_steps(facts: CephRemovalFacts) -> LifecycleSteps:
    """Raises InvalidInput if the other nodes could not take the data."""
    state = facts.state
    osds = [osd for osd in state.osds if osd.node == facts.node]
    if not osds:
        return LifecycleSteps()
    fit = require_room_without(state, facts.node)
    steps = [_emptying_step(facts, osds)]
    for osd in osds:
        steps += emptied_osd_steps(state, osd, is_reachable=facts.is_reachable)
    return LifecycleSteps(data_steps=tuple(steps), consequences=(fit, data_movement_notice(state)))


def require_room_without(state: CephState, node: str) -> Consequence:
    """Return the figures, or raise InvalidInput with them if the volumes would not fit on the other nodes."""
    if state.statistics_error:
        raise InvalidInput(_("It is unknown how full the disks are."), hint=state.statistics_error)
    if flags := sorted(state.flags & {"norebalance", "nobackfill", "norecover"}):
        raise InvalidInput(_("Cluster flags keep the data from moving"), hint=", ".join(flags))
    remaining = [osd for osd in state.osds if osd.node != node and osd.is_up and osd.is_in and osd.crush_weight]
    hosts = sorted({osd.node or osd.host for osd in remaining})
    copies = max((pool.size for pool in state.pools), default=0)
    if len(hosts) < copies:
        text = _("Each file needs {copies} copies on different nodes, but only these would have disks: {nodes}.")
        hint = _("Add a node with disks first, and replace any failed disk.")
        raise InvalidInput(text.format(copies=copies, nodes=summarize_names(hosts)), hint=hint)
    usable = usable_bytes([(osd.host, osd.size or 0) for osd in remaining])
    needed = sum(_claimed_raw_bytes(state, pool) for pool in state.pools if not pool.is_internal) // FAILOVER_COPIES
    figures = {"node": node, "needed": format_size(needed), "usable": format_size(usable)}
    if needed > usable:
        text = _("The volumes need {needed}, but the disks hold only {usable} without {node}.")
        hint = _("Add disks to the other nodes first. A volume counts with its size, even if it is empty.")
        raise InvalidInput(text.format(**figures), hint=hint)
    title = _("The data of {node} moves to {nodes} first").format(node=node, nodes=summarize_names(hosts))
    return Consequence(
        Severity.OK, title, _("The volumes need {needed}, and the disks hold {usable}.").format(**figures)
    )


def _claimed_raw_bytes(state: CephState, pool: Pool) -> int:
    """A failover volume hangs instead of reporting “disk full”, so all of it must fit."""
    claimed = pool.stored or 0
    if pool.name == FAILOVER_POOL:
        require_image_list(state, FAILOVER_POOL)
        claimed = sum(image.size or 0 for image in state.images if image.pool == FAILOVER_POOL)
    return claimed * pool.size // pool.data_chunks


def _script(name: str, osds: Sequence[Osd]) -> Command:
    return shell(load_compact_script("ceph", name), *(str(osd.id) for osd in osds), timeout=STEP_TIMEOUT)


def _emptying_step(facts: CephRemovalFacts, osds: Sequence[Osd]) -> Step:
    is_empty = NodeHoldsNoData(facts.node, tuple(osd.id for osd in osds))
    running = [osd for osd in osds if osd.is_up]
    step = Step(
        title=_("Move the data of {node} to the other nodes").format(node=facts.node),
        node=facts.state.admin_node,
        command=_script("empty_osds.sh", osds),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_command=_script("refill_osds.sh", running) if running else None,
        undo_text=_("Can be undone") if running else "",
        background_task=is_empty.precondition_name,
        driver_args=to_args(is_empty),
    )
    is_verified = verified_by_task_waiter(_("No data depends on the disks of {node}").format(node=facts.node))
    return step.with_postconditions(is_verified, after_undo=list(map(_is_in, running)))


def _is_in(osd: Osd) -> Postcondition:
    return osd_map_condition(osd, _("{osd} is in"), {"in": "1"})


def refill_steps(state: CephState, node: str) -> Iterator[Step]:
    """Yield the step that puts the disks back into use, if the node stays after an interrupted removal."""
    emptied = [osd for osd in state.osds if osd.node == node and osd.is_up and not osd.is_in and not osd.crush_weight]
    if emptied:
        title = _("Use the disks of {node} again").format(node=node)
        step = Step(title, state.admin_node, _script("refill_osds.sh", emptied), DRIVER, risk=Risk.CAUTION)
        yield step.with_postconditions(*map(_is_in, emptied))
