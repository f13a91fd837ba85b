"""Restart a gateway. The plans that also change the load balancer are in `cluster.s3_setup`."""

from dataclasses import replace

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.gateways.daemons import (
    all_gateways,
    has_setup_name,
    managed_gateways,
    require_managed_gateway,
    unmanaged_gateway_error,
)
from nasclustergui.subsystems.ceph.gateways.steps import restart_step
from nasclustergui.subsystems.ceph.model import DRIVER, CephState

LOCKED_RESOURCE = "ceph/gateways"


@rebuildable_from_fresh_state
def plan_restart_gateway(state: CephState, name: str, cluster: str) -> Plan:
    gateway = require_managed_gateway(state, name)
    require_available_pools(state)
    settings = state.gateway_service.settings
    has_other = any(other.is_listed and other != gateway for other in managed_gateways(state))
    has_fallback = has_other and bool(settings and settings.has_balancer)
    stop = DaemonStop(gateway.unit, promises_takeover=has_fallback, port=settings.gateway_port if settings else 0)
    step = replace(restart_step(gateway), driver=DRIVER, daemon_stop=stop)
    return Plan(
        title=_("Restart {name}").format(name=gateway.full_name),
        cluster=cluster,
        steps=(step,),
        consequences=(restart_consequence(has_fallback=has_fallback),),
        locked_resources=(LOCKED_RESOURCE,),
        icon="rotate-cw",
    )


def restart_consequence(*, has_fallback: bool) -> Consequence:
    if has_fallback:
        text = _("The other gateways take over meanwhile. S3 clients repeat an interrupted request.")
        return Consequence(Severity.INFO, _("A restart interrupts the requests of that gateway"), text)
    return Consequence(Severity.WARN, _("Clients get no answer while their gateway restarts"))


def require_available_pools(state: CephState) -> None:
    """Raise InvalidInput if a gateway would hang when it starts."""
    hint = _("A gateway cannot start without its pools.")
    if not state.running_osd_ids:
        raise InvalidInput(_("No OSD is running."), hint=hint)
    for pool in state.pools:
        if "rgw" in pool.applications and is_blocked(state, pool):
            raise InvalidInput(_("The pool {pool} is unavailable.").format(pool=pool.name), hint=hint)
        if "rgw" in pool.applications and pool.is_full and ".rgw.buckets." not in pool.name:
            raise InvalidInput(_("The pool {pool} is full.").format(pool=pool.name), hint=hint)


def setup_refusal(state: CephState) -> InvalidInput | None:
    """Return why the gateways of this cluster are left to another tool, if they are."""
    if state.uses_cephadm:
        hint = _("Deploy gateways with “ceph orch apply rgw”. Users and buckets can be managed here.")
        return InvalidInput(_("cephadm manages the daemons of this cluster."), hint=hint)
    others = [gateway for gateway in all_gateways(state) if not has_setup_name(gateway.name)]
    return unmanaged_gateway_error(others[0]) if others and state.gateway_service.settings is None else None
