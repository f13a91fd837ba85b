"""The actions of the Metrics page, and of the rules, silences and receivers on the Alerts page."""

from functools import partial

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts.notification_plans import (
    plan_test_notification,
)
from nasclustergui.subsystems.monitoring.alerts.receiver_plans import plan_remove_receiver
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_delete_rule
from nasclustergui.subsystems.monitoring.alerts.silence_plans import plan_end_silence
from nasclustergui.subsystems.monitoring.plans import plan_remove_prometheus, plan_sync_targets

_dialog = dialogs_in("nasclustergui.subsystems.monitoring")
RECEIVERS_DIALOG = _dialog("dialogs.notifications:ReceiversDialog")
_table_action = partial(RowAction, needs_no_selection=True)  # An action that needs no selected row
_danger_action = partial(RowAction, button_kind="danger-quiet")
_primary_action = partial(_table_action, button_kind="primary", has_button=True)


def component_actions() -> tuple[RowAction, ...]:
    return (
        _primary_action(
            "setup",
            _("Set up Prometheus…"),
            "activity",
            _dialog("dialogs.setup:PrometheusSetupDialog"),
            keywords="install",
        ),
        _table_action("sync-targets", _("Sync targets…"), "refresh-cw", plan_sync_targets),
        _grafana_action("grafana.open", _("Open in Grafana"), "layout-dashboard", has_button=True),
        _grafana_action("grafana.setup", _("Set up Grafana…"), "plus", has_button=True, keywords="install update"),
        _grafana_action("grafana.push", _("Push dashboards…"), "upload"),
        _table_action("dashboards", _("Grafana dashboards…"), "download", menu_group="grafana", keywords="export"),
        _danger_action(
            "grafana.remove", _("Remove Grafana…"), "trash-2", needs_no_selection=True, command="grafana.remove"
        ),
        _danger_action("uninstall", _("Remove…"), "trash-2", plan_remove_prometheus, needs_no_selection=True),
    )


def target_actions() -> tuple[RowAction, ...]:
    return (_table_action("sync-targets", _("Sync targets…"), "refresh-cw", plan_sync_targets),)


def rule_actions() -> tuple[RowAction, ...]:
    return (
        _primary_action("new", _("New rule…"), "plus", _dialog("dialogs.rules:RuleDialog"), keywords="create alert"),
        RowAction(
            "edit", _("Edit…"), "pencil", _dialog("dialogs.rules:RuleDialog"), has_button=True, keywords="threshold"
        ),
        _table_action(
            "notifications",
            _("Set up notifications…"),
            "bell",
            menu_group="notify",
            has_button=False,  # The page's header has one
            command="notifications.setup",
            keywords="email mail webhook smtp alertmanager receivers",
        ),
        _table_action(
            "notify-me",
            _("Tell me when something breaks…"),
            "bell",
            menu_group="notify",
            has_button=False,
            command="notifications.all",
            keywords="email mail notify failed dying disk smartd self-test",
        ),
        _table_action("receivers", _("Email and webhooks…"), "send", RECEIVERS_DIALOG, menu_group="notify"),
        _table_action("test", _("Send test…"), "bell", plan_test_notification, menu_group="notify"),
        _danger_action("remove", _("Delete…"), "trash-2", plan_delete_rule),
    )


def silence_actions(user: str) -> tuple[RowAction, ...]:
    return (
        _table_action(
            "silence",
            _("Silence nodes…"),
            "bell-off",
            _dialog("dialogs.notifications:SilenceDialog"),
            extra_args=(user,),
        ),
        RowAction("remove", _("End silence…"), "bell", plan_end_silence),
    )


def receiver_actions() -> tuple[RowAction, ...]:
    return (
        RowAction(
            "new",
            _("New receiver…"),
            "plus",
            _dialog("dialogs.receiver:NamedReceiverDialog"),
            keywords="add notifications slack teams discord telegram ntfy",
            button_kind="primary",
            needs_no_selection=True,
            has_button=True,
        ),
        RowAction("edit", _("Edit…"), "pencil", _dialog("dialogs.receiver:NamedReceiverDialog"), has_button=True),
        _table_action("test", _("Send test…"), "bell", plan_test_notification, has_button=True),
        RowAction("email", _("Email and webhooks…"), "send", RECEIVERS_DIALOG, needs_no_selection=True),
        _table_action(
            "report",
            _("Weekly report…"),
            "file-text",
            _dialog("dialogs.report:ReportDialog"),
            has_button=True,
            keywords="email mail summary digest",
        ),
        _table_action(
            "heartbeat",
            _("Heartbeat URL…"),
            "heart-pulse",
            _dialog("dialogs.report:HeartbeatUrlDialog"),
            has_button=True,
            keywords="dead man switch watchdog healthchecks uptime kuma",
        ),
        RowAction("remove", _("Remove…"), "trash-2", plan_remove_receiver, button_kind="danger-quiet"),
    )


def _grafana_action(
    command: str, text: str, icon: str, has_button: bool | None = None, keywords: str = ""
) -> RowAction:
    return _table_action(
        command, text, icon, menu_group="grafana", has_button=has_button, keywords=keywords, command=command
    )
