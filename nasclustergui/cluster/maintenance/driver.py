"""Run maintenance steps: wait until a node can be taken down, and afterwards until it has fully recovered."""

import time
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from nasclustergui.cluster.maintenance.model import MaintenancePhase, NodeMaintenanceProgress
from nasclustergui.cluster.maintenance.obstacles import StartupState, gate_obstacle, judge_recovery, read_startup_state
from nasclustergui.cluster.maintenance.results import report_old_kernel, report_outdated_daemons, report_start_obstacles
from nasclustergui.cluster.probes.texts import result_title
from nasclustergui.cluster.reboot.checks import run_live_checks
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision, answer_for_effect, decide_reboot
from nasclustergui.core.clock import wall_time
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, NodeError, PlanOutdated
from nasclustergui.core.events import Resolution
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle, Patience
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count, format_duration
from nasclustergui.core.waiting import wait_for
from nasclustergui.execution.checks import BaseDriver, CheckTable
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.docker.health import is_reachable
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.replicas.after_heal import comparison_effect
from nasclustergui.subsystems.gluster.safety import up_to_date_bricks
from nasclustergui.subsystems.gluster.self_heal import heal_daemon_advice, is_heal_daemon_disabled
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

DRIVER = "maintenance"
REBOOT_COMMAND = Command(("systemctl", "reboot"))
POLL_INTERVAL = 2.0  # seconds
# a failure counts only after this many seconds and polls; see `PersistentCondition`
MIN_FAILURE_SECONDS = 15.0
MIN_FAILURE_POLLS = 4
RECOVERY_TIMEOUT = 1200.0  # seconds allowed for a boot, or for an outage of the workstation's network
MAX_ETCD_LAG = 1000  # etcd log entries that a member may lag behind
_READ_BOOT_ID = Command(("cat", "/proc/sys/kernel/random/boot_id"), timeout=5.0, needs_root=False)
_FAILED_STATES = ("critical", "stale", "unknown")  # values of `component.row_severity` that mean: not known to work
ComponentNames = Mapping[tuple[str, str], str]  # display name by (node, component key)


def read_boot_id(session: Session, node: str, job: Job) -> str:
    """Return the node's boot id, which changes at every boot. Raises NodeError."""
    return session.nodes[node].run(_READ_BOOT_ID, job).stdout.strip()


class PersistentCondition:
    """Distinguishes a lasting failure from a brief one, since a single failed poll means little on a busy machine."""

    def __init__(self) -> None:
        self._since = 0.0
        self._polls = 0

    def update(self, holds: bool) -> bool:
        """Record one poll, and return whether the condition has now persisted long enough."""
        self._polls = self._polls + 1 if holds else 0
        self._since = self._since if self._polls > 1 else time.monotonic()
        return self._polls >= MIN_FAILURE_POLLS and time.monotonic() - self._since > MIN_FAILURE_SECONDS


