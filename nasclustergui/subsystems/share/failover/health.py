"""The problems of failover volumes."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency
from nasclustergui.core.failover_volumes import LOW_METADATA_BYTES
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.availability import judge_volume
from nasclustergui.subsystems.share.config.domain import is_active_directory_member, volume_dns_name
from nasclustergui.subsystems.share.config.recycle_bins import has_own_bins
from nasclustergui.subsystems.share.config.subvolumes import share_schedules
from nasclustergui.subsystems.share.ctdb.health import OUTAGE_PROBLEM_KEY
from nasclustergui.subsystems.share.holders.flush_library import flush_problems
from nasclustergui.subsystems.share.model.failover import AgentPhase, FailoverVolume, agent_unit
from nasclustergui.subsystems.share.model.failover_faults import VolumeService, agent_fault
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.size_limits.usage import NEARLY_FULL_PERCENT


def failover_problems(state: ShareState) -> Iterator[Problem]:
    for volume in state.failover_volumes.values():
        yield from service_problems(state, judge_volume(state, volume))
        yield from _node_problems(state, volume)
        yield from space_problems(state, volume, is_full=volume.is_full)
        yield from _setting_problems(state, volume)
        yield from _scrub_problems(volume)
    yield from _pool_problems(state)
    yield from flush_problems(state)
    if state.failover_volumes:
        from nasclustergui.subsystems.share.failover.rescue.health import rescue_problems

        yield from rescue_problems(state)
    agents = (agent for volume in state.failover_volumes.values() for agent in volume.agents.values())
    if any(agent.referred_shares or agent.ignores_referrals for agent in agents):
        from nasclustergui.subsystems.share.failover.referrals import referral_problems

        yield from referral_problems(state)
    if len(state.failover_volumes) > 1:
        from nasclustergui.subsystems.share.holders.placement import placement_problems

        yield from placement_problems(state)


def service_problems(state: ShareState, service: VolumeService) -> Iterator[Problem]:
    """Yield what the judgement finds. A holder whose agent is silent is reported as that node's problem."""
    volume = service.volume
    agent = volume.agents.get(volume.holder)
    if service.served.is_no:
        yield _outage_problem(state, service)
    elif service.served.is_yes:
        takeover = service.takeover()
        if service.successors and not (takeover.is_yes or takeover.is_passing):
            yield _takeover_problem(service)
    elif agent is None or agent.phase is not AgentPhase.SILENT:
        yield _unknown_problem(service)


def _key(volume: FailoverVolume, *parts: str) -> str:
    return "/".join((failover_volume_path(volume.name), *parts))


def _show_action(volume: FailoverVolume) -> Action:
    return Action("share.failover", subject=volume.name, label=_("Show volume"))


def _unknown_problem(service: VolumeService) -> Problem:
    volume = service.volume
    return Problem(
        key=_key(volume, "unknown"),
        severity=Severity.UNKNOWN,
        title=_("It is unknown whether failover volume {volume} works").format(volume=volume.name),
        text=service.served.reason,
        advice=(service.served.advice,),
        action=_show_action(volume),
        subject=volume.name,
        caused_by_nodes=(volume.address_node,),
    )


def _takeover_problem(service: VolumeService) -> Problem:
    volume = service.volume
    takeover = service.takeover()
    title = _("It is unknown whether a node could take over failover volume {volume}")
    if takeover.is_no:
        title = _("No node could take over failover volume {volume}")
    nodes = () if volume.is_given_up or service.standby_nodes else tuple(service.successors)
    node_keys = (key for node in nodes for key in (f"share/nodes/{node}", _key(volume, "node", node)))
    return Problem(
        key=_key(volume, "takeover"),
        severity=Severity.WARN if takeover.is_no else Severity.UNKNOWN,
        title=title.format(volume=volume.name),
        text=takeover.reason,
        advice=(takeover.advice,),
        action=_show_action(volume),
        subject=volume.name,
        silenced_with_nodes=nodes,
        caused_by_problems=(*takeover.problem_keys, "share/ctdb/takeover", *node_keys),
    )


