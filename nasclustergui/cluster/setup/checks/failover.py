"""Checks of what a failover volume needs of a machine. No I/O."""

from collections.abc import Iterator

from nasclustergui.cluster.setup.checks.model import CheckResult, MachineSurvey
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.holders.consequences import recommended_memory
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
    count = len(description.machine(machine.name).disks)
    if description.runs_ceph_on(machine.name) and count and machine.memory_bytes < recommended_memory(count):
        text = ngettext(
            "{memory} of memory is too little for {n} OSD", "{memory} of memory is too little for {n} OSDs", count
        )
        remedy = _("Give the machine 4 GB plus 4 GB for each disk. Under pressure, the volume can hang.")
        yield CheckResult(Severity.WARN, text.format(memory=format_size(machine.memory_bytes), n=count), remedy)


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
