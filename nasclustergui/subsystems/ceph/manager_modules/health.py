"""The warning about managers that cannot load any module."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, ServiceDaemon


def repairable_managers(state: CephState) -> list[ServiceDaemon]:
    """Return the managers that fail on bcrypt, standbys first. One in a container or a snap is out of reach."""
    if state.uses_cephadm or any(tool in state.profile.command for tool in ("cephadm", "microceph", "kubectl")):
        return []
    managers = (daemon for daemon in state.daemons if daemon.fails_on_bcrypt and daemon.node)
    return sorted(managers, key=lambda manager: not manager.is_standby)


def is_explained_by_bcrypt(state: CephState, check: HealthCheck) -> bool:
    """Return whether the check says nothing beyond `module_problems`."""
    return (
        check.code == "MGR_MODULE_DEPENDENCY"
        and any(not manager.is_standby for manager in repairable_managers(state))
        and all("PyO3" in detail for detail in check.details)
    )


def module_problems(state: CephState) -> Iterator[Problem]:
    """Unlike Ceph's own check, this covers standbys."""
    if nodes := sorted({manager.node for manager in repairable_managers(state)}):
        yield Problem(
            key="ceph/manager-modules",
            severity=Severity.WARN,
            title=_("Ceph's manager cannot load its modules on {nodes}").format(nodes=summarize_names(nodes)),
            text=_(
                "Data is stored normally, but such a manager runs no autoscaler, balancer, crash reports or metrics. "
                "The cause is a conflict with Python's bcrypt package."
            ),
            advice=(_("Update the cluster (“cluster upgrade”)."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
            subject="Ceph",
        )
