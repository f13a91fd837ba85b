"""The plans that drain a node, end the drain, and take the node out of etcd and pool. Pure.

They hold only what is still to do, in the order that keeps both safe wherever it is stopped.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from urllib.parse import urlsplit

from nasclustergui.cluster.lifecycle.join.model import Look
from nasclustergui.cluster.lifecycle.join.plan import plan_take_out
from nasclustergui.cluster.lifecycle.leave.bricks import brick_parts, critical, crowded, healing_parts, refusal
from nasclustergui.cluster.lifecycle.leave.model import Draining, Leaving, Part, Targets
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import AlreadySo, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Meaning, Plan, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import count
from nasclustergui.session.touched import coming_or_going, machines
from nasclustergui.subsystems.etcd.features import drain as drain_steps
from nasclustergui.subsystems.etcd.features import registration as users
from nasclustergui.subsystems.etcd.features.drain import one_line
from nasclustergui.subsystems.etcd.features.members.plans import MEMBERS
from nasclustergui.subsystems.etcd.features.roles import steps as role_steps
from nasclustergui.subsystems.etcd.features.roles.model import Finding
from nasclustergui.subsystems.etcd.features.roles.plans import plan_demote
from nasclustergui.subsystems.etcd.features.roles.steps import profile_endpoint
from nasclustergui.subsystems.etcd.health import drain_note
from nasclustergui.subsystems.etcd.model import Drain, Member, how_to_see, unseen
from nasclustergui.subsystems.gluster.features.peers.plans import PEERS, plan_detach
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.on_nodes import who_it_may_be
from nasclustergui.subsystems.gluster.plans.steps import places, whole
from nasclustergui.subsystems.gluster.safety import Reach, VolumeImpact, impact


def draft(found: Leaving, chosen: Targets, profile: Profile) -> Part:
    """All steps that can be planned, what they mean, and what forbids the removal, the gravest first."""
    parts = list(_parts(found, chosen, profile))
    steps = tuple(step for part in parts for step in part.steps)
    meaning = tuple(dict.fromkeys(line for part in parts for line in part.meaning))
    findings = tuple(dict.fromkeys(finding for part in parts for finding in part.findings))
    return Part(steps, tuple(sorted(meaning, key=lambda line: -line.severity)), findings)


def plan_remove(found: Leaving, chosen: Targets, profile: Profile) -> Plan:
    """The removal. Raises InvalidInput with the first reason why not."""
    made = draft(found, chosen, profile)
    for finding in made.findings:
        if finding.severity is Severity.CRITICAL:
            raise InvalidInput(finding.text, hint=finding.more, field=finding.field or "node")
    title = _("Remove the dead node {node}") if found.dead else _("Remove {node} from the cluster")
    return Plan(
        title=title.format(node=found.node),
        cluster=profile.name,
        steps=made.steps,
        meaning=made.meaning,
        undo=_(
            "Until it leaves the pool: end the drain, and the node stays, without the bricks that have moved. "
            "Afterwards add it again; it begins empty."
        ),
        confirm=found.node,
        touches=tuple(_touched(found, chosen, made.steps)),
        cancel_effect=_(
            "The cluster is whole after every step, and steps that were done stay. “Remove from cluster…” then shows "
            "the rest; “End drain” keeps the node."
        ),
        icon="circle-minus",
    )


def _touched(found: Leaving, chosen: Targets, steps: Sequence[Step]) -> Iterator[str]:
    """The node, the pool it leaves, all of every volume that has a brick there or is healed first, and new places."""
    yield from coming_or_going(found.node, steps)
    yield PEERS
    yield from places(place.spec for place in chosen.values() if place is not None)
    if found.leaver is not None and found.leaver.member is not None:
        yield MEMBERS
    healed = (step.args["volume"] for step in steps if "volume" in step.args)
    yield from (whole(name) for name in dict.fromkeys((*(held.volume.name for held in found.held), *healed)))


def _parts(found: Leaving, chosen: Targets, profile: Profile) -> Iterator[Part]:
    yield Part(findings=tuple(_obstacles(found, profile)))
    yield _drained(found)
    yield Part(found.share.steps, found.share.meaning)
    yield from healing_parts(found, profile.name)
    yield from brick_parts(found, chosen, profile.name)
    yield _demoted(found, profile)
    yield _taken_out(found, profile)
    yield Part(meaning=(*crowded(found, chosen), *_stays(found)))


def _obstacles(found: Leaving, profile: Profile) -> Iterator[Finding]:
    if len(profile.nodes) < 2:
        yield critical(_("It is the only node of the profile."))
    if found.look.machine is None and not found.dead:
        text = _("{node} does not let us in, but it runs: {why}").format(node=found.node, why=found.why)
        yield critical(text, _("Mend the login first: a node that runs is removed with its own help."))
    if found.peer is None and (doubt := who_it_may_be(found.state, found.node)):
        yield critical(doubt, _("If it is that one, enter that name as its host in the cluster's settings."))
    if found.leaver is not None and found.leaver.state.members_hidden:
        yield critical(unseen(found.leaver.state), how_to_see())
    elif found.leaver is not None and not found.leaver.state.led:
        yield critical(_("etcd has no leader: nothing can be noted now."), _("Bring members back first."))
    yield from (critical(problem.title, problem.text) for problem in found.share.against)
    lost = [b.name for v in found.state.volumes for b in v.bricks if b.online is None]
    if lost and found.state.status_error:
        yield critical(_("Which bricks are up is not known: {why}").format(why=found.state.status_error))


def _drained(found: Leaving) -> Part:
    """Nothing new shall come to it meanwhile."""
    if found.leaver is None or found.drain.drain is not None:
        return Part()
    drain = Drain(found.node, found.user, wall_time(), _("it is being removed"))
    said = Meaning(Severity.INFO, _("Nothing new is placed on {node} from now on").format(node=found.node))
    return Part((drain_steps.begin(drain),), (said,))


def _demoted(found: Leaving, profile: Profile) -> Part:
    """No etcd there any more, whether it is a member or something is left of it."""
    leaver = found.leaver
    if leaver is None or (leaver.member is None and not leaver.leftovers):
        return Part(tuple(_endpoints(found, profile)))
    try:
        plan = plan_demote(leaver, profile)
    except InvalidInput as error:
        return Part(findings=(refusal(error),))
    return Part(plan.steps, plan.meaning)


def _endpoints(found: Leaving, profile: Profile) -> Iterator[Step]:
    """A demotion that was interrupted may have left its endpoint in the profile."""
    if found.leaver is None:
        return
    listening = {url for member in found.leaver.state.members for url in member.client_urls}
    node = found.look.node
    for url in profile.etcd.endpoints:
        mine = url not in listening and urlsplit(url).hostname in (node.host, node.name)
        if mine and len(profile.etcd.endpoints) > 1:
            yield profile_endpoint(url, add=False)


def _taken_out(found: Leaving, profile: Profile) -> Part:
    """Out of the pool, heartbeat off, names, keys; at last out of the profile."""
    state, peer = _without_bricks(found), found.peer
    look = _bare(found, state)
    first: tuple[Step, ...] = ()
    meaning: tuple[Meaning, ...] = ()
    try:
        if peer is not None:
            detach = plan_detach(peer, state, profile.name, force=found.dead)
            meaning = tuple(line for line in detach.meaning if line.severity is not Severity.OK or not found.held)
            first = detach.steps if found.dead else ()
        steps = plan_take_out(look, profile.name).steps
    except InvalidInput as error:
        return Part(findings=(refusal(error),))
    return Part((*first, *steps[:-1], *_forgotten(found, steps), steps[-1]), meaning)


def _forgotten(found: Leaving, steps: Sequence[Step]) -> Iterator[Step]:
    """Its keys, and its heartbeat's user: a dead node knows the password, an interrupted removal may have left it."""
    if found.leaver is None:
        return
    yield drain_steps.forget(found.node)
    user = users.removal(found.node)
    if found.own_user and user.command not in [step.command for step in steps]:
        yield user


