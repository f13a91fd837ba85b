"""The results of the probes as text and as JSON, for `probe` and `status`."""

from typing import Any

from nasclustergui.cluster.probes.texts import level_label, response_time_text, status_details, status_label
from nasclustergui.console.table import print_table
from nasclustergui.core.i18n import _
from nasclustergui.core.probes import EndpointStatus, Observation, ProbeResult, ProbesState


def print_endpoints(probes: ProbesState) -> None:
    header = (_("Endpoint"), _("Type"), _("Result"), _("Level"), _("Response time"), _("Details"))
    print_table([header, *map(_endpoint_row, probes.endpoints)])


def _endpoint_row(status: EndpointStatus) -> tuple[str, ...]:
    return (
        status.endpoint.name,
        status.endpoint.kind,
        status_label(status),
        level_label(status.level),
        response_time_text(status.seconds),
        status_details(status),
    )


def endpoints_data(probes: ProbesState) -> list[dict[str, Any]] | None:
    """Return the endpoints as JSON data with stable names, or None if no probes have run."""
    return [_endpoint_data(status) for status in probes.endpoints] if probes.available else None


def _endpoint_data(status: EndpointStatus) -> dict[str, Any]:
    return {
        "key": status.endpoint.key,
        "name": status.endpoint.name,
        "type": status.endpoint.kind,
        "result": status.outcome.value,
        "clients_affected": status.is_down,
        "level": status.level.value if status.level else None,
        "seconds": status.seconds,
        "details": status_details(status),
        "probes": [_result_data(result) for result in status.results],
    }


def _result_data(result: ProbeResult) -> dict[str, Any]:
    return {
        "kind": result.probe.kind,
        "target": result.probe.target,
        "node": result.probe.node or None,
        "level": result.probe.level.value,
        "result": result.outcome.value,
        "at": result.at,
        "observations": [_observation_data(item) for item in result.observations],
    }


def _observation_data(observation: Observation) -> dict[str, Any]:
    return {
        "from_node": observation.vantage or None,
        "result": observation.outcome.value,
        "seconds": observation.seconds,
        "failure": observation.failure.value if observation.failure else None,
        "detail": observation.detail,
    }
