"""The load balancer subsystem's interface to the rest of the application. It imports its hooks on first use."""

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING, Any

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook

if TYPE_CHECKING:
    from nasclustergui.subsystems.balancer.manager import BalancerManager
    from nasclustergui.subsystems.balancer.model import BalancerState


class BalancerSubsystem(Subsystem["BalancerState", "BalancerManager"]):
    id = "balancer"
    name = "HAProxy"
    power_tasks = lazy_hook("power")
    node_shutdown_steps = lazy_hook("power")
    steps_around_power_off = lazy_hook("power")
    steps_before_maintenance = lazy_hook("lifecycle")
    state_after_restoration = lazy_hook("saved_states")
    read_steps_after_interruption = lazy_hook("saved_states")
    impact = lazy_hook("impact")
    critical_node_sets = lazy_hook("impact")
    node_components = lazy_hook("node_status")
    overview_tiles = lazy_hook("overview")
    health_summary = lazy_hook("overview")
    charts = lazy_hook("overview")
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    endpoints = lazy_hook("endpoints")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    topology_rows = lazy_hook("topology")
    drifts = lazy_hook("drift")
    check_reboot = lazy_hook("reboot")
    check_daemon_stop = lazy_hook("reboot")
    pending_recovery = lazy_hook("reboot")
    endpoint_resources = ("balancer/config", "balancer/address")
    read_rebuild_steps = lazy_hook("rebuild")
    lifecycle_steps = lazy_hook("lifecycle")
    drain_renewal_steps = lazy_hook("lifecycle")
    drain_steps = lazy_hook("lifecycle")
    print_status_tables = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> BalancerManager:
        from nasclustergui.subsystems.balancer.manager import BalancerManager

        return BalancerManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.balancers:
            return None
        hint = _("Install HAProxy with “Add service”, or list the nodes that run it in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no HAProxy nodes."), hint=hint)

    def problems(self, state: BalancerState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        from nasclustergui.subsystems.balancer.health import problems

        return problems(state)

    def events(self, before: BalancerState, state: BalancerState) -> tuple[Event, ...]:
        from nasclustergui.subsystems.balancer.events import changes

        return changes(before, state)

    def status_json(self, state: BalancerState | None) -> dict[str, Any]:
        """Return the JSON data, with null values if the state could not be read or there are no load balancers."""
        names = {"balancers": "balancers", "balancer_hosts": "hosts", "virtual_addresses": "virtual_ips"}
        if state is None:
            return dict.fromkeys(names)
        from nasclustergui.subsystems.balancer.status_text import to_json

        return {name: [to_json(item) for item in getattr(state, attribute)] for name, attribute in names.items()}

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        """Ask for confirmation after a plan that loaded a new configuration."""
        # Only plans that change the configuration lock this resource, and only steps that load one can be undone.
        if "balancer/config" not in plan.locked_resources or not any(step.undo_command for step in plan.steps):
            return None
        from nasclustergui.subsystems.balancer.commands import confirm_config

        if confirm_config() in [step.command for step in plan.steps]:
            return None
        return _("The new configuration is pending confirmation. Check that everything works"), Action(
            "balancer.confirm", subject="", label=_("Confirm…")
        )

    def version(self, state: BalancerState) -> str:
        versions = sorted({host.version for host in state.configurable_hosts})
        return f"HAProxy {'/'.join(versions)}" if versions else ""

    def settings(self, state: BalancerState) -> Mapping[str, str]:
        settings: dict[str, str] = {}
        for balancer in state.balancers:
            servers = ", ".join(f"{server.name} {server.address}".strip() for server in balancer.servers)
            values = {
                _("addresses"): ", ".join(balancer.binds),
                _("algorithm"): balancer.balance,
                _("servers"): servers,
            }
            settings |= {f"{balancer.name}: {name}": value for name, value in values.items()}
        return settings


SUBSYSTEM = BALANCER = BalancerSubsystem()