class MaintenanceDriver(BaseDriver):
    """The plan driver for maintenance steps.

    Everything that worked on a node before its maintenance must work afterwards, and the other nodes must keep working
    throughout. For each step, the executor calls `check_precondition` before the command, `run` for the command, and
    `wait_for_task` to wait for its effect if the step asks for that. A step without a node is the gate: it runs no
    command, and only waits until the reboot check answers GO.

    Attributes:
        state_before: The state at the gate, which the node must recover to. None after an interruption.
        node_progress: The node that was worked on last and its phase, for the window. Outdated once its job has ended.
    """

    runs_on_workstation = True
    check_table = CheckTable("nasclustergui.cluster.maintenance.checks")

    def __init__(self, session: Session) -> None:
        self.session = session
        self.state_before: ClusterState | None = None
        self.node_progress: NodeMaintenanceProgress | None = None

    def _enter_phase(self, node: str, job: Job, phase: MaintenancePhase) -> None:
        turn = self.node_progress
        started_at = turn.started_at if turn is not None and (turn.node, turn.job) == (node, job) else wall_time()
        self.node_progress = NodeMaintenanceProgress(node=node, job=job, started_at=started_at, phase=phase)

    def check_precondition(self, step: Step, job: Job) -> None:
        if not step.node:
            self._enter_phase(step.driver_args["node"], job, MaintenancePhase.PREPARING)
        super().check_precondition(step, job)

    def run(self, node: str, command: Command, job: Job) -> Result:
        if not node:  # the gate step, whose work was done in `check_precondition`
            return Result(0, stdout="")
        self._enter_phase(
            node, job, MaintenancePhase.REBOOTING if command == REBOOT_COMMAND else MaintenancePhase.WORKING
        )
        try:
            return self.session.nodes_manager.run(node, command, job)
        except NodeError as error:
            if command != REBOOT_COMMAND or not error.may_have_been_sent:
                raise
            return Result(0, stdout="")  # the node went down before replying; `wait_for_task` confirms the reboot

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait until the node has booted, if the step has its old boot id as "boot", and until it has recovered."""
        node = step.driver_args["node"]
        if boot := step.driver_args.get("boot"):
            self._wait_for_boot(node, boot, job)
        self._enter_phase(node, job, MaintenancePhase.RECOVERING)
        self._wait_for_recovery(node, job)
        self._enter_phase(node, job, MaintenancePhase.FINISHING)
        if "reports_kernel" in step.driver_args:
            with suppress(NasError):  # The step makes no promise about the kernel or restarts.
                report_old_kernel(self.session.nodes[node], job)
                report_outdated_daemons(self.session.nodes[node], job)
                report_start_obstacles(self.session.nodes[node], job)

    def _read_state(self, job: Job) -> ClusterState:
        """Read the cluster state. If no node responds at all, assume a network problem on our side and keep trying."""
        deadline = time.monotonic() + RECOVERY_TIMEOUT
        while True:
            self.session.invalidate_cache()  # discard cached data
            state = self.session.read_all_with_details(job)
            if any(node.online for node in state.nodes.nodes):
                return state
            if time.monotonic() > deadline:
                hint = _("Check this workstation's network, then the switch and power supply that the nodes share.")
                raise NasError(join_sentences(_("No node is responding")), hint=hint)
            job.report_progress(_("No node is responding"))
            job.sleep(POLL_INTERVAL)

    def wait_for_go(self, node: str, job: Job, *, will_reboot: bool, will_switch_over: bool) -> ClusterState:
        """Wait for a GO for the node, and return the state at that time.

        Raises PlanOutdated if it remains NO, or if the reasons to wait do not change.
        """
        refused = PersistentCondition()
        patience = Patience()
        while True:
            state = self._read_state(job)
            checks = run_live_checks(self.session, state, (node,), job, will_reboot=will_reboot)
            # an empty LockStatus, because the cluster lock that this plan holds is no reason to wait
            decision = decide_reboot(
                state, (node,), LockStatus(), {(node,): checks.reasons}, after_switchover=will_switch_over
            )
            if decision.answer is RebootAnswer.GO:
                job.seconds_left_range = None
                return replace(state, probes=checks.endpoints)
            if refused.update(decision.answer is RebootAnswer.NO):
                raise _refusal_error(decision)
            obstacle = gate_obstacle(decision, state)
            if patience.has_run_out(obstacle):
                raise _refusal_error(decision, obstacle.stop_reason)
            job.report_progress(
                _("Waiting to take down {node}: {reason}").format(node=node, reason=decision.reasons[0].effect.title)
            )
            job.seconds_left_range = decision.seconds_left_range
            job.sleep(POLL_INTERVAL)

    def _wait_for_boot(self, node: str, old_boot_id: str, job: Job) -> None:
        booting = _("{node} is booting").format(node=node)

        def find_pending() -> str:
            with suppress(NodeError):
                if read_boot_id(self.session, node, job) != old_boot_id:
                    return ""
            self.session.nodes.retry_unless_refused((node,))
            return booting

        def timeout_error(_pending: str) -> NasError:
            text = _("{node} has not come back since its reboot {time} ago.")
            hint = _("Check its console, and resume the maintenance once it is back.")
            return NasError(text.format(node=node, time=format_duration(RECOVERY_TIMEOUT)), hint=hint)

        job.report_progress(booting)
        wait_for(find_pending, job, timeout=RECOVERY_TIMEOUT, interval=POLL_INTERVAL / 2, timeout_error=timeout_error)

    def _wait_for_recovery(self, node: str, job: Job) -> None:
        """Wait until everything that worked on the node works again and has caught up.

        Raises NasError as soon as it is clear that this takes an administrator.
        """
        before = self.state_before
        self.state_before = None
        working_before = expected_components(before) if before is not None else {}
        failed = PersistentCondition()
        patience = Patience()

        def find_pending() -> str:
            nonlocal working_before
            state = self._read_state(job)
            working_now = working_components(state)
            # resumed after an interruption: the earlier state is unknown
            working_before = working_before or {**working_now, **node_components(state, node)}
            not_recovered = {key: name for key, name in working_before.items() if key not in working_now}
            failed_elsewhere = [name for (host, _key), name in not_recovered.items() if host != node]
            if failed.update(bool(failed_elsewhere)):
                text = _("Something else failed during the maintenance of {node}: {problems}.")
                hint = _("No further nodes are changed. Fix this first, then resume the maintenance.")
                raise NasError(text.format(node=node, problems=summarize_names(failed_elsewhere)), hint=hint)
            pending = (
                _as_obstacle(next(iter(not_recovered.values()), ""))
                or _lagging_component(state, node)
                or _as_obstacle(self._not_recovered(before, state, node, job))
                or _as_obstacle(self._new_probe_failure(before, state, node, job))
            )
            if pending is None:
                return ""
            job.report_progress(_("{node} is online, waiting for: {pending}").format(node=node, pending=pending.text))
            obstacle = judge_recovery(pending, node, before, state, self._read_startup(before, node, job))
            if patience.has_run_out(obstacle):
                text = _("{node} is back online but has not fully recovered: {problems}.")
                hint = join_sentences(obstacle.stop_reason, _("Fix this, then resume the maintenance."))
                raise NasError(text.format(node=node, problems=obstacle.text), hint=hint)
            return pending.text

        wait_for(find_pending, job, interval=POLL_INTERVAL, reports_progress=False)
        job.seconds_left_range = None

    def _read_startup(self, before: ClusterState | None, node: str, job: Job) -> StartupState:
        scans = before.discovery.scans if before is not None else {}
        try:
            return read_startup_state(self.session.nodes[node], scans.get(node, NodeDaemons()), job)
        except NasError:
            return StartupState()

    def _not_recovered(self, before: ClusterState | None, state: ClusterState, node: str, job: Job) -> str:
        """Name the first thing that a subsystem is still waiting for, or a subsystem that has become unreadable."""
        session = self.session
        for subsystem, _reading in before.fresh_subsystem_states if before is not None else ():
            if state.fresh_state_of(subsystem) is None:
                return subsystem.name
        for subsystem, reading in state.fresh_subsystem_states:
            earlier = before.fresh_state_of(subsystem) if before is not None else None
            try:
                missing = list(
                    subsystem.pending_recovery(earlier, reading, session.manager(subsystem), session, node, job)
                )
            except PlanOutdated:
                raise
            except NasError as error:
                return f"{subsystem.name} ({error})"
            if missing:
                return summarize_names(missing)
        return ""

    def _new_probe_failure(self, before: ClusterState | None, state: ClusterState, node: str, job: Job) -> str:
        """Name a probe that fails now and did not before. After an interruption, only the node's own count."""
        probes = self.session.prober.probe_once(state, job)
        earlier = {result.probe.key for result in before.probes.failed_results} if before is not None else set()
        new = (result for result in probes.failed_results if result.probe.key not in earlier)
        return next((result_title(result) for result in new if before is not None or result.probe.node == node), "")


