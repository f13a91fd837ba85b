"""The scaling subsystem's interface to the rest of the application."""

from collections.abc import Collection, Iterator, Mapping
from typing import TYPE_CHECKING

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Event, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.subsystem import Cluster, NodeComponent, Subsystem, lazy_hook
from nasclustergui.subsystems.scaling import health
from nasclustergui.subsystems.scaling.model import ScalingState

if TYPE_CHECKING:
    from nasclustergui.subsystems.scaling.manager import ScalingManager


class Scaling(Subsystem[ScalingState, "ScalingManager"]):
    id = "scaling"
    name = "Scaling"
    power_tasks = lazy_hook("power")
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    drifts = lazy_hook("drift")
    cluster_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    read_rebuild_steps = lazy_hook("rebuild")
    lifecycle_steps = lazy_hook("plans")

    def create_manager(self, cluster: Cluster) -> ScalingManager:
        """Create the manager for this cluster."""
        from nasclustergui.subsystems.scaling.manager import ScalingManager

        return ScalingManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        """Return why scaling is unavailable, if it is: the engines need a store to elect a leader."""
        if cluster_store_kind(profile):
            return None
        hint = _("Install etcd with “Add service”, or add etcd or Consul in the cluster settings.")
        return InvalidInput(_("Scaling requires etcd or Consul."), hint=hint)

    def problems(self, state: ScalingState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        return tuple(health.problems(state, unreachable))

    def events(self, before: ScalingState, state: ScalingState) -> tuple[Event, ...]:
        return tuple(health.changes(before, state))

    def plan_consequence(self, state: ScalingState, plan: Plan) -> Consequence | None:
        """Warn if a plan scales a service manually although a policy will override the number of replicas."""
        for step in plan.steps:
            if step.command.argv[1:3] == ("service", "scale"):
                service, _equals, tasks = step.command.argv[-1].rpartition("=")
                policy = state.policy(service)
                if (
                    policy
                    and policy.enabled
                    and not policy.observe_only
                    and state.leader
                    and not state.pause
                    and tasks != "0"
                ):
                    text = _("The policy follows the load. You can change or disable it on the Scaling tab.")
                    return Consequence(
                        Severity.WARN, _("A scaling policy will change the number of replicas again"), text
                    )
        return None

    def settings(self, state: ScalingState) -> Mapping[str, str]:
        from nasclustergui.subsystems.scaling.columns import mode_text, target_range_text

        return {
            f"{_('Scaling')}: {policy.service}": (
                f"{mode_text(policy)}, {policy.minimum}-{policy.maximum}, {target_range_text(policy)}"
            )
            for policy in state.policies
        }

    def node_components(self, state: ScalingState, profile: Profile) -> Iterator[NodeComponent]:
        for engine in state.engines:
            if engine.installed_version:
                # The severity, status text and remark of the engine's row below its node
                if not engine.running:
                    row = ("warn", _("Stopped"), "")
                elif engine.is_failing:
                    row = ("warn", _("Not reporting"), engine.error)
                else:
                    row = ("ok", _("Leader") if engine.is_leader else _("Running"), "")
                yield NodeComponent(engine.node, name=_("Scaling"), icon="trending-up", key="scaling", row_status=row)


SUBSYSTEM = SCALING = Scaling()
