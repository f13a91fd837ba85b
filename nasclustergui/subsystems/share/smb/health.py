"""The problems of SMB shares."""

from collections.abc import Iterable, Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.availability import (
    is_share_disabled,
    is_volume_stopped,
    lacks_mount,
    serving_nodes,
    share_failure_reason,
)
from nasclustergui.subsystems.share.config.accounts import NON_SYSTEM_ID_RANGE, is_id_reservation
from nasclustergui.subsystems.share.config.admission import nobody_admitted_reason, reached_connection_limit
from nasclustergui.subsystems.share.config.parameters import share_spec
from nasclustergui.subsystems.share.config.recycle_bins import nodes_without_bin_guard
from nasclustergui.subsystems.share.config.versions import SNAPSHOT_DELIMITER
from nasclustergui.subsystems.share.ctdb.health import OUTAGE_PROBLEM_KEY, show_nodes_action
from nasclustergui.subsystems.share.model.accounts import LocalUser
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT
from nasclustergui.subsystems.share.samba.bin_cleaner import CLEANER_UNIT


def share_problems(state: ShareState) -> Iterator[Problem]:
    shares = [share for share in state.shares if share.volume and not is_share_disabled(share)]
    shares = [share for share in shares if not share.share_volume.has_holder]  # The others' volumes have agents.
    for volume in sorted({share.volume for share in shares}):
        on_volume = [share for share in shares if share.volume == volume]
        yield from _availability_problems(state, volume, on_volume)
        yield from _consistency_problems(state, volume, on_volume)
        yield from _previous_versions_problems(state, volume, on_volume)
    yield from _fault_problems(state)
    yield from _admission_problems(state)
    yield from _restriction_problems(state)
    yield from _registry_problems(state)
    yield from _bin_guard_problems(state)
    yield from _recycle_problems(state)
    clustered = {node.name for node in state.clustered_nodes if node.global_parameters}
    for share in shares:
        differing = (clustered - set(share.nodes)) | clustered.intersection(share.differing_nodes)
        if differing and clustered.intersection(share.nodes):
            yield Problem(
                key=f"share/smb/{share.name}/differs",
                severity=Severity.WARN,
                title=_("Share {name} is missing or different on {nodes}").format(
                    name=share.name, nodes=summarize_names(sorted(differing))
                ),
                text=_("After a failover, clients may see different files or permissions."),
                advice=(_("Make smb.conf the same on all nodes."),),
                action=_show_action(share),
                subject=share.name,
            )


def _recycle_problems(state: ShareState) -> Iterator[Problem]:
    nodes = [node for node in state.clustered_nodes if not node.error]
    for node in nodes:
        if node.recycle_cleaner.error:
            advice = _("Remove the cause. Then wait for the next run, or run “systemctl start {unit}” on {node}.")
            yield Problem(
                key=f"share/recycle-bins/failed/{node.name}",
                severity=Severity.WARN,
                title=_("Emptying the recycle bins failed on {node}").format(node=node.name),
                text=printable(node.recycle_cleaner.error),
                advice=(advice.format(unit=CLEANER_UNIT, node=node.name),),
                action=show_nodes_action(),
                subject=node.name,
            )
    if stopped := [node.name for node in nodes if node.recycle_cleaner.is_off]:
        timer = f"{CLEANER_UNIT}.timer"
        advice = _(
            "Run “systemctl enable --now {unit}” there. If it is missing, change a share's days in the recycle bin."
        )
        yield Problem(
            key="share/recycle-bins/timer",
            severity=Severity.WARN,
            title=_("The timer that empties recycle bins is off"),
            text=_("{unit} is stopped or disabled on {nodes}.").format(unit=timer, nodes=summarize_names(stopped)),
            advice=(advice.format(unit=timer),),
            action=show_nodes_action(),
        )


def _fault_problems(state: ShareState) -> Iterator[Problem]:
    """Yield the faults that CTDB may not notice, so that it keeps sending clients to the node."""
    shares = [share for share in state.shares if share.is_cluster_wide and not is_share_disabled(share)]
    # Shares of a GlusterFS volume that no node serves are reported once, for the volume.
    shares = [
        share for share in shares if not share.volume or share.share_volume.has_holder or serving_nodes(state, share)
    ]
    for node in state.nodes:
        if node.refuses_logins:  # Reported for the node.
            continue
        if broken := [share for share in shares if node.name in share.nodes and share_failure_reason(node, share)]:
            yield Problem(
                key=f"share/smb/faults/{node.name}",
                severity=Severity.CRITICAL if state.addresses_on(node.name) else Severity.WARN,
                title=_("{node} cannot serve these SMB shares: {shares}").format(
                    node=node.name, shares=summarize_names(share.name for share in broken)
                ),
                text=share_failure_reason(node, broken[0]),
                advice=(_fault_advice(state, broken[0], [node]),),
                action=_show_action(broken[0]),
                subject=node.name,
                silenced_with_nodes=(node.name,),
                caused_by_problems=(OUTAGE_PROBLEM_KEY,),
                fails_clients=True,
            )