def _as_obstacle(text: str) -> Obstacle | None:
    return Obstacle(text) if text else None


def _refusal_error(decision: RebootDecision, stop_reason: str = "") -> PlanOutdated:
    effects = [reason.effect for reason in decision.reasons if answer_for_effect(reason.effect) is decision.answer]
    text = join_sentences(decision.title, *(part for effect in effects[:3] for part in (effect.title, effect.text)))
    hint = join_sentences(stop_reason, effects[0].advice, decision.remedy_hint, _("Then try again."))
    return PlanOutdated(text, hint=hint)


def expected_components(before: ClusterState) -> ComponentNames:
    """Return what must work after a maintenance, given the state before it."""
    taken_out = {
        (node.name, component.key)
        for node in before.nodes.nodes
        for component in before.components_on(node.name)
        if component.is_taken_out
    }
    return {key: name for key, name in working_components(before).items() if key not in taken_out}


def working_components(state: ClusterState) -> ComponentNames:
    """Return the online nodes and their working components."""
    components = {(node.name, ""): node.name for node in state.nodes.nodes if node.online}
    for node in state.nodes.nodes:
        components |= node_components(state, node.name, working_only=True)
    return components


def node_components(state: ClusterState, node: str, working_only: bool = False) -> ComponentNames:
    """Return the node's components, or only the working ones. Virtual IPs are left out because they move."""
    components = (
        component for component in state.components_on(node) if component.name and not component.is_virtual_ip
    )
    included = (
        item
        for item in components
        if not working_only or not (item.unresponsive or item.stale or item.row_severity in _FAILED_STATES)
    )
    return {(node, component.key): f"{component.name} ({node})" for component in included}


