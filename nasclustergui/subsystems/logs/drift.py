"""Configuration drift: nodes that do not send their logs to Loki as configured."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.drift import Drift
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.machines.grafana_packages import key_drift
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.logs.loki_setup.config_files import alloy_files, loki_files
from nasclustergui.subsystems.logs.loki_setup.model import LokiSetupState
from nasclustergui.subsystems.logs.loki_setup.plans import plan_set_up_loki, storage_full_text, with_current_senders
from nasclustergui.subsystems.logs.loki_setup.read import read_loki_setup


def drifts(_state: object, _manager: object, cluster: Cluster, job: Job) -> Iterator[Drift]:
    """Yield each difference from the configured Loki setup. What the log collection lacks is among the needs.

    Raises NasError at the end if logs are collected and a node was unreachable.
    """
    state = read_log_collection(cluster.nodes, job)
    uses_loki = any(setup.has_managed_loki_or_alloy for setup in state.setups)
    if uses_loki:
        yield from loki_drifts(read_loki_setup(cluster.nodes, job))
    if state.node_errors and (uses_loki or any(setup.role for setup in state.setups)):
        raise NasError(join_sentences(*(str(error) for _node, error in state.node_errors)))


def loki_drifts(state: LokiSetupState) -> Iterator[Drift]:
    if state.stored_spec is None:
        return
    spec = with_current_senders(state, state.stored_spec)
    for facts in state.nodes:
        if facts.needs_new_repository_key and not facts.has_grafana:  # Grafana's drift covers its node
            yield key_drift("logs", facts.node)
        if facts.is_storage_full:
            yield Drift(
                key=f"logs/loki-storage/{facts.node}",
                setting="Loki",
                node=facts.node,
                desired_value=_("collected on {node}").format(node=spec.node),
                running_value=_("Loki refuses new lines"),
                explanation=storage_full_text(facts),
            )
        expected = {} if facts.runs_promtail else {"Alloy": alloy_files(facts, spec)}
        if facts.node == spec.node:
            expected["Loki"] = loki_files(spec)
        for name, files in expected.items():
            if files.digest not in facts.running_config_digests:
                yield Drift(
                    key=f"logs/{name.lower()}/{facts.node}",
                    setting=name,
                    node=facts.node,
                    desired_value=_("collected on {node}").format(node=spec.node),
                    file_value="",
                    running_value=_("stopped or configured differently"),
                    explanation=_("Logs may be missing in Loki."),
                    enforce_plan_factory=partial(plan_set_up_loki, state, spec),
                )