def _bare(found: Leaving, state: GlusterState) -> Look:
    """The node as it is once its bricks and its etcd are gone, for the plan that takes a join back."""
    etcd = found.look.etcd
    if etcd is not None and (member := found.look.member) is not None:
        etcd = replace(etcd, members=tuple(each for each in etcd.members if each.id != member.id))
    return replace(found.look, gluster=None if found.dead else state, etcd=etcd)


def _without_bricks(found: Leaving) -> GlusterState:
    gone = {(held.volume.name, held.brick.name) for held in found.held}
    volumes = (
        replace(v, bricks=tuple(b for b in v.bricks if (v.name, b.name) not in gone)) for v in found.state.volumes
    )
    return replace(found.state, volumes=tuple(volumes))


def _stays(found: Leaving) -> Iterator[Meaning]:
    if found.dead:
        text = _("Its etcd and its heartbeat would start again. Clean it before it is connected: a new system is best.")
        yield Meaning(Severity.WARN, _("{node} must not come back as it is").format(node=found.node), text)
        return
    text = _("Old brick directories and renamed data use their space until somebody deletes them.")
    yield Meaning(Severity.INFO, _("Nothing is deleted on the disks of {node}").format(node=found.node), text)


def phases(found: Leaving, chosen: Targets) -> Iterator[str]:
    """What is still to do, in a few lines and in its order."""
    node = found.node
    if found.leaver is not None and found.drain.drain is None:
        yield _("Drain: nothing new is placed on {node}").format(node=node)
    moving = [held for held in found.held if chosen.get(held.brick.name) is not None]
    emptied = [held for held in found.held if held.brick.name in chosen and chosen[held.brick.name] is None]
    if moving:
        text = ngettext(
            "Replace {n} brick and heal the new one",
            "Replace {n} bricks, one after the other: the next only when the one before is healed",
            len(moving),
        )
        yield text.format(n=count(len(moving)))
    if emptied:
        text = ngettext("Move the files of {n} brick away", "Move the files of {n} bricks away", len(emptied))
        yield text.format(n=count(len(emptied)))
    leaver = found.leaver
    if leaver is not None and leaver.member is not None:
        yield _("Out of etcd: {node} is a member").format(node=node)
    elif leaver is not None and leaver.leftovers:
        yield _("Clean up what is left of etcd there")
    if found.peer is not None:
        yield _("Out of the pool, by force") if found.dead else _("Out of the pool")
    yield _("Delete its keys") if found.dead else _("Remove its heartbeat, its keys, its names")
    yield _("At last, out of the profile")


