"""The plan that repairs the managers of an existing cluster."""

from collections.abc import Iterator

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import unit_is_active
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.manager_modules.checks import ManagerLoadsModules
from nasclustergui.subsystems.ceph.manager_modules.health import repairable_managers
from nasclustergui.subsystems.ceph.manager_modules.steps import WORKAROUND_FILE, module_workaround_step
from nasclustergui.subsystems.ceph.metrics.plans import MANAGER_RESTART_TIMEOUT
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, ServiceDaemon
from nasclustergui.subsystems.ceph.steps import restart_command


@rebuildable_from_fresh_state
def plan_repair_manager_modules(state: CephState, cluster: str) -> Plan:
    """Standbys come first, so that a repaired one takes over from the active manager."""
    managers = repairable_managers(state)
    if not managers:
        raise AlreadyInEffect(_("No manager needs this repair."))
    nodes = list(dict.fromkeys(manager.node for manager in managers))
    return Plan(
        title=_("Repair the modules of Ceph's managers"),
        cluster=cluster,
        steps=(*map(module_workaround_step, nodes), *map(_restart_step, managers)),
        consequences=tuple(_consequences(state, managers)),
        undo_text=_("Delete {path}, and restart the managers.").format(path=WORKAROUND_FILE),
        locked_resources=("ceph/manager", *(f"node/{node}/system" for node in nodes)),
        icon="wrench",
    )


def _restart_step(manager: ServiceDaemon) -> Step:
    unit = f"ceph-mgr@{manager.name}"
    description = _("The manager {name} has loaded its modules").format(name=manager.name)
    has_loaded = ManagerLoadsModules(manager.name).as_postcondition(description, timeout=MANAGER_RESTART_TIMEOUT)
    return Step(
        title=_("Restart {unit}").format(unit=unit),
        node=manager.node,
        command=restart_command(unit, timeout=MANAGER_RESTART_TIMEOUT),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(unit_is_active(unit), has_loaded),
        daemon_stop=DaemonStop(unit),
    )


def _consequences(state: CephState, managers: list[ServiceDaemon]) -> Iterator[Consequence]:
    if not all(manager.is_standby for manager in managers):
        if pools := [pool.name for pool in state.pools if pool.autoscale_mode == "on"]:
            title = _("Ceph's autoscaler may change the number of placement groups of {pools}")
            text = _("That moves data in the background. To prevent it, set pg_autoscale_mode to off first.")
            yield Consequence(Severity.WARN, title.format(pools=summarize_names(pools)), text)
        text = _("The balancer may move data in the background, and the manager creates its pool .mgr.")
        yield Consequence(Severity.INFO, _("The modules of Ceph's manager begin to work"), text)
    yield Consequence(Severity.INFO, _("Ceph's managers restart, which does not affect clients"))
