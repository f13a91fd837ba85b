"""The problems of lost snapshots, damaged snapshot records and nodes without the boot guard."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import GlusterState, Volume


def snapshot_store_problems(state: GlusterState) -> Iterator[Problem]:
    exposed = []
    for store in state.snapshot_stores:
        is_down = store.node in state.disconnected_peer_names
        if store.error and not is_down:
            yield _unread_problem(store)
        elif store.blocks_glusterd:
            yield _blocked_problem(store, is_down=is_down)
        elif not store.has_guard and any(brick.is_mounted_at_start for brick in store.bricks):
            exposed.append(store)
    if exposed:
        yield _missing_guard_problem(exposed)
    for volume in state.volumes:
        yield from _lost_snapshot_problems(volume, state.snapshot_stores)


def describe_start_obstacles(store: SnapshotStore) -> str:
    """Return why glusterd cannot start without the boot guard."""
    sentences = []
    if store.damaged_records:
        text = _("glusterd cannot load these snapshot records: {paths}.")
        sentences.append(text.format(paths=summarize_names(store.damaged_records)))
    if names := sorted({brick.snapshot or brick.volume for brick in store.blocking_bricks}):
        text = _("glusterd cannot mount its part of {names}, because the disk is missing or was replaced.")
        sentences.append(text.format(names=summarize_names(names)))
    return join_sentences(*sentences)


def install_advice(*nodes: str) -> str:
    return _("Install the boot guard: nasclustergui gluster peer boot-guard {nodes}").format(nodes=" ".join(nodes))


def _install_action(*nodes: str) -> Action:
    return Action("gluster.boot-guard", ",".join(nodes), _("Install boot guard…"))


def _blocked_problem(store: SnapshotStore, *, is_down: bool) -> Problem:
    title = _("glusterd on {node} cannot start") if is_down else _("glusterd on {node} would not start after a reboot")
    return Problem(
        key=f"gluster/start/{store.node}",
        severity=Severity.CRITICAL if is_down else Severity.WARN,
        title=title.format(node=store.node),
        text=describe_start_obstacles(store),
        advice=(install_advice(store.node),),
        action=_install_action(store.node),
        subject=store.node,
        hidden_by_outage_of=store.node,
        urgency=Urgency.CAUSES_OTHER_PROBLEMS if is_down else Urgency.NORMAL,
    )


def _missing_guard_problem(stores: Sequence[SnapshotStore]) -> Problem:
    nodes = [store.node for store in stores]
    severity = Severity.INFO
    text = _("If a disk appears late at boot, its bricks stay offline.")
    if any(store.requires_mounts for store in stores):
        severity = Severity.WARN
        text = _("If a disk with snapshots is missing or late at boot, all bricks of its node stay offline.")
    return Problem(
        key="gluster/boot-guard",
        severity=severity,
        title=_("The boot guard is missing or outdated on {nodes}").format(nodes=summarize_names(nodes)),
        text=text,
        advice=(install_advice(*nodes),),
        action=_install_action(*nodes),
        subject="gluster",
    )


def _unread_problem(store: SnapshotStore) -> Problem:
    return Problem(
        key=f"gluster/snapshot-store/{store.node}",
        severity=Severity.WARN,
        title=_("The snapshots on {node} cannot be checked").format(node=store.node),
        text=store.error,
        advice=(_("Check that its disks respond, and that python3 is installed."),),
        action=Action("gluster.peers", store.node, _("Show peer")),
        subject=store.node,
        hidden_by_outage_of=store.node,
    )


def _lost_snapshot_problems(volume: Volume, stores: Sequence[SnapshotStore]) -> Iterator[Problem]:
    lost = [(store.node, brick) for store in stores for brick in store.lost_bricks if brick.volume == volume.name]
    if not lost or not volume.snapshot_count:
        return
    text = _("The part of {snapshots} on {nodes} cannot be read, so the volume cannot be restored from there.").format(
        snapshots=summarize_names(sorted({brick.snapshot for _node, brick in lost})),
        nodes=summarize_names(sorted({node for node, _brick in lost})),
    )
    yield volume_problem(
        volume,
        key="lost-snapshots",
        severity=Severity.WARN,
        title=_("Volume {volume} has incomplete snapshots"),
        text=text,
        advice=(
            _("If the disk is lost, replace it and take a new snapshot."),
            _("Copy what you need from the incomplete snapshots with “Restore files”, then delete them."),
        ),
        action=Action("gluster.snapshots", volume.name, _("Show snapshots")),
    )
