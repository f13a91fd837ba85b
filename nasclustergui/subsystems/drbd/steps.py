"""The steps that several operations share."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Concatenate, NamedTuple

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds, verified_by_task_waiter
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING
from nasclustergui.subsystems.drbd import commands
from nasclustergui.subsystems.drbd.checks.postconditions import (
    HasDiskPath,
    HasRole,
    IsDown,
    IsListening,
    IsPaused,
    IsResumed,
    IsStandalone,
    IsUnmounted,
    IsUp,
    NodeCheck,
)
from nasclustergui.subsystems.drbd.checks.preconditions import ConfigurationAccepted, NoSwappedDisk
from nasclustergui.subsystems.drbd.commands import drbdadm
from nasclustergui.subsystems.drbd.driver import RESYNC_TASK
from nasclustergui.subsystems.drbd.guards import refuse_stacked
from nasclustergui.subsystems.drbd.model import Mount, Peer, Replica, Resource, ResourceRole

DRIVER = "drbd"
_POSTCONDITION_TIMEOUT = 60.0  # Nodes try to connect every 10 seconds, and the first attempts can collide.


@dataclass(frozen=True)
class ReplicaSteps:
    """Builds the steps that change a resource on one node."""

    resource: Resource
    node: str

    def expect[**Fields](
        self, kind: Callable[Concatenate[str, str, Fields], NodeCheck], *args: Fields.args, **kwargs: Fields.kwargs
    ) -> Postcondition:
        """Return a postcondition about the resource on this node. The arguments are the check's further fields."""
        check = kind(self.resource.drbd_name, self.node, *args, **kwargs)
        description = _(check.template).format(**asdict(check))
        return check.as_postcondition(description, timeout=_POSTCONDITION_TIMEOUT, driver=DRIVER)

    def build_step(self, title: str, command: Command, *conditions: Postcondition, risk: Risk = Risk.SAFE) -> Step:
        # Undo commands are only for a rollback. Later, they would bypass the refusals of the opposite operation.
        args = {"name": self.resource.name, "resource": self.resource.drbd_name, "undo": UNDO_ONLY_WHILE_RUNNING}
        return Step(title, self.node, command, DRIVER, risk=risk, driver_args=args, postconditions=conditions)

    def _drbdadm(self, template: str, *arguments: str, expected: Postcondition, risk: Risk = Risk.SAFE) -> Step:
        title = template.format(resource=self.resource.name, node=self.node)
        return self.build_step(title, drbdadm(self.resource, *arguments), expected, risk=risk)

    def up(self) -> Step:
        step = self._drbdadm(_("Bring up {resource} on {node}"), "up", expected=self.expect(IsUp))
        return self._with_external_metadata_check(step)

    def attach(self, volume: int) -> Step:
        title = _("Attach the disk of {resource}/{volume}").format(resource=self.resource.name, volume=volume)
        step = self.build_step(title, drbdadm(self.resource, "attach", volume=volume))
        return self._with_external_metadata_check(step, only_volume=volume)

    def _with_external_metadata_check(self, step: Step, only_volume: int | None = None) -> Step:
        numbers = [
            volume.number
            for replica in self.resource.replicas
            if replica.node == self.node and replica.host_config
            for volume in replica.host_config.volumes
            if volume.metadata_device and only_volume in (None, volume.number)
        ]
        return with_preconditions(step, NoSwappedDisk(self.resource.drbd_name, tuple(numbers))) if numbers else step

    def set_disk(self, file: str, hostname: str, volume: int, path: str) -> Step:
        disk = (hostname, str(volume), path)
        return self.build_step(
            _("Set the new disk in {file}").format(file=file),
            commands.edit_configuration(file, self.resource, "set-disk", *disk),
            self.expect(HasDiskPath, hostname, volume, path),
        )

    def down(self) -> Step:
        template = _("Take down {resource} on {node}")
        return self._drbdadm(template, "down", expected=self.expect(IsDown), risk=Risk.CAUTION)

    def connect(self, *options: str, peer: Peer | None = None) -> Step:
        """`peer` selects one connection of DRBD 9."""
        title = _("Connect {resource} on {node}").format(resource=self.resource.name, node=self.node)
        return self.build_step(title, drbdadm(self.resource, "connect", *options, peer=peer), self.expect(IsListening))

    def disconnect(self) -> Step:
        template = _("Disconnect {resource} on {node}")
        return self._drbdadm(template, "disconnect", expected=self.expect(IsStandalone), risk=Risk.CAUTION)

    def promote(self, *options: str) -> Step:
        return self._change_role(_("Promote {resource} on {node}"), ResourceRole.PRIMARY, *options)

    def demote(self) -> Step:
        return self._change_role(_("Demote {resource} on {node}"), ResourceRole.SECONDARY, risk=Risk.CAUTION)

    def _change_role(self, template: str, role: ResourceRole, *options: str, risk: Risk = Risk.SAFE) -> Step:
        step = self._drbdadm(template, role.lower(), *options, expected=self.expect(HasRole, role), risk=risk)
        if any(len(replica.volumes) > 1 for replica in self.resource.replicas):
            return replace(step, command=commands.change_role_with_rollback(self.resource, role, *options))
        return step

    def pause_sync(self) -> Step:
        return self._drbdadm(_("Pause the resync of {resource}"), "pause-sync", expected=self.expect(IsPaused))

    def resume_sync(self) -> list[Step]:
        """Resume only what this node has paused, because drbdadm stops at the first volume that is not paused."""
        replica = self.resource.replica(self.node)
        template = _("Resume the resync of {resource}")
        if all(volume.is_paused_by_user for volume in replica.peer_volumes):
            return [self._drbdadm(template, "resume-sync", expected=self.expect(IsResumed))]
        steps = []
        for peer in replica.peers:
            connection = peer if len(replica.peers) > 1 else None
            for volume in peer.volumes:
                if volume.is_paused_by_user:
                    command = drbdadm(self.resource, "resume-sync", volume=volume.number, peer=connection)
                    steps.append(self.build_step(template.format(resource=command.argv[-1]), command))
        return [*steps[:-1], steps[-1].with_postconditions(self.expect(IsResumed))]

    def mount(self, volume: int, mount: Mount) -> Step:
        device = self._device(volume)
        text = _("{device} is mounted at {path} on {node}").format(device=device, path=mount.path, node=self.node)
        is_mounted = command_succeeds(text, commands.find_mount(device, mount))
        return self.build_step(_("Mount {path}").format(path=mount.path), commands.mount(device, mount), is_mounted)

    def unmount(self, volume: int, mount: Mount) -> Step:
        title = _("Unmount {path}").format(path=mount.path)
        command = commands.unmount(self._device(volume), mount)
        return self.build_step(title, command, self.expect(IsUnmounted, mount.path), risk=Risk.CAUTION)

    def unmount_and_demote(self) -> list[Step]:
        """Return the steps that make a primary secondary. They can be rolled back, except for bind mounts."""
        steps = []
        replica = self.resource.replica(self.node)
        mounts = ordered_mounts(replica)
        for volume, mount in reversed(mounts):
            unmount = self.unmount(volume, mount)
            steps.append(unmount if mount.is_bind_mount else with_undo(unmount, self.mount(volume, mount)))
        if mounts and not mounts[0].mount.is_bind_mount and replica.is_promoted_by(mounts[0].mount):
            return [*steps, self.demote()]  # In a rollback, the first mount promotes the node.
        return [*steps, with_undo(self.demote(), self.promote())]

    def _device(self, number: int) -> str:
        return next(volume.device for volume in self.resource.replica(self.node).volumes if volume.number == number)


