"""Run all checks on the surveys of the machines. No I/O."""

from collections.abc import Iterator, Mapping

from nasclustergui.cluster.setup.checks.model import CheckReport, MachineSurvey, SetupCheck, SetupFinding
from nasclustergui.cluster.setup.checks.network import check_names, check_network, check_ports
from nasclustergui.cluster.setup.checks.ownership import check_leftovers
from nasclustergui.cluster.setup.checks.system import check_clock, check_distribution, check_sizing
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _

# Each function's OK result is shown only if none of its other results is worse than INFO.
_CHECK_FUNCTIONS = {
    SetupCheck.DISTRIBUTION: check_distribution,
    SetupCheck.NAME_RESOLUTION: check_names,
    SetupCheck.CLOCK: check_clock,
    SetupCheck.NETWORK: check_network,
    SetupCheck.PORTS: check_ports,
    SetupCheck.SIZING: check_sizing,
    SetupCheck.LEFTOVERS: check_leftovers,
}


def build_report(description: ClusterDescription, surveys: Mapping[str, MachineSurvey | NasError]) -> CheckReport:
    machines = {name: survey for name, survey in surveys.items() if isinstance(survey, MachineSurvey)}
    findings: list[SetupFinding] = []
    for machine in description.machines:
        survey = surveys[machine.name]
        if isinstance(survey, NasError):
            findings.append(_error_finding(machine.name, survey))
        else:
            findings += _check_machine(
                description, survey, [other for other in machines.values() if other is not survey]
            )
    return CheckReport(tuple(findings), machines)


def _error_finding(node: str, error: NasError) -> SetupFinding:
    text = str(error).removeprefix(f"{node}: ").rstrip(".")
    remedy = error.hint or _("Check the node's power and network connection, then its SSH server.")
    return SetupFinding(
        node, SetupCheck.LOGIN, Severity.CRITICAL, text[:1].upper() + text[1:], remedy=remedy, error=error
    )


def _check_machine(
    description: ClusterDescription, machine: MachineSurvey, others: list[MachineSurvey]
) -> Iterator[SetupFinding]:
    yield SetupFinding(machine.name, SetupCheck.LOGIN, Severity.OK, _("Root access confirmed"))
    for check, function in _CHECK_FUNCTIONS.items():
        results = dict.fromkeys(function(description, machine, others))
        has_problem = any(result.severity > Severity.INFO for result in results)
        for result in results:
            if result.severity is not Severity.OK or not has_problem:
                yield SetupFinding(machine.name, check, result.severity, result.text, result.remedy)
