"""Find the ports of the nodes that an object starts to take when it is applied."""

from nasclustergui.subsystems.k3s.model import WORKLOAD_KINDS, Kind
from nasclustergui.subsystems.k3s.parse import parse_redirected_ports
from nasclustergui.subsystems.k3s.redaction import JsonObject


def newly_claimed_ports(live: JsonObject, resulting: JsonObject) -> tuple[int, ...]:
    """Compare two objects that the API server has validated. `live` is empty for a new one."""
    return tuple(sorted(_claimed_ports(resulting) - _claimed_ports(live)))


def _claimed_ports(body: JsonObject) -> set[int]:
    if body.get("apiVersion") not in ("v1", "apps/v1", "batch/v1"):
        return set()
    spec = body.get("spec", {})
    if body["kind"] == Kind.SERVICE and spec.get("type") == "LoadBalancer" and not spec.get("loadBalancerClass"):
        return {port["port"] for port in spec.get("ports", ()) if port.get("protocol", "TCP") == "TCP"}
    if body["kind"] == Kind.CRON_JOB:
        spec = spec["jobTemplate"]["spec"]
    if body["kind"] in WORKLOAD_KINDS:
        spec = spec["template"]["spec"]
    return {port.number for port in parse_redirected_ports(spec)}
