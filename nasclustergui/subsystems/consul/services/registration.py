"""A service definition in Consul's terms, and summaries with which it is compared to a registered instance."""

import json

from nasclustergui.core.services import CheckDefinition, CheckProtocol, ServiceDefinition
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulInstance, ConsulNode


def registration_body(service: ServiceDefinition, node: ConsulNode) -> dict[str, object]:
    body = {
        "Name": service.name,
        "ID": service.custom_id,
        "Address": service.address,
        "Port": service.port,
        "Tags": list(service.tags),
        "Check": service.check and _check_body(service.check, service.address or node.address, service.port),
    }
    return {name: value for name, value in body.items() if value}


def _check_body(check: CheckDefinition, host: str, port: int) -> dict[str, object]:
    return {
        "TCP" if check.protocol is CheckProtocol.TCP else "HTTP": check.target(host, port),
        "Interval": f"{check.interval_seconds}s",
        "Timeout": f"{check.timeout_seconds}s",
        "Notes": _check_notes(check),
        **({"TLSSkipVerify": True} if _skips_verification(check) else {}),
    }


def _check_notes(check: CheckDefinition) -> str:
    """Consul does not return a check's definition, so its notes repeat it. They are compared, and never translated."""
    request = "TCP" if check.protocol is CheckProtocol.TCP else f"{check.protocol.name} {check.path}"
    notes = f"{request} every {check.interval_seconds}s, timeout {check.timeout_seconds}s"
    return f"{notes}, any certificate" if _skips_verification(check) else notes


def _skips_verification(check: CheckDefinition) -> bool:
    return check.tls_skip_verify and check.protocol is CheckProtocol.HTTPS


def definition_fingerprint(service: ServiceDefinition, node: ConsulNode) -> str:
    """Return the `instance_fingerprint` of the instance that the definition creates on the node."""
    notes = [_check_notes(service.check)] if service.check else []
    return json.dumps([service.name, service.address or node.address, service.port, sorted(service.tags), notes])


def instance_fingerprint(instance: ConsulInstance) -> str:
    notes = [check.notes for check in instance.checks if check.status is not CheckStatus.MAINTENANCE]
    return json.dumps([instance.name, instance.address, instance.port, sorted(instance.tags), notes])