def plan_drain(found: Draining, why: str, who: str, cluster: str) -> Plan:
    """Note it in etcd, let another member lead. Raises InvalidInput if it is drained already."""
    if found.key.drain is not None:
        text = _("{node} is being drained already.").format(node=found.node)
        raise AlreadySo(text, field="node", hint=drain_note(found.key.drain))
    for problem in found.share.against:
        raise InvalidInput(problem.title, hint=problem.text, field="node")
    return Plan(
        _("Drain {node}").format(node=found.node),
        cluster,
        tuple(begin_drain(found, Drain(found.node, who, wall_time(), one_line(why)))),
        tuple(sorted(_drain_meaning(found), key=lambda line: -line.severity)),
        undo=_("“End drain…” in the node's menu takes it back."),
        confirm=found.node,
        touches=(*machines(found.node, ()), MEMBERS),
        seconds=2.0,
        cancel_effect=_("The step in progress is taken back, those before it stay."),
        icon="log-out",
    )


def plan_undrain(found: Draining, cluster: str) -> Plan:
    """Take the note out of etcd. Raises InvalidInput if there is none."""
    if found.key.drain is None:
        raise AlreadySo(_("{node} is not being drained.").format(node=found.node), field="node")
    title = _("{node} takes new bricks again").format(node=found.node)
    text = _("What was moved away comes back only when somebody moves it.")
    return Plan(
        _("End the drain of {node}").format(node=found.node),
        cluster,
        (drain_steps.end(found.node, found.key), *found.share.steps),
        (Meaning(Severity.OK, title, text), *found.share.meaning, Meaning(Severity.INFO, drain_note(found.key.drain))),
        undo=_("Drain it again."),
        confirm=found.node,
        touches=machines(found.node, ()),
        seconds=1.0,
        cancel_effect=_("The drain goes on."),
        icon="undo-2",
    )


