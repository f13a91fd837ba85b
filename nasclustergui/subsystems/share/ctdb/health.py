"""The problems of CTDB and of single share nodes."""

from collections.abc import Iterator
from itertools import combinations

from nasclustergui.core.events import Action, Problem, Resolution, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.machines.service_catalog import CTDB_PORT
from nasclustergui.subsystems.share.availability import healthy_nodes, is_disconnected, node_names, node_status
from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbFlag
from nasclustergui.subsystems.share.model.nodes import RejectedSetting, ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.ui.theme.states import DisplayState

OUTAGE_PROBLEM_KEY = "share/ctdb/outage"
LINK_PROBLEM_KEY = "share/ctdb/link"


def show_nodes_action(node: str = "") -> Action:
    return Action("share.nodes", subject=node, label=_("Show nodes"))


def ctdb_problems(state: ShareState) -> Iterator[Problem]:
    healthy = {node.name for node in healthy_nodes(state)}
    if state.clustered_nodes and not any(node.name in healthy for node in state.clustered_nodes):
        yield _outage_problem(state)
    if state.ctdb:
        yield from _cluster_problems(state, state.ctdb)
        yield from _takeover_problems(state, state.ctdb)
        yield from _link_problems(state)
    for name in node_names(state):
        yield from _node_problems(state, state.node(name) or ShareNode(name))
    yield from _winbind_problems(state)
    yield from _unclustered_problems(state)


def _diagnosis_advice() -> str:
    return _("“ctdb status”, “ctdb scriptstatus” and CTDB's log show more.")


def is_takeover_possible(state: ShareState) -> bool:
    """Return whether the nodes look as they do for some seconds after one is lost: none is known to be faulty."""
    undecided = (DisplayState.UNKNOWN, DisplayState.WAITING)
    remaining = [node.name for node in state.clustered_nodes if not is_disconnected(state, node.name)]
    return bool(remaining) and all(node_status(state, name)[0] in undecided for name in remaining)


def _outage_problem(state: ShareState) -> Problem:
    title = _("No CTDB node is known to be healthy")
    if is_takeover_possible(state):
        title = _("It is unknown whether the shares work")
    text = next((node.fault_text for node in state.clustered_nodes if node.fault_text), "")
    if state.ctdb and state.ctdb.in_recovery:
        title = _("CTDB is in recovery")
        text = _(
            "Clients wait until the recovery has finished. "
            "If it does not finish, check the volume that holds CTDB's cluster lock."
        )
    advice = _diagnosis_advice()
    volume = state.volumes.get(state.cluster_lock_volume)
    if volume and volume.write_restrictions and state.ctdb and state.ctdb.in_recovery:
        names = {"volume": volume.name, "option": volume.write_restrictions[0]}
        cause = _("CTDB cannot take its cluster lock, because {option} is on for volume {volume}.").format(**names)
        text = join_sentences(cause, text)
        advice = _("Turn off {option} for volume {volume}.").format(**names)
    return Problem(
        OUTAGE_PROBLEM_KEY,
        Severity.CRITICAL,
        title,
        text,
        advice=(advice,),
        action=show_nodes_action(),
        urgency=Urgency.SERVICE_OUTAGE,
    )


def _link_problems(state: ShareState) -> Iterator[Problem]:
    """Yield the pairs of running nodes that have lost each other. `ctdb status` on a third node shows both as OK."""
    running = [node for node in state.nodes if node.ctdb_running and not node.error]
    pairs = [
        (first.name, second.name)
        for first, second in combinations(running, 2)
        if first.name in second.disconnected_peers and second.name in first.disconnected_peers
    ]
    if pairs:
        is_serving = any(all(map(state.addresses_on, pair)) for pair in pairs)  # A node that starts holds no address.
        yield Problem(
            key=LINK_PROBLEM_KEY,
            severity=Severity.CRITICAL if is_serving else Severity.WARN,
            title=_("CTDB nodes cannot reach each other: {pairs}").format(
                pairs=summarize_names(f"{first} ↔ {second}" for first, second in pairs)
            ),
            text=_("Their clients hang whenever they need a record that the other node holds."),
            advice=(_("Check the firewall rules and the network for port {port}.").format(port=CTDB_PORT),),
            action=show_nodes_action(pairs[0][0]),
            urgency=Urgency.SERVICE_OUTAGE if is_serving else Urgency.NORMAL,
        )


