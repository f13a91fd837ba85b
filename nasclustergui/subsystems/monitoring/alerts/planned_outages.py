"""Steps that keep Alertmanager from reporting a planned shutdown or start.

Unlike the application's other silences, these are only in Alertmanager: the cluster's store is down during a start,
and the status must keep showing what does not work. They cover the rules about availability, and none about data.
"""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step, as_bookkeeping
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import builtin_records
from nasclustergui.subsystems.monitoring.alerts.builtin.record import PlannedOutage
from nasclustergui.subsystems.monitoring.alerts.config_files import quote_promql
from nasclustergui.subsystems.monitoring.metrics import NODE_LABEL
from nasclustergui.subsystems.monitoring.parse import START_SILENCE_MARK

NODE_SILENCE_SECONDS = 3600
# An alert outlasts its cause until the nodes have probed again, and Prometheus has scraped and evaluated that.
RESOLVE_SECONDS = 120
_MARK_PREFIX = "[planned outage"
_TIMEOUT = 120.0


def rules_explained_by(*outages: PlannedOutage) -> list[str]:
    return [name for name, record in builtin_records().items() if record.explained_by in outages]


def silence_start_step(alertmanager_node: str, seconds: float) -> Step:
    """Silence what fails until the cluster has started. It expires after `seconds`."""
    command = _add_command(START_SILENCE_MARK, seconds, _("Start the cluster"), rules_explained_by(*PlannedOutage))
    return _step(_("Silence the alerts that the start causes"), alertmanager_node, command)


def silence_node_step(alertmanager_node: str, node: str) -> Step:
    """Silence the absence of a node that was shut down."""
    reason = _("Shut down {node}").format(node=node)
    matcher = f"{NODE_LABEL}={quote_promql(node)}"
    rules = rules_explained_by(PlannedOutage.NODE)
    command = _add_command(f"{_MARK_PREFIX} of {node}]", NODE_SILENCE_SECONDS, reason, rules, matcher)
    return _step(_("Silence the alerts about the absence of {node}").format(node=node), alertmanager_node, command)


def end_silences_step(alertmanager_node: str) -> Step:
    """End the silences of all planned outages, once their alerts have had the time to resolve."""
    command = _command(_MARK_PREFIX, "end", str(RESOLVE_SECONDS))
    return _step(_("Let the silences of the shutdown and start end in two minutes"), alertmanager_node, command)


def _add_command(mark: str, seconds: float, reason: str, rules: Sequence[str], *matchers: str) -> Command:
    return _command(mark, "add", str(round(seconds)), reason, f"alertname=~{quote_promql('|'.join(rules))}", *matchers)


def _command(*arguments: str) -> Command:
    return shell(load_compact_script("monitoring", "silence_outage.sh"), *arguments, timeout=_TIMEOUT)


def _step(title: str, node: str, command: Command) -> Step:
    reason = _("The plan continues even if Alertmanager does not respond.")
    return as_bookkeeping(Step(title, node, command, driver="nodes", unverified_reason=reason))
