"""Plan to start, pause, resume and schedule a verification, and to repair what it has found."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from urllib.parse import quote

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.gluster.checks import Preconditions, same_started_volume, same_volume
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.plans.steps import (
    gluster_step,
    pick_command_node,
    require_started,
    volume_resources,
)
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.replicas import program, text
from nasclustergui.subsystems.gluster.replicas.after_heal import nodes_without_watch
from nasclustergui.subsystems.gluster.replicas.checks import SetIsVerifying
from nasclustergui.subsystems.gluster.replicas.model import (
    MAX_RATE,
    NO_SCHEDULE,
    SCHEDULE_OPTION,
    ContentScope,
    ReplicaDifference,
    VerifySchedule,
)

_MAX_LISTED_ENTRIES = 6


@rebuildable_from_fresh_state
def plan_verify(volume: Volume, content: ContentScope, rate: int, state: GlusterState, cluster: str) -> Plan:
    """Plan to start a verification, which then runs without the application. `rate` is in MiB/s, or 0 for no limit."""
    _require_bricks(volume)
    _require_valid_rate(rate)
    if volume.verification.is_running:
        raise AlreadyInEffect(_("A verification is running."), hint=_("Wait until it has finished, or pause it."))
    steps = _install_steps(volume)
    for index in range(len(volume.brick_sets)):
        command = program.set_command("start", volume.name, index, f"--content={content}", f"--rate={rate}")
        steps.append(_control_step(volume, index, _("Start verifying set {number}"), command, running=True))
    consequences = list(_scan_consequences(volume, content, rate))
    if volume.verification.is_paused:
        consequences.append(Consequence(Severity.INFO, _("The paused verification starts over")))
    title = _("Start verifying {volume}")
    return _plan(title, volume, cluster, steps, consequences, undo_text=_("Pause the verification."))


@rebuildable_from_fresh_state
def plan_pause(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    _require_bricks(volume)
    steps = []
    for index, (bricks, report) in enumerate(zip(volume.brick_sets, volume.verification.sets, strict=False)):
        if report.is_running:
            title = _("Stop verifying set {number}").format(number=index + 1)
            unit = program.set_unit(volume.name, index)
            stop = program.set_command("stop", volume.name, index)
            steps += [replace(unit_step(brick.node, title, UnitVerb.STOP, unit), command=stop) for brick in bricks]
            command = program.set_command("pause", volume.name, index)
            steps.append(_control_step(volume, index, _("Mark set {number} as paused"), command, running=False))
    if not steps:
        raise AlreadyInEffect(_("No verification is running."))
    details = _("It continues when you resume it, at the next scheduled time, or when a brick becomes suspect.")
    consequences = [Consequence(Severity.INFO, _("The progress is kept"), details)]
    title = _("Pause verifying {volume}")
    return _plan(title, volume, cluster, steps, consequences, undo_text=_("Resume the verification."))


@rebuildable_from_fresh_state
def plan_resume(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    _require_bricks(volume)
    title = _("Resume verifying set {number}")
    steps = [
        _control_step(volume, index, title, program.set_command("resume", volume.name, index), running=True)
        for index, report in enumerate(volume.verification.sets)
        if report.can_resume
    ]
    if not steps:
        raise AlreadyInEffect(_("There is no verification to resume."))
    steps = _install_steps(volume) + steps
    title = _("Resume verifying {volume}")
    return _plan(title, volume, cluster, steps, [_background_consequence()], undo_text=_("Pause the verification."))


@rebuildable_from_fresh_state
def plan_verify_schedule(volume: Volume, schedule: VerifySchedule | None, state: GlusterState, cluster: str) -> Plan:
    """Plan to set the schedule or, with None, to turn it off."""
    if schedule is None and VerifySchedule.from_options(volume.options) is None:
        raise AlreadyInEffect(text.schedule_text(None))
    steps = []
    consequences = [Consequence(Severity.INFO, _("The volume is only verified on request, or when a brick is suspect"))]
    if schedule is not None:
        _require_bricks(volume)
        _require_valid_rate(schedule.rate)
        if schedule.hour not in range(24):
            raise InvalidInput(_("The hour must be between 0 and 23."), field="hour")
        steps = _install_steps(volume)
        details = _("This is the nodes' local time. A missed run is made up for, so the first one may start at once.")
        consequences = [Consequence(Severity.INFO, text.schedule_text(schedule).removesuffix("."), details)]
        consequences += _scan_consequences(volume, schedule.content, schedule.rate)
    steps.append(schedule_step(volume.name, schedule, pick_command_node(state), preconditions=[same_volume(volume)]))
    title = _("Change the verification schedule of {volume}")
    return _plan(title, volume, cluster, steps, consequences, undo_text=_("Restore the previous values."))


def schedule_step(volume: str, schedule: VerifySchedule | None, node: str, preconditions: Preconditions = ()) -> Step:
    value = schedule.option_value if schedule else NO_SCHEDULE
    step = gluster_step(
        _("Store the verification schedule of {volume}").format(volume=volume),
        node,
        gluster_change_command("volume", "set", volume, SCHEDULE_OPTION, value),
        preconditions=preconditions,
    )
    return step.with_postconditions(option_is(volume, SCHEDULE_OPTION, value))


@rebuildable_from_fresh_state
def plan_repair_replicas(
    volume: Volume,
    differences: Sequence[ReplicaDifference],
    paths: Sequence[str],
    source: str,
    state: GlusterState,
    cluster: str,
) -> Plan:
    """Plan to repair `paths`, from the brick `source` or else from the majority.

    A directory that a brick lacks includes its entries.
    Without paths, it repairs all differences that have a majority or, with a source, all that have none.
    """
    _require_bricks(volume)
    if volume.disperse:
        hint = _("Run a full heal or reset the brick that differs, then verify again.")
        raise InvalidInput(_("A dispersed volume has no copies to repair from."), hint=hint)
    if volume.verification.is_running:
        raise InvalidInput(_("A verification is running."), hint=_("Wait until it has finished, or pause it."))
    if source and not volume.brick_set_of(source):
        message = _("{brick} is not a brick of {volume}.").format(brick=printable(source), volume=volume.name)
        raise InvalidInput(message, field="source", hint=", ".join(brick.name for brick in volume.bricks))
    selected = _select(differences, paths, source)
    steps = [
        _repair_step(volume, items, paths, source)
        for items in group_by_key((item.set_index, item) for item in selected).values()
    ]
    consequences = _repair_consequences(selected, source, left_count=len(differences) - len(selected))
    undo_text = _("Restore the files from the list of replaced copies.")
    plan = _plan(_("Repair the replicas of {volume}"), volume, cluster, steps, consequences, undo_text=undo_text)
    return replace(
        plan,
        locked_resources=volume_resources(volume.name, "verify", "heal", "bricks"),
        cancel_effect_text=_(
            "If you cancel, GlusterFS completes the heals that were started. Repeat the repair for the rest."
        ),
    )


def _select(differences: Sequence[ReplicaDifference], paths: Sequence[str], source: str) -> list[ReplicaDifference]:
    candidates = [item for item in differences if not source or item.copy_on(source)]
    for path in paths:
        if not any(item.path == path for item in candidates):
            raise NotFound(_("No difference is known for {path}.").format(path=printable(path)), field="paths")
    if not candidates:
        raise AlreadyInEffect(_("No differences are known."))
    if paths:
        trees = [
            (item.set_index, f"{item.path}/") for item in candidates if item.path in paths and "name" in item.verdict
        ]
        selected = [
            item
            for item in candidates
            if item.path in paths
            or any(item.set_index == index and item.path.startswith(prefix) for index, prefix in trees)
        ]
    else:
        selected = [item for item in candidates if item.is_decided != bool(source)]
    if source and not selected:
        raise InvalidInput(_("Every difference has a majority."), hint=_("Name the paths to overrule it."))
    if not source and not (selected and all(item.is_decided for item in selected)):
        hint = _("Compare the copies, and choose a source brick (--source).")
        raise InvalidInput(_("There is no majority of trusted copies."), hint=hint)
    return selected


def _repair_step(volume: Volume, items: Sequence[ReplicaDifference], paths: Sequence[str], source: str) -> Step:
    index = items[0].set_index
    options = [f"--revision={items[0].revision}"]
    if source:
        options.append(f"--source={source}")
    options += [f"--path={quote(item.path, errors='surrogateescape')}" for item in items if item.path in paths]
    title = ngettext("Repair {n} entry in set {number}", "Repair {n} entries in set {number}", len(items))
    command = program.set_command("repair", volume.name, index, *options, timeout=None)
    return replace(
        _set_step(volume, index, title.format(n=format_count(len(items)), number=index + 1), command),
        risk=Risk.DESTRUCTIVE if source else Risk.CAUTION,
        undo_text=_("Restore the files from the list of replaced copies."),
        unverified_reason=_("The application relies on the repair, which fails if the copies still differ."),
    )


def _replaced_bricks(item: ReplicaDifference, source: str) -> list[str]:
    """Return nothing for a chosen source, whose equals are not known here."""
    if source or not item.is_decided:
        return []
    copies = enumerate(item.copies)
    return [copy.brick for position, copy in copies if any(position not in right for right in item.verdict.values())]


def _repair_consequences(items: Sequence[ReplicaDifference], source: str, *, left_count: int) -> Iterator[Consequence]:
    chosen = [copy for item in items if (copy := item.copy_on(source))]
    if count := sum(not copy.exists for copy in chosen):
        title = _("Entries that are deleted because {brick} lacks them: {n}")
        yield Consequence(Severity.CRITICAL, title.format(brick=source, n=format_count(count)))
    if count := sum(copy.is_blank or copy.is_damaged for copy in chosen):
        title = _("Files that are empty, all zeros or corrupted on {brick}: {n}")
        yield Consequence(Severity.CRITICAL, title.format(brick=source, n=format_count(count)))
    for item in items[:_MAX_LISTED_ENTRIES]:
        details = _("{difference}. Repair from: {bricks}")
        details = details.format(difference=text.aspects_text(item), bricks=source or text.sources_text(item))
        if replaced := _replaced_bricks(item, source):
            details = join_sentences(details, _("Replaced on: {bricks}").format(bricks=", ".join(replaced)))
        yield Consequence(Severity.INFO, printable(item.path), details)
    if count := len(items[_MAX_LISTED_ENTRIES:]):
        yield Consequence(Severity.INFO, ngettext("and {n} more file", "and {n} more files", count).format(n=count))
    if left_count:
        yield Consequence(Severity.WARN, _("Differences that remain: {n}").format(n=format_count(left_count)))
    if count := sum(map(text.has_unreadable_copy, items)):
        title = _("Entries with a copy that cannot be read: {n}").format(n=format_count(count))
        details = _("Such a copy cannot be kept, so it is not replaced. Check its file system, or replace the brick.")
        yield Consequence(Severity.WARN, title, details)
    details = _("They stay in {directory} on their bricks until you delete them.").format(
        directory=program.KEPT_DIRECTORY
    )
    yield Consequence(Severity.OK, _("The replaced copies are kept"), details)


def require_redundancy(volume: Volume) -> None:
    if volume.set_size < 2:
        raise InvalidInput(_("Volume {volume} has no replicas to compare.").format(volume=volume.name))


def _require_bricks(volume: Volume) -> None:
    require_redundancy(volume)
    require_started(volume)
    for brick in volume.bricks:
        if not brick.node:
            message = _("{brick} is not on a node in this profile.").format(brick=brick.name)
            raise InvalidInput(message, hint=_("Add its node to the profile."))
    if offline := [brick.name for brick in volume.bricks if brick.online is False]:
        message = _("Bricks in the set are offline: {bricks}.").format(bricks=", ".join(offline))
        raise InvalidInput(message, hint=_("Bring the bricks back online first."))


def _require_valid_rate(rate: int) -> None:
    if not 0 <= rate <= MAX_RATE:
        raise InvalidInput(_("The speed limit must be between 0 and {high} MiB/s.").format(high=MAX_RATE), field="rate")


@rebuildable_from_fresh_state
def plan_start_comparisons(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    """Plan to start the comparison after each heal where only that is missing. Raises AlreadyInEffect.

    The brick guard's plan installs it together with the guard.
    """
    guarded = {node for node, guard in state.guards.items() if guard.is_current}
    nodes = [node for node in nodes_without_watch(volume, volume.bricks) if node in guarded]
    if not nodes:
        raise AlreadyInEffect(_("The nodes compare the copies after each heal."))
    steps = program.parallel_install_steps(nodes)
    title = _("Compare the copies of {volume} after each heal")
    return _plan(title, volume, cluster, steps, (), undo_text=_("Nothing to undo"))


def _install_steps(volume: Volume) -> list[Step]:
    return list(program.parallel_install_steps(brick.node for brick in volume.bricks))


def _set_step(volume: Volume, index: int, title: str, command: Command) -> Step:
    node = volume.brick_sets[index][0].node
    return gluster_step(title, node, command, same_started_volume(volume), export_success_marker="")


def _control_step(volume: Volume, index: int, title: str, command: Command, *, running: bool) -> Step:
    description = _("The verification is running or has finished") if running else _("The verification is not running")
    step = _set_step(volume, index, title.format(number=index + 1), command)
    return step.with_postconditions(SetIsVerifying(volume.name, index, running).as_postcondition(description))


def _scan_consequences(volume: Volume, content: ContentScope, rate: int) -> Iterator[Consequence]:
    if volume.disperse:
        yield Consequence(Severity.WARN, text.scope_labels()[ContentScope.NONE], text.dispersed_text())
    else:
        details = _("Metadata is the owner, mode, size, ACLs and extended attributes.")
        yield Consequence(Severity.INFO, text.scope_labels()[content], details)
    speed = _("Each brick is read at up to {rate} MiB/s") if rate else _("The bricks are read at full speed")
    yield Consequence(Severity.BUSY, speed.format(rate=rate), _("Clients can keep reading and writing."))
    yield _background_consequence()


def _background_consequence() -> Consequence:
    details = _("They exchange names and checksums on TCP port {port}. Only suspect bricks are repaired automatically.")
    return Consequence(Severity.INFO, _("The nodes work in the background"), details.format(port=program.PORT))


def _plan(
    title: str,
    volume: Volume,
    cluster: str,
    steps: Sequence[Step],
    consequences: Iterable[Consequence],
    *,
    undo_text: str,
) -> Plan:
    return Plan(
        title=title.format(volume=volume.name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo_text,
        confirmation_name=volume.name,
        locked_resources=volume_resources(volume.name, "verify"),
        icon="scan-search",
    )