def _lagging_component(state: ClusterState, node: str) -> Obstacle | None:
    """Return what the node has not reconnected to or caught up with yet."""
    return _as_obstacle(_swarm_lag(state, node)) or _gluster_lag(state, node) or _etcd_lag(state, node)


def _swarm_lag(state: ClusterState, node: str) -> str:
    swarm = state.fresh_state_of(DOCKER)
    member = swarm.member_on(node) if swarm is not None else None
    return f"Docker ({node})" if member is not None and not is_reachable(member) else ""


def _gluster_lag(state: ClusterState, node: str) -> Obstacle | None:
    pool = state.fresh_state_of(GLUSTER)
    for volume in pool.volumes if pool is not None else ():
        own_sets = [
            brick_set
            for brick_set in volume.brick_sets
            if any((brick.node or brick.host) == node for brick in brick_set)
        ]
        if not own_sets or volume.status is not VolumeStatus.STARTED or volume.type is VolumeType.DISTRIBUTE:
            continue
        # an orphaned brick's process is running, but glusterd reports it as offline
        if orphaned_brick := next(
            (brick.name for brick_set in own_sets for brick in brick_set if brick.has_orphaned_process), ""
        ):
            return Obstacle(orphaned_brick)
        if any(brick.heal_pending is None for brick_set in own_sets for brick in brick_set if brick.online):
            return Obstacle(_("heal status of {volume}").format(volume=volume.name))
        clean = (
            pair for brick_set in own_sets for pair in zip(brick_set, up_to_date_bricks(volume, brick_set), strict=True)
        )
        if not all(is_clean for brick, is_clean in clean if (brick.node or brick.host) == node):
            return _pending_heal(volume, [brick for brick_set in own_sets for brick in brick_set])
        comparison = comparison_effect(volume, [brick for brick_set in own_sets for brick in brick_set])
        if comparison and comparison.temporary:  # Otherwise, the next node's reboot check names the reason.
            resolution = Resolution.UNCERTAIN if volume.verification.error else Resolution.AUTOMATIC
            return Obstacle(comparison.title, resolution)
    return None


def _pending_heal(volume: Volume, bricks: Sequence[Brick]) -> Obstacle:
    n = volume.heal_pending or 0
    text = ngettext("{n} file of {volume} is pending heal", "{n} files of {volume} are pending heal", n)
    text = text.format(n=format_count(n), volume=volume.name)
    if any(brick.split_brain_count for brick in bricks):
        advice = _("Resolve the split-brain of {volume} first.").format(volume=volume.name)
        return Obstacle(text, Resolution.MANUAL, advice)
    if advice := heal_daemon_advice(volume, bricks):
        return Obstacle(text, Resolution.MANUAL if is_heal_daemon_disabled(volume) else Resolution.UNCERTAIN, advice)
    return Obstacle(text, Resolution.AUTOMATIC)


def _etcd_lag(state: ClusterState, node: str) -> Obstacle | None:
    etcd = state.fresh_state_of(ETCD)
    if etcd is None or etcd.leader is None:
        return None
    member = next((member for member in etcd.members if member.node == node), None)
    lag = (etcd.leader.raft_index or 0) - (member.raft_index or 0) if member is not None else 0
    return Obstacle(_("etcd replication"), Resolution.AUTOMATIC) if lag > MAX_ETCD_LAG else None
