"""The problems of suspect bricks, and of nodes whose brick guard does not work."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.guard.model import SuspicionReason
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, GlusterState, Volume


def suspicion_problem(volume: Volume) -> Problem | None:
    suspicions = {brick.name: brick.suspicion for brick in volume.bricks if brick.suspicion}
    if not suspicions:
        return None
    reasons = {
        SuspicionReason.WRITE_ERROR: _("The kernel could not write to the disk: {bricks}."),
        SuspicionReason.POOL_FULL: _("The thin pool was full: {bricks}."),
        SuspicionReason.UNCLEAN_BOOT: _("The node was not shut down cleanly: {bricks}."),
        SuspicionReason.UNKNOWN: _("The reason cannot be read: {bricks}."),
    }
    sentences = [
        text.format(bricks=summarize_names(names))
        for reason, text in reasons.items()
        if (names := [name for name, suspicion in suspicions.items() if suspicion.reason is reason])
    ]
    if since := min(suspicion.since for suspicion in suspicions.values()):
        text = _("Changes since {time} may be missing there, even if no heal is pending.")
        sentences.append(text.format(time=short_time(since)))
    if _prefers_trusted_replicas(volume):
        sentences.append(_("Clients are directed to a trusted replica."))
    else:
        sentences.append(_("Clients may read damaged files."))
    action = Action("gluster.dismiss-suspicion", volume.name, _("Dismiss…"))
    if volume.type in REPLICATED_TYPES:
        advice = _("The nodes compare the copies by themselves. If this persists, verify and repair the volume.")
        action = Action("gluster.verify", volume.name, _("Verify replicas"))
    elif volume.disperse:
        advice = _(
            "Fragments cannot be compared. Replace the brick, or restore the changed files from a backup and dismiss "
            "this warning."
        )
    else:
        advice = _("The volume has no other copy. Restore the changed files from a backup, then dismiss this warning.")
    return volume_problem(
        volume,
        key="suspect-bricks",
        severity=Severity.WARN if all(item.is_precaution for item in suspicions.values()) else Severity.CRITICAL,
        title=ngettext(
            "A brick of {volume} may have lost writes", "Bricks of {volume} may have lost writes", len(suspicions)
        ),
        text=join_sentences(*sentences),
        advice=(advice,),
        action=action,
    )


def _prefers_trusted_replicas(volume: Volume) -> bool:
    if volume.type not in REPLICATED_TYPES or volume.options.get("cluster.choose-local") != "off":
        return False
    index = volume.options.get("cluster.read-subvolume-index")
    preferred = [brick for number, brick in enumerate(volume.bricks) if str(number % volume.set_size) == index]
    return bool(preferred) and all(brick.online and not (brick.suspicion or brick.arbiter) for brick in preferred)


def guard_problems(state: GlusterState) -> Iterator[Problem]:
    """A pool that was built by hand on plain disks is not expected to have guards until one of its nodes has."""
    is_expected = state.thin_pools or any(guard.version or guard.is_expected for guard in state.guards.values())
    brick_nodes = {brick.node for volume in state.volumes for brick in volume.bricks}
    guards = {node: guard for node, guard in state.guards.items() if node in brick_nodes}
    unguarded = sorted(node for node, guard in guards.items() if not (guard.is_active or guard.read_error))
    if is_expected and unguarded:
        yield Problem(
            key="gluster/brick-guard",
            severity=Severity.WARN,
            title=_("Bricks on {nodes} can lose writes unnoticed").format(nodes=summarize_names(unguarded)),
            text=_(
                "The brick guard is missing or turned off. It keeps thin pools from filling, and has the "
                "copies compared after a power cut or a write error."
            ),
            advice=(_("Install it: nasclustergui gluster guard install"),),
            action=Action("gluster.install-guard", subject="", label=_("Install brick guard…")),
        )
    running = {node: guard for node, guard in guards.items() if guard.is_active and not guard.read_error}
    if outdated := sorted(node for node, guard in running.items() if not guard.is_current):
        yield Problem(
            key="gluster/outdated-brick-guard",
            severity=Severity.WARN,
            title=_("The brick guard on {nodes} is outdated").format(nodes=summarize_names(outdated)),
            text=_("It still guards the bricks, but lacks the corrections of this release."),
            advice=(_("Update it: nasclustergui cluster upgrade"),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
        )
    for node, guard in guards.items():
        if guard.read_error:
            yield Problem(
                key=f"gluster/brick-guard/{node}",
                severity=Severity.WARN,
                title=unknown_marks_title(node),
                text=guard.read_error,
                advice=(_("Check the files in /var/lib/nascluster/suspect-bricks on the node."),),
                action=Action("nodes.disks", node, _("Show disks")),
                subject=node,
                hidden_by_outage_of=node,
            )


def unknown_marks_title(node: str) -> str:
    return _("It is unknown whether {node} has suspect bricks").format(node=node)