def _winbind_problems(state: ShareState) -> Iterator[Problem]:
    for node in state.nodes:
        if node.is_domain_member and node.smbd_running and node.is_winbind_stopped:
            yield Problem(
                key=f"share/nodes/{node.name}/winbind",
                severity=Severity.CRITICAL if state.receives_clients(node.name) else Severity.WARN,
                title=_("winbind is stopped on {node}").format(node=node.name),
                text=_("Users of the domain {domain} cannot log in there.").format(domain=node.domain),
                advice=(_("Start winbind. With CTDB, run “ctdb event script enable legacy 49.winbind”."),),
                action=show_nodes_action(node.name),
                subject=node.name,
                silenced_with_nodes=(node.name,),
            )


def _unclustered_problems(state: ShareState) -> Iterator[Problem]:
    """Yield the CTDB members whose Samba has left the cluster, such as after its smb.conf was emptied or replaced."""
    for node in state.nodes if state.clustered_nodes else ():
        if node.smbd_running and state.ctdb_member(node.name) and not (node.is_clustered or node.config_error):
            yield Problem(
                key=f"share/nodes/{node.name}/config",
                severity=Severity.CRITICAL if state.receives_clients(node.name) else Severity.WARN,
                title=_("Samba on {node} is not configured for the cluster").format(node=node.name),
                text=_("Its smb.conf lacks “clustering = yes”, so it does not have the cluster's shares and users."),
                advice=(_("Make smb.conf the same on all nodes."),),
                action=show_nodes_action(node.name),
                subject=node.name,
                silenced_with_nodes=(node.name,),
            )


def _config_problem(node: ShareNode, rejected: RejectedSetting) -> Problem:
    advice = _("Correct line {line} of {file}, then run “testparm”.").format(line=rejected.line, file=rejected.file)
    return Problem(
        key=f"share/nodes/{node.name}/config",
        severity=Severity.CRITICAL,
        title=_("Samba on {node} cannot load its configuration").format(node=node.name),
        text=join_sentences(rejected.message, _("New connections to the node can fail, and Samba would not start.")),
        resolution=Resolution.MANUAL,
        advice=(advice if rejected.file else _("Correct the setting, then run “testparm”."),),
        action=show_nodes_action(node.name),
        subject=node.name,
        silenced_with_nodes=(node.name,),
    )


def _cluster_problems(state: ShareState, ctdb: Ctdb) -> Iterator[Problem]:
    leaders = sorted({node.ctdb_leader for node in state.nodes} - {""})
    if len(leaders) > 1 and not ctdb.in_recovery:
        yield Problem(
            key="share/ctdb/split",
            severity=Severity.CRITICAL,
            title=_("CTDB has several leaders: {nodes}").format(nodes=summarize_names(leaders)),
            text=_("Clients on different nodes can change the same file at once, which corrupts it."),
            advice=(_("Check the network between the nodes, and that their nodes files are identical."),),
            action=show_nodes_action(),
        )
    if unassigned := [address.address for address in ctdb.addresses if not address.node]:
        yield Problem(
            key="share/ctdb/addresses",
            severity=Severity.CRITICAL,
            title=_("No node holds {addresses}").format(addresses=summarize_names(unassigned)),
            text=_("The node must be healthy and have the address in its public_addresses file."),
            action=show_nodes_action(),
            caused_by_problems=(OUTAGE_PROBLEM_KEY,),
            fails_clients=True,
        )
    if not ctdb.cluster_lock and len(ctdb.members) > 1:
        yield Problem(
            key="share/ctdb/lock",
            severity=Severity.WARN,
            title=_("CTDB has no cluster lock"),
            text=_("If the network splits, both sides keep serving the same files and addresses."),
            advice=(_("Set “cluster lock” in ctdb.conf to a file on a replicated volume."),),
            action=show_nodes_action(),
        )


