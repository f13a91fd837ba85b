"""Plan to start and to end a rescue. Both can be repeated. No I/O."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.programs.catalog import FAILOVER_RESCUE
from nasclustergui.machines.programs.steps import program_step
from nasclustergui.subsystems.share.failover.rescue import survivor
from nasclustergui.subsystems.share.model.state import ShareState

_SAMBA_UNIT = "nascluster-rescue-smbd.service"
_LOCKED_RESOURCES = ("share", "ceph")


def _rescue_command(operation: str) -> Command:
    return Command(("/usr/bin/python3", "-IBXutf8", FAILOVER_RESCUE.main_file, operation), timeout=None)


@rebuildable_from_fresh_state
def plan_rescue(state: ShareState, cluster: str) -> Plan:
    """Serve all failover volumes read-only from the last node. Raises InvalidInput or AlreadyInEffect."""
    node = survivor.require_survivor(state)
    volumes = [agent.definition.name for agent in node.volume_agents]
    names = {"node": node.name, "server": f"\\\\{survivor.client_address(node)}"}
    if all(survivor.is_serving_copy(node, volume) for volume in volumes):
        raise AlreadyInEffect(_("{node} already serves the read-only copies.").format(**names))
    paths = [f"{survivor.MOUNT_ROOT}/{volume}" for volume in volumes]
    start = Step(
        _("Stop CTDB and Ceph, mount the copies from the OSDs' disks, and serve them"),
        node.name,
        _rescue_command("start"),
        driver="nodes",
        risk=Risk.CAUTION,
    ).with_postconditions(
        *(command_succeeds(_("{path} is mounted").format(path=path), Command(("mountpoint", path))) for path in paths),
        command_succeeds(_("Samba serves the copies"), Command(("systemctl", "is-active", _SAMBA_UNIT))),
    )
    return Plan(
        title=_("Rescue the files from {node}").format(**names),
        cluster=cluster,
        steps=(program_step(FAILOVER_RESCUE, node.name), start),
        consequences=(
            Consequence(
                Severity.WARN,
                _("{node} leaves Ceph and CTDB until the rescue ends").format(**names),
                _("If only one other node returns, the volumes stay unavailable until you end the rescue."),
            ),
            Consequence(
                Severity.WARN,
                _("The copy is only as recent as the disks of {node}").format(**names),
                _("If the node was away while the others worked, those changes are missing. The status shows its age."),
            ),
            Consequence(
                Severity.INFO,
                _("People fetch their files from {server}").format(**names),
                _("The SMB shares keep their names, passwords and rights, but are read-only. NFS is not served."),
            ),
            Consequence(
                Severity.INFO,
                _("Nothing is done that cannot be undone"),
                _("Ceph's data and monitors stay as they are, so a node that returns causes no split brain."),
            ),
        ),
        undo_text=_("End the rescue. A reboot of the node also ends it."),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        locked_resources=_LOCKED_RESOURCES,
        takes_cluster_lock=False,  # Its store has no quorum either.
        has_closing_steps=False,
        checks_side_effects=False,
        icon="life-buoy",
    )


@rebuildable_from_fresh_state
def plan_end_rescue(state: ShareState, cluster: str) -> Plan:
    """Raises AlreadyInEffect if no responding node has a rescue."""
    node = survivor.rescuing_node(state)
    if node is None:
        raise AlreadyInEffect(_("No responding node runs a rescue."))
    is_gone = Command(("test", "!", "-e", "/run/nascluster-rescue"))
    end = Step(
        _("Unmount the copies, and start Ceph and CTDB"),
        node.name,
        _rescue_command("end"),
        driver="nodes",
        risk=Risk.CAUTION,
    ).with_postconditions(command_succeeds(_("The rescue has ended"), is_gone))
    return Plan(
        title=_("End the rescue on {node}").format(node=node.name),
        cluster=cluster,
        steps=(end,),
        consequences=(
            Consequence(
                Severity.WARN,
                _("The read-only copies are no longer served"),
                _("The volumes return once two of Ceph's nodes run. Clients then use the volumes' addresses again."),
            ),
        ),
        undo_text=_("Start the rescue again."),
        locked_resources=_LOCKED_RESOURCES,
        takes_cluster_lock=False,
        has_closing_steps=False,
        checks_side_effects=False,
        icon="life-buoy",
    )
