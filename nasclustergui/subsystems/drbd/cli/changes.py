"""The commands that change a resource."""

from argparse import Namespace
from collections.abc import Callable
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.cli.show import read_state
from nasclustergui.subsystems.drbd.connections import plans as connections
from nasclustergui.subsystems.drbd.disks import plans as disks
from nasclustergui.subsystems.drbd.disks.model import InspectedResource
from nasclustergui.subsystems.drbd.dual_primary import plans as dual_primary
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.resources import plans as resources
from nasclustergui.subsystems.drbd.resources.model import ReplicaSpec, ReplicationProtocol, ResourceSpec
from nasclustergui.subsystems.drbd.resources.read import read_candidate
from nasclustergui.subsystems.drbd.roles import plans as roles
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.drbd.sync import plans as sync


def _run_for_resource(make_plan: Callable[[DrbdState, str, str], Plan], session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, make_plan(read_state(session), options.resource, session.profile.name), options)


def _run_for_node(make_plan: Callable[[DrbdState, str, str, str], Plan], session: Session, options: Namespace) -> Exit:
    plan = make_plan(read_state(session), options.resource, options.node, session.profile.name)
    return run_plan_command(session, plan, options)


def _run_after_inspection(
    make_plan: Callable[[InspectedResource, str], Plan], session: Session, options: Namespace
) -> Exit:
    inspected = run_query(
        session, _("Examining the disks…"), partial(session.require_manager(DRBD).inspect, options.resource)
    )
    return run_plan_command(session, make_plan(inspected, session.profile.name), options)


delete = partial(_run_for_resource, resources.plan_delete)
up = partial(_run_for_node, connections.plan_up)
down = partial(_run_for_node, connections.plan_down)
connect = partial(_run_for_node, connections.plan_connect)
disconnect = partial(_run_for_node, connections.plan_disconnect)
demote = partial(_run_for_node, roles.plan_demote)
switch_over = partial(_run_for_node, roles.plan_switch_over)
enable_dual_primary = partial(_run_after_inspection, dual_primary.plan_enable_dual_primary)
disable_dual_primary = partial(_run_for_node, dual_primary.plan_disable_dual_primary)
verify = partial(_run_for_node, sync.plan_verify)
stop_verify = partial(_run_for_resource, sync.plan_stop_verify)
repair = partial(_run_for_node, sync.plan_repair)
first_sync = partial(_run_for_resource, sync.plan_first_sync)
pause_sync = partial(_run_for_node, sync.plan_pause_sync)
resume_sync = partial(_run_for_resource, sync.plan_resume_sync)
attach = partial(_run_for_node, disks.plan_attach)
resize = partial(_run_after_inspection, disks.plan_resize)


def promote(session: Session, options: Namespace) -> Exit:
    make_plan = partial(roles.plan_promote, force=options.force, mount_point=options.mount_point)
    return _run_for_node(make_plan, session, options)


def limit_sync(session: Session, options: Namespace) -> Exit:
    plan = sync.plan_limit_sync(read_state(session), options.resource, options.rate, session.profile.name)
    return run_plan_command(session, plan, options)


def create(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    replicas = tuple(
        ReplicaSpec(*_parse_disk(state, disk), address=address)
        for disk, address in zip(options.disks, options.addresses, strict=True)
    )
    spec = ResourceSpec(
        name=options.resource,
        replicas=replicas,
        protocol=ReplicationProtocol(options.protocol),
        port=options.port,
        minor=options.minor,
        overwrite=options.overwrite,
    )
    readers = {replica.node: partial(read_candidate, session.nodes[replica.node]) for replica in replicas}
    candidates = run_query(session, _("Examining the disks…"), partial(gather_or_raise, readers))
    return run_plan_command(session, resources.plan_create(state, candidates, spec, session.profile), options)


def replace_disk(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    node, device = _parse_disk(state, options.disk)
    plan = disks.plan_replace_disk(
        state,
        run_query(session, _("Examining the disks…"), partial(session.nodes_manager.survey_disks, node)),
        name=options.resource,
        device=device,
        cluster=session.profile.name,
        volume=options.volume,
        overwrite=options.overwrite,
    )
    return run_plan_command(session, plan, options)


def _parse_disk(state: DrbdState, text: str) -> tuple[str, str]:
    node, _colon, device = text.partition(":")
    if not node or not device:
        raise InvalidInput(_("“{text}” is not a disk such as node1:/dev/sdb.").format(text=text), field="device")
    return state.node(node).name, device
