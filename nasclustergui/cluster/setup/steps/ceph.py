"""Steps that set up Ceph on the managers and workers, with an OSD on each of their disks."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.cluster.setup.osd_disks import expected_osd
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_add_osds
from nasclustergui.subsystems.ceph.osds.plans import data_movement_notice
from nasclustergui.subsystems.ceph.setup.model import CephSetupFacts
from nasclustergui.subsystems.ceph.setup.steps import ceph_setup_steps, planned_fsid
from nasclustergui.subsystems.share.holders.facts import PoolFacts
from nasclustergui.subsystems.share.holders.pool_settings import pool_setting_steps


def ceph_steps(facts: SetupFacts) -> LifecycleSteps:
    """Plan for the host names and the time service that the earlier steps will produce."""
    if facts.ceph is None:
        return LifecycleSteps()
    new_names = {machine.name for machine in facts.machines_needing(SetupPart.BASE)}
    nodes = (
        replace(node, hostname=node.name, is_clock_synchronized=True) if node.name in new_names else node
        for node in facts.ceph.nodes
    )
    ceph = CephSetupFacts(tuple(nodes))
    profile = facts.existing_profile or facts.description.ssh_only_profile
    # The first three get the monitors.
    machines = sorted(facts.machines_needing_ceph, key=lambda machine: not machine.is_manager)
    selected = [machine.name for machine in machines]
    daemons = ceph_setup_steps(profile, ceph, selected)
    osds = _osd_steps(facts, CephState(fsid=planned_fsid(profile, ceph, selected)))
    settings = _pool_steps(facts)
    consequences = (*(daemons.consequences if daemons.steps else ()), *osds.consequences, *settings.consequences)
    return LifecycleSteps((*daemons.steps, *osds.steps, *settings.steps), consequences)


def _pool_steps(facts: SetupFacts) -> LifecycleSteps:
    """Adapt the settings of existing volumes to the further disks. A new volume brings its own."""
    if not (facts.has_failover_volume and facts.ceph_pool.has_pool):
        return LifecycleSteps()
    return pool_setting_steps(expected_pool(facts), facts.machines_needing_ceph[0].name)


def expected_pool(facts: SetupFacts) -> PoolFacts:
    """Return Ceph as it is once the described disks have their OSDs."""
    machines = facts.machines_needing_ceph
    return facts.ceph_pool.with_disks(
        expected_osd(machine.name, device) for machine in machines for device in new_osd_devices(facts, machine)
    )


def new_osd_devices(facts: SetupFacts, machine: SetupMachineFacts) -> Iterator[SurveyedDevice]:
    """Yield the machine's disks that still need an OSD. Raises InvalidInput if an earlier run left one stopped."""
    osds = facts.report.machines[machine.name].osds_by_disk
    for device in dict.fromkeys(map(machine.disk_survey.require_device, machine.pending_disks)):
        osd = osds.get(device.path)
        if osd is None or device in machine.disk_survey.blank_devices:  # The OSD of a replaced disk keeps its link.
            yield device
        elif not osd.is_active:
            text = _("The OSD on {disk} of {node} is not running.").format(disk=device.path, node=machine.name)
            hint = _("Run “systemctl start {unit}” there. If it fails, remove the OSD and wipe its disk.")
            raise InvalidInput(text, hint=hint.format(unit=osd.unit), field="device")


def _osd_steps(facts: SetupFacts, state: CephState) -> LifecycleSteps:
    machines = () if facts.description.uses_gluster else facts.machines_needing_ceph
    disks = {machine.name: [device.path for device in new_osd_devices(facts, machine)] for machine in machines}
    if not any(disks.values()):
        return LifecycleSteps()
    plan = plan_add_osds(state, tuple(machine.disk_survey for machine in machines), disks, facts.description.name)
    consequences = list(plan.consequences)
    if facts.has_failover_volume:
        consequences.append(data_movement_notice(state))
    if any(machine.description.rack for machine in machines):
        title = _("Ceph does not know the racks")
        consequences.append(Consequence(Severity.INFO, title, _("It puts each copy on another machine, in any rack.")))
    return LifecycleSteps(plan.steps, tuple(consequences))