def _fault_advice(state: ShareState, share: SmbShare, nodes: Iterable[ShareNode]) -> str:
    if is_volume_stopped(state, share):
        return _("Start volume {volume}.").format(volume=share.volume)
    for node in nodes:
        if node.refuses_logins:
            return _("Logins may fail. Run “pdbedit -L” on the node, and check “passdb backend” and its server.")
        directory = node.directory(share.path) if share_failure_reason(node, share) else None
        if directory and directory.is_missing:
            return _("Restore the directory {path}, or delete the share.").format(path=share.path)
        is_faulty = directory is not None and (directory.is_hung or directory.error)
        if is_faulty and not share.share_volume.has_holder and (mount := node.mount_of(share.path)):
            text = _("Check the bricks of volume {volume}. If they respond, mount {path} again on {node}.")
            return text.format(volume=mount.volume, path=mount.path, node=node.name)
    return _("Check Samba, the volume and its mounts.")


def _admission_problems(state: ShareState) -> Iterator[Problem]:
    """Yield the shares that work, but that refuse every new connection."""
    closed: dict[str, list[SmbShare]] = {}
    for share in state.shares:
        if is_share_disabled(share):
            continue
        if reason := nobody_admitted_reason(state, share):
            closed.setdefault(reason, []).append(share)
        if limit := reached_connection_limit(state, share):
            yield Problem(
                key=f"share/smb/{share.name}/connections",
                severity=Severity.CRITICAL,
                title=_("Share {name} refuses further connections").format(name=share.name),
                text=_("It has reached “max connections = {limit}”.").format(limit=limit),
                advice=(_("Close sessions that are not needed, or raise the limit."),),
                action=Action("share.sessions", subject="", label=_("Show sessions")),
                subject=share.name,
            )
    if closed and _awaits_first_user(state):
        yield Problem(
            key="share/users/none",
            severity=Severity.WARN,
            title=_("No user has been added yet"),
            text=_("A login is required, but there is no enabled SMB user."),
            advice=(_("Add a user, import a list of users, or join a domain."),),
            action=Action("share.users.create", subject="", label=_("Add user…")),
        )
        return
    for reason, shares in closed.items():
        yield Problem(
            key=f"share/smb/{shares[0].name}/users",
            severity=Severity.CRITICAL,
            title=_("Nobody can connect to these SMB shares: {shares}").format(
                shares=summarize_names(share.name for share in shares)
            ),
            text=reason,
            advice=(
                _("Add or enable the users and groups, or change who may connect."),
                _("A new password replaces an expired one."),
                _("“sharesec --view-all” on a node shows the share permissions."),
            ),
            action=Action("share.users", subject="", label=_("Show users")),
            subject=shares[0].name,
        )


def _awaits_first_user(state: ShareState) -> bool:
    """Tell a new cluster from one that has lost its accounts: these leave Unix users or reserved IDs behind."""
    return (
        all(
            node.has_current_accounts
            and not node.samba_accounts
            and not any(map(_may_be_smb_user, node.users))
            and not any(map(is_id_reservation, node.groups))
            for node in state.samba_nodes
        )
        and not state.sessions
    )


def _may_be_smb_user(user: LocalUser) -> bool:
    return user.uid in NON_SYSTEM_ID_RANGE and not user.has_shell and user.name != PROBE_ACCOUNT


def _restriction_problems(state: ShareState) -> Iterator[Problem]:
    for restriction in state.new_restrictions:
        if restriction.refuses_only_writes:
            title = _("Share {name} has become read-only")
        else:
            title = _("Share {name} now refuses connections")
        parameter = restriction.setting.partition(" =")[0]
        yield Problem(
            key=f"share/smb/{restriction.share}/restricted/{parameter}",
            severity=Severity.WARN,
            title=title.format(name=restriction.share),
            text=_("“{setting}” was set outside this application.").format(setting=restriction.setting),
            advice=(
                _("If that was a mistake, change “{parameter}” back.").format(parameter=parameter),
                _("If it is intended, run “nasclustergui probe --forget-reached”."),
            ),
            action=Action("share.smb", subject=restriction.share, label=_("Show share")),
            subject=restriction.share,
        )


def _previous_versions_problems(state: ShareState, volume: str, shares: list[SmbShare]) -> Iterator[Problem]:
    versioned = [share for share in shares if share.parameter_value("shadow:delimiter") == SNAPSHOT_DELIMITER]
    if versioned and volume in state.volumes and state.volumes[volume].lacks_previous_versions:
        yield Problem(
            key=f"share/volumes/{volume}/no-snapshots",
            severity=Severity.WARN,
            title=_("These SMB shares have no previous versions: {shares}").format(
                shares=summarize_names(share.name for share in versioned)
            ),
            text=_("Volume {volume} has no scheduled snapshot that is activated.").format(volume=volume),
            advice=(_("Schedule snapshots and turn on activate-on-create, or turn off previous versions."),),
            action=_show_action(versioned[0]),
            subject=volume,
        )


