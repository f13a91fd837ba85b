"""Example plans for monitoring, scaling and log collection."""

import time
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.plan import Plan
from nasclustergui.machines.firewall.listening import with_open_ports
from nasclustergui.subsystems.logs.collect import plans as logs
from nasclustergui.subsystems.logs.collect.model import COLLECTOR_ROLE, LogCollectionState, NodeLogSetup
from nasclustergui.subsystems.logs.loki_setup import plans as loki
from nasclustergui.subsystems.logs.loki_setup.model import LokiNodeFacts, LokiSetupState, LokiSpec
from nasclustergui.subsystems.monitoring import plans as setup
from nasclustergui.subsystems.monitoring.alerts import notification_plans, receiver_plans, rule_plans, silence_plans
from nasclustergui.subsystems.monitoring.drift import plan_sync_rules
from nasclustergui.subsystems.monitoring.model import AlertRule, NamedReceiver, ReceiverKind, Receivers, Silence
from nasclustergui.subsystems.monitoring.notify_plans import plan_notifications
from nasclustergui.subsystems.monitoring.report import plans as report_plans
from nasclustergui.subsystems.monitoring.report.model import Report
from nasclustergui.subsystems.scaling import plans as scaling
from nasclustergui.subsystems.scaling.model import ScalingEngineStatus, ScalingPause, ScalingPolicy, ScalingState
from tests.support import monitoring_states, scaling_states
from tests.support.firewalls import closed_firewalls

CLUSTER = "lab"


def examples() -> Iterator[Plan]:
    yield from _monitoring()
    yield from _scaling()
    yield from _logs()


def _monitoring() -> Iterator[Plan]:
    state = monitoring_states.healthy_monitoring()
    rule = AlertRule("load", query="node_load1", threshold=8)
    silence = Silence("", nodes=("node2",), ends_at=time.time() + 3600, reason="new disk", created_by="anna")
    receivers = Receivers(
        ("a@example.org",), "mx:587", "nas@example.org", "nas", webhooks=("https://example.org/t0ken",)
    )
    yield setup.plan_setup(monitoring_states.no_monitoring(), "node1", 15, CLUSTER)
    yield plan_notifications(monitoring_states.no_monitoring(), receivers, Secret("tr0ub4dor"), CLUSTER)
    paired = setup.plan_setup(monitoring_states.no_monitoring(), "node1", 15, CLUSTER, standby_node="node2")
    yield with_open_ports(paired, closed_firewalls())
    yield setup.plan_sync_targets(replace(state, targets=()), CLUSTER)
    yield setup.plan_remove_prometheus(state, CLUSTER)
    yield plan_sync_rules(state, "node1", CLUSTER)
    yield rule_plans.plan_save_rule(state, rule, CLUSTER)
    yield rule_plans.plan_delete_rule(replace(state, rules=(rule,)), rule.name, CLUSTER)
    yield rule_plans.plan_enable_rules(
        replace(state, rules=tuple(replace(item, enabled=False) for item in state.rules)), CLUSTER
    )
    yield silence_plans.plan_silence(state, silence, CLUSTER)
    yield silence_plans.plan_end_silence(state, "1", CLUSTER)
    yield silence_plans.plan_end_silence(
        replace(state, silences=(silence._replace(id="7", only_in_alertmanager=True),)), "7", CLUSTER
    )
    yield silence_plans.plan_acknowledge(
        state, Problem("monitoring/cpu/node1", Severity.WARN, "CPU"), "anna", "", CLUSTER
    )
    yield notification_plans.plan_set_unnamed_receivers(state, receivers, Secret("tr0ub4dor"), CLUSTER)
    yield notification_plans.plan_test_notification(replace(state, receivers=receivers), CLUSTER)
    yield notification_plans.plan_replace_receivers(state, receivers, Secret("tr0ub4dor"), CLUSTER)
    chat = NamedReceiver("chat", ReceiverKind.TEAMS, url="https://example.org/t0ken")
    with_chat = replace(state, receivers=Receivers(named=(chat._replace(url="https://example.org/***#0123abcd"),)))
    yield receiver_plans.plan_add_receiver(state, chat, CLUSTER)
    yield receiver_plans.plan_change_receiver(with_chat, chat, CLUSTER)
    yield receiver_plans.plan_remove_receiver(with_chat, chat.name, CLUSTER)
    yield receiver_plans.plan_copy_secrets(monitoring_states.with_standby(), "node1", "node2", CLUSTER)
    yield setup.plan_setup(state, "node1", 15, CLUSTER, standby_node="node2")
    with_mail = replace(state, receivers=receivers._replace(webhooks=()))
    yield report_plans.plan_set_weekly_report(with_mail, True, CLUSTER)
    yield report_plans.plan_send_report(with_mail, Report("subject", "text", (), ()), CLUSTER)
    yield report_plans.plan_set_heartbeat_url(state, "https://example.org/t0ken", CLUSTER)


def _scaling() -> Iterator[Plan]:
    state = scaling_states.active_scaling()
    yield scaling.plan_save_policy(state, ScalingPolicy("cache"), CLUSTER)
    yield scaling.plan_delete_policy(state, "web", CLUSTER)
    yield scaling.plan_pause_scaling(state, "anna", CLUSTER)
    yield scaling.plan_resume_scaling(replace(state, pause=ScalingPause("anna", 1.0)), CLUSTER)
    yield scaling.plan_install_engine(
        ScalingState((ScalingEngineStatus("node1", in_swarm=True, uses_heartbeat_user=True),)), (), CLUSTER
    )
    yield scaling.plan_remove_engine(state, (), CLUSTER)


def _logs() -> Iterator[Plan]:
    first = NodeLogSetup("node1", ("10.0.0.1",), is_loki_listening=True, has_promtail=True)
    second = NodeLogSetup("node2", ("10.0.0.2",), missing_packages=("rsyslog",))
    yield logs.plan_collect(LogCollectionState((first, second)), "node1", "10.0.0.1", 30, CLUSTER)
    yield logs.plan_promtail(LogCollectionState((first, second)), "node1", "10.0.0.1", CLUSTER)
    yield logs.plan_stop_collecting(
        LogCollectionState((replace(first, role=COLLECTOR_ROLE, promtail_digest="0"), second)), CLUSTER
    )
    spec = LokiSpec("node1", "10.0.0.1", add_repository=True)
    server = LokiNodeFacts("node1", ("10.0.0.1",))
    yield loki.plan_set_up_loki(LokiSetupState((server,)), spec, CLUSTER)
    server = replace(server, stored_spec=spec, programs_set_up_by_app=("loki", "alloy"), repository_added_by_app=True)
    yield loki.plan_remove_loki(LokiSetupState((server,)), CLUSTER)