def begin_drain(found: Draining, drain: Drain) -> Iterator[Step]:
    """What a drain does, also one that is part of another plan."""
    yield drain_steps.begin(drain)
    yield from found.share.steps
    leader, heir = found.etcd.leader, _heir(found)
    if leader is not None and leader.node == found.node and heir is not None:
        yield role_steps.hand_over(leader, heir)


def _heir(found: Draining) -> Member | None:
    """Who may lead then: a voter that answers and stays, the furthest first."""
    able = [m for m in found.etcd.members if m.healthy and not m.learner and m.node != found.node]
    return max(able, key=lambda m: (m.node not in found.etcd.drains, m.raft_index or 0), default=None)


def _drain_meaning(found: Draining) -> Iterator[Meaning]:
    text = _("Its disks are not offered for bricks any more, in this program and on its command line, to anybody.")
    yield Meaning(Severity.INFO, _("Nothing new is placed on {node}").format(node=found.node), text)
    yield from found.share.meaning
    yield from _etcd_meaning(found)
    yield from _bricks_meaning(found)
    yield from _mounts_meaning(found)


def _etcd_meaning(found: Draining) -> Iterator[Meaning]:
    member = next((m for m in found.etcd.members if m.node == found.node), None)
    if member is None:
        return
    if member.leader and _heir(found) is not None:
        text = _("Writes wait for a moment, usually less than a second.")
        yield Meaning(Severity.INFO, _("Another etcd member leads"), text)
    elif member.leader:
        text = _("No other member can lead: while it is off, no setting can be changed.")
        yield Meaning(Severity.WARN, _("{node} goes on leading etcd").format(node=found.node), text)
    if not member.learner:
        left = sum(m.healthy and not m.learner for m in found.etcd.members if m is not member)
        enough = left >= found.etcd.votes.majority
        text = _("etcd goes on while it is off.") if enough else _("While it is off, no setting can be changed.")
        title = _("{node} stays an etcd member").format(node=found.node)
        yield Meaning(Severity.INFO if enough else Severity.WARN, title, text)


def _bricks_meaning(found: Draining) -> Iterator[Meaning]:
    if found.gluster is None:
        text = _("Which bricks {node} has is not known.").format(node=found.node)
        yield Meaning(Severity.WARN, _("gluster could not be asked"), text)
        return
    mine = [v.name for v in found.gluster.volumes if any((b.node or b.host) == found.node for b in v.bricks)]
    if not mine:
        yield Meaning(Severity.OK, _("It has no bricks"))
        return
    title = _("Its bricks stay and serve files: {volumes}").format(volumes=", ".join(mine))
    yield Meaning(Severity.INFO, title, _("“Remove from cluster…” moves them to other nodes."))
    told = [v for v in impact(found.gluster, {found.node}).volumes if v.volume in mine]
    bad = [v for v in told if v.reach is not Reach.FULL]
    for each in bad:
        yield Meaning(Severity.WARN, _("While {node} is off: {what}").format(node=found.node, what=_what(each)))
    if told and not bad:
        title = _("Clients reach all files through the other nodes while it is off")
        yield Meaning(Severity.OK, title, _("With one copy less: whatever fails then counts double."))


def _what(found: VolumeImpact) -> str:
    text = {
        Reach.READ: _("{volume} can be read, not written"),
        Reach.PARTIAL: _("a part of the files of {volume} is out of reach"),
        Reach.NONE: _("{volume} is out of reach"),
    }[found.reach]
    return text.format(volume=found.volume)


def _mounts_meaning(found: Draining) -> Iterator[Meaning]:
    if found.mounted:
        title = ngettext(
            "{nodes} has mounted volumes through {node}",
            "{nodes} have mounted volumes through {node}",
            len(found.mounted),
        ).format(nodes=", ".join(found.mounted), node=found.node)
        text = _("They go on. Mounting anew fails while it is off: name another node, or several, when mounting.")
        yield Meaning(Severity.WARN, title, text)
    text = _("Machines that are no nodes of this cluster may mount through it too; they cannot be asked.")
    yield Meaning(Severity.INFO, _("Other clients are not known"), text)
