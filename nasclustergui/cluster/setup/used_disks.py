"""Wipe a used disk before the setup, when there may be neither a profile nor a cluster lock."""

import shlex
from dataclasses import replace

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.model import SetupFacts
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.block_devices.model import DeviceState, DiskSurvey
from nasclustergui.machines.block_devices.plans import plan_wipe_disk
from nasclustergui.machines.block_devices.text import brick_disk_advice, describe_contents


class WipeSession(SetupSession):
    """Unlike a setup, a wipe does not store the description, which may be incomplete."""

    def _preflight(self, plan: Plan, job: Job) -> None:
        self.machine_locks.require_held()


@rebuildable_from_fresh_state
def plan_wipe_for_setup(survey: DiskSurvey, name: str, cluster: str) -> Plan:
    return replace(plan_wipe_disk(survey, name, cluster), takes_cluster_lock=False)


def require_described_disk(description: ClusterDescription, target: str) -> tuple[str, str]:
    """Split NODE:DISK. Raises InvalidInput unless the description names the disk in the same way."""
    named = {
        f"{machine.name}:{disk}": (machine.name, disk) for machine in description.machines for disk in machine.disks
    }
    if target not in named:
        text = _("The cluster description has no disk “{name}”.").format(name=target)
        raise InvalidInput(text, hint=_("Available: {names}.").format(names=", ".join(named)), field="wipe")
    return named[target]


def reject_used_disks(facts: SetupFacts, file: str) -> None:
    """Raise InvalidInput if disks hold data, with the commands that wipe them. Bricks and OSDs are not wiped."""
    findings = []
    hints = []
    for machine in facts.machines:
        for name in machine.pending_disks:
            device = machine.disk_survey.require_device(name)
            is_osd = device.path in facts.report.machines[machine.name].osds_by_disk
            if device.state is DeviceState.HAS_DATA and not is_osd:
                text = _("{disk} on {node} is not blank: {contents}.")
                findings.append(text.format(disk=device.path, node=machine.name, contents=describe_contents(device)))
                command = shlex.join(("nasclustergui", "setup", file, "--wipe", f"{machine.name}:{name}"))
                wipe = _("If its contents are no longer needed, wipe it first with “{command}”.").format(
                    command=command
                )
                hints.append(brick_disk_advice(device) or wipe)
    if findings:
        raise InvalidInput(join_sentences(*findings), hint=join_sentences(*dict.fromkeys(hints)), field="device")