def _outage_problem(state: ShareState, service: VolumeService) -> Problem:
    volume = service.volume
    shares = [share.name for share in state.shares_on(volume.share_volume)]
    affected = _("SMB shares: {names}.").format(names=summarize_names(shares)) if shares else ""
    advice = _("Check Ceph's health. The volume returns by itself as soon as a node can mount it.")
    title = _("Failover volume {volume} is unavailable")
    if service.pool.is_no:
        advice = service.pool.advice
    elif volume.is_given_up:
        title = _("Failover volume {volume} has failed on two nodes")
        advice = _("Remove the cause, then move the volume to try again. Run no repair before you have a backup.")
    elif service.is_moving:
        title = _("Failover volume {volume} is moving")
    log_advice = _("The log of {unit} and the kernel's log show more.").format(unit=agent_unit(volume.name))
    return Problem(
        key=_key(volume, "unavailable"),
        severity=Severity.CRITICAL,
        title=title.format(volume=volume.name),
        text=join_sentences(service.served.reason, affected),
        advice=(advice, log_advice),
        action=_show_action(volume),
        subject=volume.name,
        urgency=Urgency.SERVICE_OUTAGE if shares else Urgency.NORMAL,
        caused_by_problems=(*service.served.problem_keys, OUTAGE_PROBLEM_KEY),
        resolution=Resolution.MANUAL if volume.is_given_up else Resolution.UNCERTAIN,
        fails_clients=True,
    )


def _node_problems(state: ShareState, volume: FailoverVolume) -> Iterator[Problem]:
    for node in state.clustered_nodes:
        fault = agent_fault(volume, node.name)
        if node.error or not fault or (node.name == volume.address_node and not volume.holder):
            continue
        title = _("{node} could not take over failover volume {volume}")
        if node.name == volume.holder:
            title = _("Failover volume {volume} is at risk on {node}")
        agent = volume.agents.get(node.name)
        if agent is None or agent.definition.address != volume.address:
            advice = _("Run “cluster upgrade”, or enforce it on the Drift page.")
        elif agent.phase is AgentPhase.STUCK:
            advice = _("If that does not end, reboot {node}. It can no longer write once another node has the volume.")
        elif agent.phase is AgentPhase.SILENT:
            advice = _("Run “systemctl restart {unit}” on {node}. A mounted volume stays mounted.")
        else:
            advice = _("Check Ceph's health, and the network between {node} and Ceph.")
        yield Problem(
            key=_key(volume, "node", node.name),
            severity=Severity.WARN,
            title=title.format(node=node.name, volume=volume.name),
            text=fault,
            advice=(advice.format(node=node.name, unit=agent_unit(volume.name)),),
            action=_show_action(volume),
            subject=volume.name,
            silenced_with_nodes=(node.name,),
            caused_by_problems=(_key(volume, "unavailable"),),
        )


def space_problems(state: ShareState, volume: FailoverVolume, *, is_full: bool) -> Iterator[Problem]:
    space = volume.space
    if space is None:
        return
    text = _("{available} of {size} is free.").format(
        available=format_size(space.available), size=format_size(space.size)
    )
    if is_full:
        title = _("Failover volume {volume} is full")
        text = _("Clients get “disk full”. They can still read and delete files.")
    elif 100 * (space.size - space.available) >= NEARLY_FULL_PERCENT * space.size:
        title = _("Failover volume {volume} is nearly full")
    elif space.metadata_available < LOW_METADATA_BYTES:
        title = _("Failover volume {volume} has little room for further files")
        text = join_sentences(_("btrfs is short of space for its metadata."), text)
    else:
        return
    from nasclustergui.subsystems.share.subvolumes.space_texts import volume_space_texts

    advice = [_("Add space, or delete files.")]
    if any(subvolume.snapshots for subvolume in (volume.subvolumes or {}).values()):
        advice.append(_("Deleted files free their space only once the snapshots that have them are deleted too."))
    if any(map(share_schedules, state.shares_on(volume.share_volume))):
        advice.append(_("With less than 10 % free, old scheduled snapshots are deleted if that helps."))
    if any(map(has_own_bins, state.shares_on(volume.share_volume))):
        advice.append(_("Deleting files frees space only once they have also left the recycle bin."))
        advice.append(_("Empty the recycle bins on the Shares page, or with “share empty-recycle-bins”."))
    yield Problem(
        key=_key(volume, "space"),
        severity=Severity.CRITICAL if is_full else Severity.WARN,
        title=title.format(volume=volume.name),
        text=join_sentences(text, _largest_share_text(state, volume, space.used), *volume_space_texts(state, volume)),
        advice=tuple(advice),
        action=Action("storage.add-space", subject=volume.name, label=_("Add space…")),
        subject=volume.name,
        covered_paths=((volume.holder, volume.share_volume.mount_point),),
        resolution=Resolution.MANUAL,
    )


