"""The `gluster peer` commands."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.objects import print_objects, select_objects
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.boot_guard.read import read_snapshot_stores
from nasclustergui.subsystems.gluster.cli.pool import read_pool, run_query
from nasclustergui.subsystems.gluster.model import GlusterState, Peer
from nasclustergui.subsystems.gluster.peers import plans
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis, diagnose_peers
from nasclustergui.subsystems.gluster.peers.model import PoolSurvey, bricks_on
from nasclustergui.subsystems.gluster.peers.read import run_preflight, survey_pool
from nasclustergui.subsystems.gluster.versions import format_versions, upgrade_advice


def status(session: Session, options: Namespace) -> Exit:
    state, survey, diagnosis = _read_diagnosis(session)
    peers = select_objects(options, state.peers, lambda peer: peer.name)
    rows: list[tuple[str, ...]] = [
        (_("Peer"), _("Host names"), _("Status"), _("Version"), _("Bricks"), _("Not connected to"))
    ]
    for peer in peers:
        name = peer.name
        config = survey.configs.get(peer.node)
        version = config.version if config is not None and config.version else DASH
        unseen = ", ".join(diagnosis.unseen_peers.get(name, ()))
        bricks = str(len(bricks_on(peer, state)))
        rows.append((name, ", ".join(peer.hostnames), peer.state, version, bricks, unseen))
    return print_objects(options, [_peer_json(peer, state, survey, diagnosis) for peer in peers], rows)


def diagnose(session: Session, options: Namespace) -> Exit:
    """Show the configuration differences between the nodes.

    The exit status is FAILED if a peer is rejected or differs, and otherwise UNREACHABLE if a node couldn't be
    compared.
    """
    _state, _survey, diagnosis = _read_diagnosis(session)
    code = Exit.FAILED if diagnosis.rejected_nodes or diagnosis.differing_nodes else Exit.OK
    if code is Exit.OK and (diagnosis.node_errors or not diagnosis.agreeing_nodes):
        code = Exit.UNREACHABLE
    if options.json:
        print_json(_diagnosis_json(diagnosis))
        return code
    for node, reason in diagnosis.node_errors.items():
        print_line(_("Could not inspect {node}: {reason}").format(node=node, reason=reason))
    if diagnosis.has_mixed_versions:
        print_line(
            _("The nodes run different versions of GlusterFS: {versions}").format(
                versions=format_versions(diagnosis.nodes_by_version)
            )
        )
        for advice in upgrade_advice():
            print_line(f"  {advice}")
    if code is not Exit.FAILED:
        if code is Exit.OK or len(diagnosis.agreeing_nodes) > 1:
            print_line(
                _("The configuration is identical on {nodes}.").format(nodes=", ".join(diagnosis.agreeing_nodes))
            )
        if code is Exit.UNREACHABLE:
            print_line(_("It is unknown whether all nodes have the same configuration."))
        return code
    if diagnosis.rejected_nodes:
        print_line(_("Rejected: {nodes}").format(nodes=", ".join(diagnosis.rejected_nodes)))
    majority = _("The majority ({nodes}) has the same configuration.")
    if not diagnosis.has_majority:
        majority = _("There is no majority; largest group: {nodes}.")
    print_line(majority.format(nodes=", ".join(diagnosis.agreeing_nodes)))
    for volume in diagnosis.volume_differences:
        print_line(
            _("Volume {volume} differs on {nodes}").format(
                volume=volume.volume, nodes=", ".join(volume.differing_nodes)
            )
        )
        for node in volume.missing_on_nodes:
            print_line("  " + _("missing on {node}").format(node=node))
        for line in volume.settings:
            values = "; ".join(f"{value or DASH} ({', '.join(nodes)})" for value, nodes in line.nodes_by_value.items())
            print_line(f"  {line.key}: {values}")
    return code


def probe(session: Session, options: Namespace) -> Exit:
    state = read_pool(session)
    checks = run_query(session, run_preflight, options.host, state)
    for finding in checks.findings:
        if finding.severity is not Severity.OK and not options.json:
            print_stderr(f"{finding.text}. {finding.detail}".strip())
    return run_plan_command(session, plans.plan_probe(checks, state, session.profile.name), options)


def detach(session: Session, options: Namespace) -> Exit:
    state = read_pool(session)
    plan = plans.plan_detach(require_peer(state, options.host), state, session.profile.name, force=bool(options.force))
    return run_plan_command(session, plan, options)


def repair(session: Session, options: Namespace) -> Exit:
    state, _survey, diagnosis = _read_diagnosis(session)
    peer = require_peer(state, options.host)
    blocked = tuple(store for store in state.snapshot_stores if store.node == peer.node and store.blocks_glusterd)
    if blocked and not peer.connected:
        plan = plan_boot_guard(blocked, state, session.profile.name)
    else:
        plan = plans.plan_repair_peer(peer.node, diagnosis, state, session.profile.name)
    return run_plan_command(session, plan, options)


def restart(session: Session, options: Namespace) -> Exit:
    state = read_pool(session)
    plan = plans.plan_restart_glusterd(require_peer(state, options.host).node, state, session.profile.name)
    return run_plan_command(session, plan, options)


def install_boot_guard(session: Session, options: Namespace) -> Exit:
    state = read_pool(session)
    peers = [require_peer(state, require_node(session.profile, name).name) for name in options.nodes] or state.peers
    stores = run_query(session, read_snapshot_stores, [peer.node for peer in peers if peer.node])
    return run_plan_command(session, plan_boot_guard(tuple(stores.values()), state, session.profile.name), options)


def require_peer(state: GlusterState, name: str) -> Peer:
    """Return the peer with this node name, host name or UUID. Raises NotFound, listing the existing peers."""
    peer = next(
        (peer for peer in state.peers if name == peer.node or name in peer.hostnames or name == peer.uuid), None
    )
    if peer is None:
        names = ", ".join(peer.name for peer in state.peers)
        text = _("Peer “{name}” does not exist.").format(name=printable(name))
        raise NotFound(text, field="host", hint=_("Available: {names}.").format(names=names))
    return peer


def _read_diagnosis(session: Session) -> tuple[GlusterState, PoolSurvey, PeerDiagnosis]:
    state = read_pool(session)
    pool_survey = run_query(session, survey_pool)
    return state, pool_survey, diagnose_peers(pool_survey, state)


def _peer_json(peer: Peer, state: GlusterState, survey: PoolSurvey, diagnosis: PeerDiagnosis) -> dict[str, Any]:
    config = survey.configs.get(peer.node)
    return {
        "id": peer.uuid,
        "node": peer.node or None,
        **pick_by_json_names(peer, "hostnames connected state"),
        "version": config.version if config is not None else None,
        "op_version": config.op_version if config is not None else None,
        "bricks": [f"{volume.name} {brick.name}" for volume, brick in bricks_on(peer, state)],
        "does_not_see": diagnosis.unseen_peers.get(peer.name, ()),
        "error": survey.node_errors.get(peer.node),
    }


def _diagnosis_json(diagnosis: PeerDiagnosis) -> dict[str, Any]:
    volumes = [
        {
            "volume": difference.volume,
            "differs_on": difference.differing_nodes,
            "missing_on": difference.missing_on_nodes,
            "settings": {line.key: line.nodes_by_value for line in difference.settings},
        }
        for difference in diagnosis.volume_differences
    ]
    # "unread", "agree" and "majority" are the JSON keys of `node_errors`, `agreeing_nodes` and `has_majority`.
    details = pick_by_json_names(diagnosis, "versions op_versions unread") | {"does_not_see": diagnosis.unseen_peers}
    return pick_by_json_names(diagnosis, "agree majority rejected") | {"volumes": volumes} | details
