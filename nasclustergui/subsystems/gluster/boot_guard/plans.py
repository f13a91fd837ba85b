"""The plan that installs the boot guard, and starts glusterd where it failed for lack of it."""

from collections.abc import Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.boot_guard.program import DROP_IN, LATE_DISKS_UNIT, boot_guard_steps
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.rebuild.peer_steps import start_glusterd_step


@rebuildable_from_fresh_state
def plan_boot_guard(stores: Sequence[SnapshotStore], state: GlusterState, cluster: str) -> Plan:
    """Plan the installation on those of the nodes that lack the guard. Raises InvalidInput."""
    for store in stores:
        if store.error:
            raise InvalidInput(store.error, field="node")
    unguarded = [store for store in stores if not store.has_guard]
    if not unguarded:
        raise AlreadyInEffect(_("The boot guard is already installed."))
    steps: list[Step] = []
    consequences = [
        Consequence(
            Severity.OK,
            _("glusterd starts even if a disk or a snapshot is missing"),
            _("A disk that appears late at boot is mounted, and its bricks are started."),
        )
    ]
    for store in unguarded:
        steps += boot_guard_steps(store.node)
        if store.blocks_glusterd and store.node in state.disconnected_peer_names:
            steps.append(start_glusterd_step(store.node))
        if store.damaged_records:
            title = _("Damaged snapshot records on {node} are moved aside when glusterd starts").format(node=store.node)
            consequences.append(Consequence(Severity.INFO, title, summarize_names(store.damaged_records)))
    return Plan(
        title=_("Install the boot guard on {nodes}").format(nodes=summarize_names(store.node for store in unguarded)),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=_("Disable {unit} and delete {file}.").format(unit=LATE_DISKS_UNIT, file=DROP_IN),
        locked_resources=tuple(resource_path("node", store.node, "mounts") for store in unguarded),
        estimated_seconds=2.0 * len(steps),
        icon="wrench",
    )