def _registry_problems(state: ShareState) -> Iterator[Problem]:
    served = {share.name.lower() for share in state.shares}
    ignored = {
        name for node in state.clustered_nodes for name in node.unloaded_registry_shares if name.lower() not in served
    }
    if ignored:
        yield Problem(
            key="share/smb/registry",
            severity=Severity.WARN,
            title=_("Samba does not load these shares from its registry: {shares}").format(
                shares=summarize_names(sorted(ignored))
            ),
            advice=(_("Add “registry shares = yes” to [global] in smb.conf on every node."),),
            action=show_nodes_action(),
        )
    for share in state.shares if state.public_addresses else ():
        if (
            share.in_registry
            and share.is_on_local_disk
            and not share_spec(share).read_only
            and len(serving_nodes(state, share)) > 1
        ):
            yield Problem(
                key=f"share/smb/{share.name}/local",
                severity=Severity.WARN,
                title=_("Share {name} is on each node's own disk").format(name=share.name),
                text=_("Clients get other files when their address moves to another node."),
                advice=(_("Check whether a mount is missing, or move the share to a volume."),),
                action=_show_action(share),
                subject=share.name,
            )


def _unavailable_reason(state: ShareState, share: SmbShare) -> str:
    if is_volume_stopped(state, share):
        return _("Volume {volume} is stopped.").format(volume=share.volume)
    return join_sentences(
        *dict.fromkeys(share_failure_reason(node, share) for node in state.nodes if node.name in share.nodes)
    )


def _availability_problems(state: ShareState, volume: str, shares: list[SmbShare]) -> Iterator[Problem]:
    is_stopped = any(is_volume_stopped(state, share) for share in shares)  # Then no clients are meant to be served.
    if unavailable := [share for share in shares if not serving_nodes(state, share)]:
        yield Problem(
            key=f"share/volumes/{volume}/unavailable",
            severity=Severity.CRITICAL,
            title=_("No node serves these SMB shares: {shares}").format(
                shares=summarize_names(share.name for share in unavailable)
            ),
            text=_unavailable_reason(state, unavailable[0]),
            advice=(_fault_advice(state, unavailable[0], state.nodes),),
            action=_show_action(unavailable[0]),
            subject=volume,
            caused_by_problems=(OUTAGE_PROBLEM_KEY,),
            resolution=Resolution.MANUAL if is_stopped else Resolution.UNCERTAIN,
            fails_clients=not is_stopped,
        )
    for node in state.nodes:
        if affected := [share for share in shares if node.name in share.nodes and lacks_mount(node, share)]:
            yield Problem(
                key=f"share/volumes/{volume}/unmounted/{node.name}",
                severity=Severity.CRITICAL if state.addresses_on(node.name) else Severity.WARN,
                title=_("Volume {volume} is not mounted on {node}").format(volume=volume, node=node.name),
                text=_("The node cannot serve {shares}.").format(
                    shares=summarize_names(share.name for share in affected)
                ),
                action=_show_action(affected[0]),
                subject=node.name,
                silenced_with_nodes=(node.name,),
                caused_by_problems=(f"share/volumes/{volume}/unavailable",),
                fails_clients=not is_stopped,
            )


def _consistency_problems(state: ShareState, volume: str, shares: list[SmbShare]) -> Iterator[Problem]:
    if servers := _uncoordinated_servers(state, shares):
        yield Problem(
            key=f"share/volumes/{volume}/unclustered",
            severity=Severity.WARN,
            title=_("Samba shares volume {volume} on {nodes} without CTDB").format(
                volume=volume, nodes=summarize_names(servers)
            ),
            text=_("Clients on different nodes can change the same file at once, which corrupts it."),
            advice=(_("Set up clustered SMB, or stop Samba on all nodes but one."),),
            action=Action("share.setup", subject="", label=_("Set up clustered SMB…")),
            subject=volume,
        )


def _uncoordinated_servers(state: ShareState, shares: list[SmbShare]) -> list[str]:
    """Return the standalone servers that share writable files with another server."""
    running = {node.name for node in state.nodes if node.smbd_running}
    standalone = running - {node.name for node in state.clustered_nodes}
    found: set[str] = set()
    for share in shares if standalone else ():
        if not share_spec(share).read_only or share.parameter_value("write list") or share.differing_nodes:
            servers = running.intersection(
                name for other in shares if other.overlaps(share.directory) for name in other.nodes
            )
            if len(servers) > 1:
                found |= servers & standalone
    return sorted(found)


def _show_action(share: SmbShare) -> Action:
    return Action("share.smb", subject=share.name, label=_("Show share"))


def _bin_guard_problems(state: ShareState) -> Iterator[Problem]:
    if nodes := nodes_without_bin_guard(state, state.shares):
        text = _("smbd on {nodes} runs without the guard of the recycle bins, and deletes what it cannot move there.")
        yield Problem(
            key="share/recycle-bins/unguarded",
            severity=Severity.WARN,
            title=_("Deleted files can bypass the recycle bins"),
            text=text.format(nodes=summarize_names(nodes)),
            advice=(_("Run “cluster upgrade”."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
        )
