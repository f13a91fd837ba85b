"""Plan to remount the volumes of SMB shares, on one node at a time."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.cache_health import caching_mounts, manual_remount_advice
from nasclustergui.subsystems.share.checks import MountIsUncached
from nasclustergui.subsystems.share.guards import require_all_members
from nasclustergui.subsystems.share.impact import impact
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.model.volumes import MountOrigin, VolumeMount
from nasclustergui.subsystems.share.mounts import UNCACHED_OPTIONS, mount_steps, mount_unit
from nasclustergui.subsystems.share.power import pause_consequence
from nasclustergui.subsystems.share.samba.ctdb_health import wait_until_healthy_step
from nasclustergui.subsystems.share.sessions.locks import lost_lock_consequences
from nasclustergui.subsystems.share.volume_options import cache_corrections, cache_corrections_step


@rebuildable_from_fresh_state
def plan_remount_volumes(state: ShareState, cluster: str) -> Plan:
    """Raises AlreadyInEffect or InvalidInput."""
    members = require_all_members(state)
    assert state.ctdb is not None
    leader = state.ctdb.leader
    if unready := [member.node for member in state.ctdb.members if not member.is_ok]:
        text = _("All CTDB nodes must be healthy and enabled, but these are not: {nodes}.")
        raise InvalidInput(text.format(nodes=summarize_names(unready)))
    leader_last = sorted(members, key=lambda node: node.name == leader)  # So there is only one election.
    mounts = {node.name: found for node in leader_last if (found := caching_mounts(state, node))}
    if not mounts:
        raise AlreadyInEffect(_("No volume needs to be remounted."))
    volumes = {mount.volume: node for node, found in mounts.items() for mount in found}
    steps = []
    consequences = list(dict.fromkeys(_consequences(state, list(mounts))))
    for volume, node in volumes.items():
        if corrections := cache_corrections(state, volume):
            steps.append(cache_corrections_step(volume, node, corrections))
            title = _("The options of volume {volume} change for all of its clients").format(volume=volume)
            consequences.append(Consequence(Severity.INFO, title))
    steps += (step for node, found in mounts.items() for step in _node_steps(node, found))
    return Plan(
        title=_("Remount the volumes of SMB shares"),
        cluster=cluster,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("The new mount options stay."),
        cancel_effect_text=_("If you cancel, CTDB starts again on the current node. Repeat the plan for the rest."),
        locked_resources=(
            "share",
            *(f"gluster/{volume}/settings" for volume in volumes),
            *(resource_path("node", node) for node in mounts),
        ),
        icon="refresh-cw",
    )


def _node_steps(node: str, mounts: Sequence[VolumeMount]) -> Iterator[Step]:
    yield from (_options_step(node, mount) for mount in mounts)
    script = f"hand_over() (\n{load_script('share', 'hand_over.sh')}\n)\n{load_script('share', 'restart_mounts.sh')}"
    targets = (mount_unit(mount.volume) if mount.origin is MountOrigin.SERVICE else mount.path for mount in mounts)
    title = _("Move the clients away from {node}, remount and restart CTDB").format(node=node)
    yield Step(title, node, shell(script, *targets, timeout=600.0), driver="nodes", risk=Risk.CAUTION)
    description = _("{path} is mounted without caches")
    yield wait_until_healthy_step(node).with_postconditions(
        *(
            MountIsUncached(node, mount.path).as_postcondition(description.format(path=mount.path), driver=DRIVER)
            for mount in mounts
        )
    )


def _options_step(node: str, mount: VolumeMount) -> Step:
    """Return the step that stores the options. The running mount is not affected."""
    title = _("Store the new mount options for {path}").format(path=mount.path)
    if mount.origin is MountOrigin.SERVICE:
        (step,) = mount_steps(mount.volume, [node])
        return Step(title, node, step.command, step.driver, driver_args=step.driver_args)
    if mount.origin is MountOrigin.FSTAB:
        script = with_replace_file(load_script("share", "set_fstab_options.sh"))
        return Step(title, node, shell(script, mount.path, ",".join(UNCACHED_OPTIONS)), driver="nodes")
    text = _("On {node}, neither /etc/fstab nor the application mounts {path}.").format(node=node, path=mount.path)
    raise InvalidInput(text, hint=manual_remount_advice())


def _consequences(state: ShareState, nodes: Sequence[str]) -> Iterator[Consequence]:
    for node in nodes:
        for effect in impact(state, FailureScenario(frozenset({node}))):
            if effect.harm >= Harm.UNKNOWN:
                yield Consequence(Severity.WARN, effect.title, effect.text)
    yield from lost_lock_consequences(session for session in state.sessions if session.node in nodes)
    title = _("Other programs on the nodes must not use these mounts meanwhile")
    yield Consequence(
        Severity.WARN, title, _("Stop them first, including containers, and start them again afterwards.")
    )
    yield pause_consequence(state)
    title = _("Listing folders and reading files become slower")
    text = _(
        "The nodes ask the bricks each time. "
        "Programs on the nodes can no longer use shared memory mappings of these files, as some databases do."
    )
    yield Consequence(Severity.INFO, title, text)
