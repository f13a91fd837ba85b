"""Checks of what a failover volume needs of a machine. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.setup.checks.model import CheckResult, MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.osd_memory import lacks_memory, memory_advice, memory_shortage_text
from nasclustergui.subsystems.share.holders.facts import HolderFacts


def check_holder(description: ClusterDescription, machine: MachineSurvey) -> Iterator[CheckResult]:
    """Refuse a system that could not mount the volume."""
    if not description.runs_ceph_on(machine.name):
        return
    if not HolderFacts(system=f"{machine.distribution}-{machine.inspection.os_version}").has_recent_system:
        text = _("A failover volume needs Debian 13 or later, not {system}")
        yield CheckResult(
            Severity.CRITICAL, text.format(system=machine.inspection.os_name or _("Unknown")), _("Install Debian 13.")
        )
    for driver in machine.missing_drivers:
        text = _("The kernel lacks the module {name}, which a failover volume needs").format(name=driver)
        yield CheckResult(Severity.CRITICAL, text, _("Install Debian's standard kernel, and reboot."))


def check_osd_memory(description: ClusterDescription, machine: MachineSurvey) -> Iterator[CheckResult]:
    """Refuse further disks that the machine's memory cannot serve."""
    count = len(description.machine(machine.name).disks)
    gets_osds = description.runs_ceph_on(machine.name) and count > len(machine.osds_by_disk)
    if gets_osds and lacks_memory(machine.memory_bytes, count):
        text = memory_shortage_text(machine.name, machine.memory_bytes, count)
        yield CheckResult(Severity.CRITICAL, text.removesuffix("."), memory_advice())


def check_foreign_ceph(description: ClusterDescription, machine: MachineSurvey) -> Iterator[CheckResult]:
    """Refuse the Ceph of a machine that is not a member yet, which the setup would otherwise take for its own."""
    if description.runs_ceph_on(machine.name) and (machine.has_ceph_configuration or machine.osds_by_disk):
        remedy = _(
            "If that cluster is still in use, add it as an existing cluster. "
            "Otherwise stop {unit} and move {path} aside."
        )
        yield CheckResult(
            Severity.CRITICAL,
            _("The machine has the configuration or data of a Ceph cluster"),
            remedy.format(unit="ceph.target", path="/etc/ceph/*, /var/lib/ceph/{mon,mgr,osd}/*"),
        )