def _largest_share_text(state: ShareState, volume: FailoverVolume, used: int) -> str:
    """Name the share that holds most of the space. btrfs counts that only while a share has a size limit."""
    for share in state.shares_on(volume.share_volume):
        subvolume = (volume.subvolumes or {}).get(share.directory) if share.directory else None
        quota = subvolume.quota if subvolume else None
        if quota and quota.is_enforced and 2 * quota.used > used:
            text = _("Share {name} holds most of the data: {size}.")
            return text.format(name=share.name, size=format_size(quota.used))
    return ""


def _scrub_problems(volume: FailoverVolume) -> Iterator[Problem]:
    if volume.scrub:
        from nasclustergui.subsystems.share.failover.scrub.health import scrub_problems

        yield from scrub_problems(volume.name, volume.scrub, _key(volume, "scrub"))


def _setting_problems(state: ShareState, volume: FailoverVolume) -> Iterator[Problem]:
    if volume.holder and not volume.agents[volume.holder].limits_unwritten_data:
        title = _("A crash of {node} could lose more than the last moments of volume {volume}")
        yield Problem(
            key=_key(volume, "unwritten-data"),
            severity=Severity.WARN,
            title=title.format(node=volume.holder, volume=volume.name),
            text=_("The kernel does not limit the data that waits in memory. Flushed files are safe."),
            advice=(_("Boot the node with Linux 6.2 or later."),),
            action=_show_action(volume),
            subject=volume.name,
            resolution=Resolution.MANUAL,
        )
    is_in_domain = any(map(is_active_directory_member, state.clustered_nodes))
    if is_in_domain and state.shares_on(volume.share_volume) and not volume_dns_name(state, volume.name):
        yield Problem(
            key=_key(volume, "dns-name"),
            severity=Severity.INFO,
            title=_("Failover volume {volume} has no name in the domain").format(volume=volume.name),
            text=_("Clients that connect to its address cannot use Kerberos, and fall back to NTLM."),
            advice=(_("Run “failover-volume register {volume}”.").format(volume=volume.name),),
            action=Action("share.failover.register", subject=volume.name, label=_("Register in the domain…")),
            subject=volume.name,
            resolution=Resolution.MANUAL,
        )
    if volume.name in state.volumes:
        yield Problem(
            key=_key(volume, "name"),
            severity=Severity.WARN,
            title=_("A GlusterFS volume and a failover volume are both named {volume}").format(volume=volume.name),
            text=_("No share can be created on either."),
            advice=(_("Delete the newer one, and create it under another name."),),
            action=_show_action(volume),
            subject=volume.name,
            resolution=Resolution.MANUAL,
        )


def _pool_problems(state: ShareState) -> Iterator[Problem]:
    """A full pool makes clients wait instead of telling them, so it must have room for all that they could write."""
    volumes = list(state.failover_volumes.values())
    pool = next(filter(None, (volume.pool for volume in volumes)), None)
    promised = sum(volume.size for volume in volumes)
    if pool is None or promised <= pool.stored + pool.available:
        return
    text = _("They may grow to {promised}, but the disks hold only {capacity}. When those are full, all volumes hang.")
    yield Problem(
        key="share/failover-pool/space",
        severity=Severity.WARN,
        title=_("Ceph has too little room for the failover volumes"),
        text=text.format(promised=format_size(promised), capacity=format_size(pool.stored + pool.available)),
        advice=(
            _("Replace failed disks, or add a disk to each node. If the disks fill unevenly, run “cluster upgrade”."),
        ),
        action=_show_action(volumes[0]),
        caused_by_problems=("ceph/check/OSD_FULL",),
        resolution=Resolution.MANUAL,
    )