class VolumeMount(NamedTuple):
    volume: int
    mount: Mount


def ordered_mounts(replica: Replica) -> list[VolumeMount]:
    """Return the node's mounts with their volume numbers, parent directories first."""
    mounts = [VolumeMount(volume.number, mount) for volume in replica.volumes for mount in volume.mounts]
    return sorted(mounts, key=lambda entry: entry.mount.path)


def with_undo(step: Step, opposite: Step) -> Step:
    """Return the step with the command and postconditions of its opposite for a rollback."""
    return replace(step, undo_command=opposite.command, undo_postconditions=opposite.postconditions)


def with_valid_config_precondition(resource: Resource, steps: Sequence[Step]) -> list[Step]:
    """Make the first step check that drbdadm accepts the configuration on the nodes of all steps."""
    first, *rest = steps
    nodes = tuple(dict.fromkeys(step.node for step in steps))
    return [with_preconditions(first, ConfigurationAccepted(resource.drbd_name, nodes)), *rest]


def external_metadata_warnings(steps: Iterable[Step]) -> list[Consequence]:
    if all(NoSwappedDisk.precondition_name not in step.precondition.split() for step in steps):
        return []
    title = _("With external metadata, DRBD does not notice a swapped disk")
    return [Consequence(Severity.WARN, title, _("Continue only if the disks still hold the resource's data."))]


def explicit_promotion_warnings(*replicas: Replica) -> list[Consequence]:
    return [explicit_promotion_warning(replica.node) for replica in replicas if replica.auto_promotes]


def explicit_promotion_warning(node: str) -> Consequence:
    """Warn that `drbdadm primary` turns off the automatic demotion of DRBD 9 until the next `drbdadm secondary`."""
    title = _("{node} stays primary when the device is closed, despite auto-promote")
    text = _(
        "Until you demote it, a virtual machine, pod or mount that needs the device may not start on another node."
    )
    return Consequence(Severity.WARN, title.format(node=node), text)


def with_resync_wait(step: Step, source: Peer | None = None) -> Step:
    """Make the step wait until its node is in sync with its connected peers, which must include `source`."""
    if source:
        step = replace(step, driver_args={**step.driver_args, "source_connection": source.connection_name})
    in_sync = verified_by_task_waiter(
        _("{resource} is in sync on {node}").format(resource=step.driver_args["name"], node=step.node)
    )
    return replace(step, background_task=RESYNC_TASK, postconditions=(in_sync,))


def resource_plan(
    resource: Resource,
    cluster: str,
    *,
    title: str,
    steps: Iterable[Step],
    undo_text: str,
    icon: str,
    consequences: Iterable[Consequence] = (),
    rollback_on_failure: bool = False,
) -> Plan:
    """Return a plan that changes this resource. Raises InvalidInput for a stacked one."""
    refuse_stacked(resource)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=undo_text,
        confirmation_name=resource.name,
        locked_resources=(resource_path("drbd", resource.name),),
        cancel_effect_text=_("If you cancel, completed steps are rolled back.")
        if rollback_on_failure
        else _("If you cancel, completed steps stay in effect."),
        icon=icon,
        rollback_on_failure=rollback_on_failure,
    )