def _takeover_problems(state: ShareState, ctdb: Ctdb) -> Iterator[Problem]:
    if ctdb.is_takeover_disabled and ctdb.addresses:
        yield Problem(
            key="share/ctdb/takeover",
            severity=Severity.WARN,
            title=_("CTDB does not move the addresses of a failed node"),
            advice=(_("Run “ctdb setvar NoIPTakeover 0” on all nodes, and check ctdb.tunables."),),
            action=show_nodes_action(),
        )
    for node in state.nodes:
        refused = [
            entry
            for entry in ctdb.addresses
            if node.name in entry.configured_nodes and not node.listens_on(entry.address)
        ]
        if refused and node.is_clustered:
            yield Problem(
                key=f"share/nodes/{node.name}/listeners",
                severity=Severity.CRITICAL if any(entry.node == node.name for entry in refused) else Severity.WARN,
                title=_("Samba on {node} does not listen on {addresses}").format(
                    node=node.name, addresses=summarize_names(entry.address for entry in refused)
                ),
                advice=(_("Remove “bind interfaces only” from smb.conf, and restart Samba."),),
                action=show_nodes_action(node.name),
                subject=node.name,
                silenced_with_nodes=(node.name,),
            )
        if node.floating_profile_host:
            yield Problem(
                key=f"share/nodes/{node.name}/host",
                severity=Severity.WARN,
                title=_("The profile reaches {node} through the floating address {address}").format(
                    node=node.name, address=node.floating_profile_host
                ),
                advice=(_("Enter the node's own address in the cluster settings."),),
                action=show_nodes_action(node.name),
                subject=node.name,
            )


def _is_standby(state: ShareState, node: ShareNode) -> bool:
    """Return whether clients use floating addresses, and the node holds none."""
    return bool(node.is_clustered and state.ctdb and state.ctdb.addresses and not state.addresses_on(node.name))


def _node_problems(state: ShareState, node: ShareNode) -> Iterator[Problem]:
    display_state, status = node_status(state, node.name)
    if node.rejected_setting and not node.error and display_state is DisplayState.CRITICAL:
        yield _config_problem(node, node.rejected_setting)
        return
    severity = Severity.WARN
    action = show_nodes_action(node.name)
    advice: tuple[str, ...] = (_diagnosis_advice(),) if node.is_clustered or state.ctdb_member(node.name) else ()
    if display_state is DisplayState.MAINTENANCE:
        action = Action("share.nodes.enable", subject=node.name, label=_("Enable…"))
    if display_state in (DisplayState.CRITICAL, DisplayState.MAINTENANCE):
        title = _("{node} does not serve shares: {status}").format(node=node.name, status=status)
        if node.listens_only_on_loopback:
            advice = (_("Check “interfaces” and “bind interfaces only” in smb.conf, and restart Samba."),)
    elif node.failed_checks and not node.refuses_logins:
        title = _("A CTDB check fails on {node}").format(node=node.name)
    elif node.accounts_error and display_state not in (DisplayState.WAITING, DisplayState.UNKNOWN):
        title = _("Samba's password database cannot be read on {node}").format(node=node.name)
        advice = (_("Logins may fail. Run “pdbedit -L” on the node, and check “passdb backend” and its server."),)
        if node.refuses_logins and not _is_standby(state, node):
            severity = Severity.CRITICAL
    elif node.fault_text and display_state is not DisplayState.WAITING:
        title = _("Samba's status cannot be read on {node}").format(node=node.name)
    else:
        return
    member = state.ctdb_member(node.name)
    is_banned = member is not None and CtdbFlag.BANNED in member.flags
    if is_banned:
        advice = (_("CTDB lifts a ban by itself, after at most five minutes by default."), *advice)
    yield Problem(
        key=f"share/nodes/{node.name}",
        severity=severity,
        title=title,
        text="" if is_banned else node.fault_text,  # Samba's tools fail because of the ban.
        advice=advice,
        action=action,
        subject=node.name,
        hidden_by_outage_of=node.name,
        silenced_with_nodes=(node.name,),
        caused_by_problems=(OUTAGE_PROBLEM_KEY, LINK_PROBLEM_KEY),
        resolution=Resolution.AUTOMATIC if is_banned else Resolution.UNCERTAIN,
    )
