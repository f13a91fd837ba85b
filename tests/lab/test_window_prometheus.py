"""Prometheus on four nodes through the window: from setup to delivered notifications, then removal without a trace.

The lab machines have no package source, so the Debian packages are preinstalled, except for one that apt-get installs
from its cache.
"""

import threading
import time
from base64 import b64encode
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import numpy as np
import pytest

from nasclustergui.cluster.membership.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.membership.leave.dialogs import RemoveNodeDialog
from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled, CommandFailed
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.remote.procfs import ProcReading, parse_reading, to_sample
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.alerts.builtin.catalog import default_rules, prometheus_only_rules
from nasclustergui.subsystems.monitoring.alerts.builtin.failover import failover_rules
from nasclustergui.subsystems.monitoring.alerts.rule_plans import plan_save_rule
from nasclustergui.subsystems.monitoring.alerts.silence_plans import plan_silence
from nasclustergui.subsystems.monitoring.dialogs.notifications import ReceiversDialog, SilenceDialog
from nasclustergui.subsystems.monitoring.dialogs.rules import RuleDialog
from nasclustergui.subsystems.monitoring.dialogs.setup import PrometheusSetupDialog
from nasclustergui.subsystems.monitoring.manager import MonitoringManager
from nasclustergui.subsystems.monitoring.metrics import node_metrics
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    NODE_EXPORTER,
    PROMETHEUS_SERVER,
    RULES_FILE,
    SMTP_PASSWORD_FILE,
    AlertRule,
    MonitoringState,
    Silence,
)
from nasclustergui.subsystems.monitoring.page import MonitoringPage
from nasclustergui.subsystems.monitoring.plans import plan_remove_prometheus, plan_setup
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.joining import (
    confirm_plan,
    fill_form,
    open_add,
    plan_dialog,
    run_action,
    wait_for_checks,
    wait_for_success,
)
from tests.lab.netns import on_hub
from tests.lab.notification_servers import received_mail, start_notification_servers
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "disks": 1, "disk_mb": 300, "etcd": False}
JOB = Job("test", unlisted=True)
ALL = {"node1", "node2", "node3", "node4"}
# Names, types, owners and contents, excluding what dpkg or a unit restart rewrites anyway,
# and the boot guard, which a node gets when it joins.
TRACES = r"""cd / && { find etc var/lib/prometheus lib/systemd run/systemd/system -printf '%p %y %m %u %l\n'
find etc -type f -exec md5sum {} +
dpkg-query -W -f='${Package} ${db:Status-Status}\n' 'prometheus*'; } |
  grep -v -e nascluster-late-disks -e system/glusterd.service.d | sort"""
# Like a normally installed machine, but without waiting for disk syncs and man pages.
WITHOUT_EXPORTER = """rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update
echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/lab
dpkg --purge prometheus-node-exporter"""
OPEN = "ss -Hltn | awk '{print $4}' | grep -E ':90[0-9]{2}$|:9100$' | sort"
SOON = f"sed -i 's/for: 60s/for: 1s/' {RULES_FILE} && systemctl reload prometheus"
GLUSTER = "gluster --mode=script volume"
AMTOOL = ("amtool", "--alertmanager.url=http://localhost:9093")
OFTEN = "sed -i s/15s/1s/g /etc/prometheus/nascluster-prometheus/config.yml && systemctl reload prometheus"
PROC = """for f in uptime loadavg stat; do head -n 1 /proc/$f; done; cat /proc/net/dev /proc/diskstats /proc/meminfo
echo @df; df -l -B1 -P -T -x tmpfs -x devtmpfs -x overlay -x squashfs"""
SENDS = 'sum by (node) (rate(node_network_transmit_bytes_total{device!="lo"}[10s]))'
# Seconds; a node's second alert waits for the one-minute group interval in `render_alertmanager_config`
NOTIFICATION_TIMEOUT = 150.0
LOAD = Command(("sh", "-c", "while ! [ -e /run/enough ]; do head -c 200000 /dev/zero; sleep 0.1; done"), timeout=300)


def read(manager: MonitoringManager) -> MonitoringState:
    manager.invalidate_cache()
    return manager.read(JOB)


def run(session: Session, *steps: Step) -> None:
    plan = Plan("Prometheus", session.profile.name, steps, locked_resources=("monitoring",))
    session.executor.run(plan, Job("run"), typed_confirmation=session.profile.name)


# ---- Failed and cancelled setups


FULL = "mount -t tmpfs -o size=16k,mode=755 full /var/lib/prometheus", "umount /var/lib/prometheus"
OTHER = "systemd-run -q --unit=other python3 -m http.server 9090; sleep 1", "systemctl stop other"
SLOW_DF = """cat > /usr/local/bin/df << 'END' && chmod +x /usr/local/bin/df
#!/bin/sh
case $2 in */nascluster-prometheus) touch /run/laid && sleep 60 ;; esac
exec /usr/bin/df "$@"
END"""


@pytest.mark.parametrize(
    ("trouble", "said"), [(FULL, "less than 200 MB are free"), (OTHER, "another program has port 9090")]
)
def test_failed_setup_leaves_node_unchanged(
    trouble: tuple[str, str], said: str, cluster: Lab, session: Session
) -> None:
    name = session.profile.name
    before = cluster.sh(3, TRACES).stdout
    cluster.sh(3, trouble[0])
    steps = plan_setup(read(session.require_manager(MONITORING)), "node1", 30, name).steps
    with pytest.raises(CommandFailed, match=said):
        run(session, *(step for step in steps if step.node == "node3"))
    assert "prometheus" not in cluster.sh(3, "systemctl --failed").stdout
    cluster.sh(3, trouble[1])
    assert cluster.sh(3, TRACES).stdout == before


def test_cancelled_setup_keeps_only_completed_steps(cluster: Lab, session: Session) -> None:
    """This must hold whether the cancellation hits a step, which is rolled back, or falls between two steps."""
    name = session.profile.name
    before = cluster.sh(1, TRACES).stdout
    manager = session.require_manager(MONITORING)
    job = Job("run")
    threading.Timer(0.5, job.cancel).start()
    with pytest.raises(Cancelled):
        session.executor.run(plan_setup(read(manager), "node1", 30, name), job)
    left = [program for station in read(manager).nodes for program in station.components if program.is_managed_by_app]
    assert all(program.running and " " in program.setup_marker for program in left)
    if left:
        run(session, *plan_remove_prometheus(read(manager), name).steps)
    assert cluster.sh(1, TRACES).stdout == before


def test_cancel_before_unit_is_marked_leaves_nothing(cluster: Lab, session: Session) -> None:
    name = session.profile.name
    before = cluster.sh(3, TRACES).stdout
    job = Job("run")
    plan = plan_setup(read(session.require_manager(MONITORING)), "node1", 30, name)
    step = next(step for step in plan.steps if step.node == "node3")
    cluster.sh(3, SLOW_DF)
    with ThreadPoolExecutor() as threads:
        running = threads.submit(
            session.executor.run, Plan("Prometheus", name, (step,), locked_resources=plan.locked_resources), job
        )
        try:
            assert wait_until(lambda: "laid" in cluster.sh(3, "ls /run").stdout.split(), 60)
        finally:
            job.cancel()
            cluster.sh(3, "rm /usr/local/bin/df")
    assert isinstance(running.exception(), Cancelled)
    assert cluster.sh(3, TRACES).stdout == before


# ---- The full scenario


@contextmanager
def opened(cluster: Lab) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow(cluster.profile_path)
        try:
            window.wait(lambda: window.opener.workspace is not None, "the cluster to be opened")
            window.wait_online()
            yield window
        finally:
            window.close()


def session_of(window: FullWindow) -> Session:
    assert window.opener.workspace is not None
    return window.opener.workspace.session


def page_of(window: FullWindow) -> MonitoringPage:
    assert window.opener.workspace is not None
    window.frame.show_page("monitoring")
    page = window.opener.workspace.services["monitoring"]
    assert isinstance(page, MonitoringPage)
    return page


def state_of(window: FullWindow) -> MonitoringState:
    return window.controller.state.state_of(MONITORING) or MonitoringState()


def wait_with_refresh(window: FullWindow, until: Callable[[], object], what: str) -> None:
    """Wait for a condition, refreshing after each reading instead of waiting for the next poll."""
    seen: list[float] = []

    def looked() -> bool:
        if until():
            return True
        if (at := state_of(window).read_at) not in seen and window.opener.workspace is not None:
            seen.append(at)
            window.opener.workspace.read_now()
        return False

    window.wait(looked, what, 120)


def run_shown_plan(window: FullWindow) -> None:
    wait_for_success(window, confirm_plan(window, plan_dialog(window)))


def scraped_nodes(window: FullWindow) -> set[str]:
    """Return the nodes for which the central server currently has exporter metrics."""
    return {
        curve.labels["node"]
        for curve in session_of(window).require_manager(MONITORING).query_instant('node_load1{job="node"}', JOB)
    }


def test_setup_alerting_and_removal_end_to_end(cluster: Lab, output: Path) -> None:
    cluster.sh(4, WITHOUT_EXPORTER)
    before = {n: cluster.sh(n, TRACES).stdout for n in cluster.spec.numbers}
    with opened(cluster) as window:
        set_up(window, cluster)
        check_metrics_match_ssh_samples(session_of(window))
        check_query_and_failing_target(window, cluster)
        check_notifications(window, cluster, output)
        check_node_removal_and_join(window, cluster, before[4])
        assert page_of(window).components.trigger_action("uninstall")
        run_shown_plan(window)
        running = [
            each.node
            for each in read(session_of(window).require_manager(MONITORING)).nodes
            if each.component(PROMETHEUS_SERVER).is_managed_by_app
        ]
        assert not running
    for n, traces in before.items():
        assert cluster.sh(n, TRACES).stdout == traces


def set_up(window: FullWindow, cluster: Lab) -> None:
    page = page_of(window)
    window.wait(lambda: len(state_of(window).nodes) == 4, "the nodes to be read")
    session = session_of(window)
    early = Silence(
        "early", ("monitoring/cpu/",), ("node4",), ends_at=time.time() + 3600, reason="before", created_by="anna"
    )
    session.executor.run(plan_silence(state_of(window), early, session.profile.name), Job("silence"))
    wait_with_refresh(window, lambda: state_of(window).silences, "the silence")
    assert page.run_action("monitoring.setup")
    window.click(window.dialog(PrometheusSetupDialog).review_button)
    run_shown_plan(window)
    wait_with_refresh(window, lambda: len(state_of(window).targets) == 7, "all targets")
    state = state_of(window)
    assert (state.central_node, state.retention_days) == ("node1", 15)
    running = [[one.name for one in each.components if one.running and one.is_managed_by_app] for each in state.nodes]
    assert running == [[NODE_EXPORTER, PROMETHEUS_SERVER, ALERTMANAGER], *[[NODE_EXPORTER, PROMETHEUS_SERVER]] * 3]
    assert cluster.sh(1, OPEN).stdout.split() == ["127.0.0.1:9090", "127.0.0.1:9093", "127.0.0.1:9100"]
    assert cluster.sh(2, OPEN).stdout.split() == ["*:9090", "127.0.0.1:9100"]
    assert "before" in cluster.exec(1, *AMTOOL, "silence", "query").stdout
    own = '[{"targets": ["127.0.0.1:9090"]}]'  # Any service that exposes metrics
    cluster.exec(2, "tee", "/etc/prometheus/nascluster-prometheus/service-own.json", text=own)
    for n in cluster.spec.numbers:
        cluster.sh(n, OFTEN)
    gathered = 'prometheus_build_info{job="services", node="node2"}'
    window.wait(lambda: scraped_nodes(window) == ALL, "figures of all nodes")
    window.wait(
        lambda: session_of(window).require_manager(MONITORING).query_instant(gathered, JOB), "figures of a service"
    )
    window.wait(
        lambda: all(each.up for each in read(session_of(window).require_manager(MONITORING)).targets), "all to answer"
    )


def check_metrics_match_ssh_samples(session: Session) -> None:
    """Compare the underlying counters, which only grow, because rates depend on the moment of sampling."""
    manager = session.require_manager(MONITORING)

    def reading() -> ProcReading:
        """Read the counters as the sampler does."""
        return parse_reading(session.nodes["node2"].run(Command(("sh", "-c", PROC)), JOB).stdout.encode())

    def counted(name: str) -> float:
        query = node_metrics()[name].query.replace("[$r]", "").replace("rate(", "(")
        return next(
            float(curve.values[0]) for curve in manager.query_instant(query, JOB) if curve.labels["node"] == "node2"
        )

    before = reading()
    now = time.time()
    fresh = 'min(node_time_seconds{node="node2"})'  # The central server stamps samples with its own time
    assert wait_until(lambda: bool(manager.query_instant(f"{fresh} > {now}", JOB)), 30, pause=0.2)
    told = {name: counted(name) for name in node_metrics()}
    after = reading()
    for place, names in enumerate((("read_rate", "receive_rate"), ("write_rate", "send_rate"))):
        for name, old, new in zip(names, sums(before, place), sums(after, place), strict=True):
            assert old * 0.9999 <= told[name] <= new * 1.0001, name  # float32 precision
    assert told["cpu_percent"] == pytest.approx(100 * (1 - after.cpu_idle / after.cpu_total), abs=0.5)
    sample = to_sample(after, None, 0.0)
    assert told["memory_percent"] == pytest.approx(sample.memory_percent, abs=15)  # The machine is shared
    for name in ("disk_percent", "fullest_percent"):
        assert told[name] == pytest.approx(node_metrics()[name].value_of(sample), abs=0.1)


def sums(of: ProcReading, place: int) -> tuple[int, int]:
    """Return the bytes of all disks and of all interfaces; `place` is 0 for incoming and 1 for outgoing."""
    return sum(each[place] for each in of.disks.values()), sum(each[place] for each in of.interfaces.values())


def check_query_and_failing_target(window: FullWindow, cluster: Lab) -> None:
    """Run a PromQL query, then stop an exporter."""
    page = page_of(window)
    page.tabs.show_tab("query")
    page.query.query_field.setText('node_load1{job="node"}')
    window.click(page.query.run_button)
    window.wait(lambda: page.query.tree.tree_model.rowCount() == 4, "an answer")
    assert "node_load1" in page.query.query_field.metric_names.stringList()
    cluster.sh(2, "systemctl stop prometheus-node-exporter")
    key = "monitoring/target/node2/"
    wait_with_refresh(window, lambda: any(each.key.startswith(key) for each in window.controller.problems), "a problem")
    page.run_action("monitoring.targets")
    assert page.targets.tree.tree_model.key(page.targets.tree.tree_model.index(0, 0)).startswith("node2 127.0.0.1:9100")
    cluster.sh(2, "systemctl start prometheus-node-exporter")


def check_notifications(window: FullWindow, cluster: Lab, output: Path) -> None:
    """Real load raises an alert that Alertmanager delivers; it is then silenced, unsilenced and resolved."""
    manager = session_of(window).require_manager(MONITORING)
    name = session_of(window).profile.name
    workspace = window.opener.workspace
    assert workspace is not None
    assert workspace.run_action("monitoring.tab:rules")
    page = workspace.alerts.alerting
    page.rules.trigger_action("receivers")
    people = window.dialog(ReceiversDialog)
    people.recipients.set_lines(["anna@example.org"])
    people.webhook_urls.set_lines(["http://127.0.0.1:9999/"])
    mail = people.server, people.sender_address, people.user, people.password
    for field, text in zip(mail, ("127.0.0.1:2525", "nas@example.org", "nas", "tr0ub4dor"), strict=True):
        window.type(field, text)
    people.tls.setChecked(False)
    window.click(people.review_button)
    run_shown_plan(window)
    assert cluster.exec(1, "stat", "-c", "%U %a", SMTP_PASSWORD_FILE).stdout == "prometheus 600\n"
    window.wait(lambda: state_of(window).receivers.webhooks, "them to be read")
    page.rules.trigger_action("test")
    job = confirm_plan(window, plan_dialog(window))
    window.wait(lambda: is_finished(job), "the end of the test", 120)
    assert "connection refused" in str(job.error), job.error  # Nothing is listening yet
    start_notification_servers(cluster, 1)
    page.rules.trigger_action("test")
    run_shown_plan(window)
    assert "This is a test. No action is needed." in cluster.sh(1, "cat /run/called").stdout

    wrong = plan_save_rule(state_of(window), AlertRule("wrong", query="rate("), name)
    with pytest.raises(CommandFailed):
        session_of(window).executor.run(wrong, Job("wrong"))
    assert "alert: wrong" not in cluster.sh(1, f"cat {RULES_FILE}").stdout
    page.rules.trigger_action("new")
    form = window.dialog(RuleDialog)
    form.metric_combo.setCurrentIndex(form.metric_combo.findData(""))
    for field, text in (
        (form.name, "sends"),
        (form.query, SENDS),
        (form.threshold, "5e5"),
        (form.clear_threshold, "2e5"),
    ):
        window.type(field, text)
    form.duration_combo.setCurrentIndex(0)
    window.click(form.review_button)
    run_shown_plan(window)
    cluster.sh(1, f"{GLUSTER} create data node3:/bricks/d1/data && {GLUSTER} start data")
    cluster.sh(3, "systemctl start nascluster-bricks")  # Otherwise its timer does this within 15 s
    # This lab has no history, no etcd, no replicated volume and no virtual IP
    without_data = (
        "backup-failed",
        "backup-overdue",
        "backup-missing",
        "backup-stuck",
        "backup-unusual",
        "bond-degraded",
        "brick-suspect",
        "ceph-error",
        "ceph-warning",
        "certificate-expiring",
        "disk-errors",
        "disk-failing",
        "disk-fills",
        "disk-self-test",
        "disks-unknown",
        "etcd-no-quorum",
        *(record.name for record in failover_rules()),
        "import-failed",
        "move-stuck",
        "probe-failed",
        "probes-unknown",
        "raid-degraded",
        "replicas-differ",
        "snapshot-failed",
        "split-brain",
        "split-brain-unknown",
        "thin-pool-data",
        "thin-pool-down",
        "thin-pool-metadata",
        "ups-fault",
        "ups-on-battery",
        "verification-stuck",
        "virtual-ip-down",
    )
    rules = [
        rule.query
        for rule in (default_rules() | prometheus_only_rules()).values()
        if rule.query and rule.name not in without_data
    ]
    known = lambda: all(np.isfinite(manager.query_instant(query, JOB)[0].values).all() for query in rules)  # noqa: E731
    window.wait(lambda: all(manager.query_instant(query, JOB) for query in rules) and known(), "values for each rule")
    window.wait(lambda: manager.query_instant("gluster_brick_up == 1", JOB), "the brick to run")
    cluster.sh(1, SOON)
    cluster.sh(3, "kill -9 $(cat /run/gluster/vols/data/*.pid)")

    load = threading.Thread(target=session_of(window).nodes["node2"].run, args=(LOAD, JOB))
    load.start()
    wait_with_refresh(
        window, lambda: any(each.key == "monitoring/sends/node2" for each in window.controller.problems), "the alert"
    )
    window.wait(
        lambda: '"sends"' in cluster.sh(1, "cat /run/called", check=False).stdout, "a call", NOTIFICATION_TIMEOUT
    )
    login = "AUTH PLAIN " + b64encode(b"\0nas\0tr0ub4dor").decode()
    window.wait(lambda: login in cluster.sh(1, "cat /run/mail", check=False).stdout, "a mail", NOTIFICATION_TIMEOUT)
    assert "sends: node2 is at" in window.wait_alert("sends: node2")
    assert window.opener.workspace is not None
    alerts = window.opener.workspace.alerts
    window.click(alerts.silence_button)
    silence = window.dialog(SilenceDialog)
    window.type(silence.reason, "a test")
    window.click(silence.review_button)
    run_shown_plan(window)
    window.wait(lambda: alerts.unsilence_button.isVisible(), "it to be quiet")
    window.opener.workspace.run_action("monitoring.tab:silences")
    window.shot(output, "prometheus-silenced")
    window.opener.workspace.run_action("alerts.show")
    there = (*AMTOOL, "alert", "query", "-o", "json")
    window.wait(lambda: '"sends"' in cluster.exec(1, *there, "--silenced").stdout, "Alertmanager to know it")
    window.wait(alerts.unsilence_button.isEnabled, "the window to know it")
    window.click(alerts.unsilence_button)
    run_shown_plan(window)
    window.wait(lambda: alerts.silence_button.isVisible(), "it to call again")
    assert '"state":"active"' in cluster.exec(1, *there).stdout
    down = "node3:/bricks/d1/data (data): The brick is offline."
    window.wait(lambda: down in cluster.sh(1, "cat /run/called").stdout, "a call for the brick", NOTIFICATION_TIMEOUT)
    offline = "A brick of data on node3 is offline"
    window.wait(lambda: offline in received_mail(cluster, 1), "a mail for it", NOTIFICATION_TIMEOUT)
    for words in (("stop", "data", "force"), ("delete", "data")):
        cluster.exec(1, *GLUSTER.split(), *words)
    cluster.exec(2, "touch", "/run/enough")
    wait_with_refresh(
        window, lambda: not any("monitoring/sends" in each.key for each in window.controller.problems), "its end"
    )
    load.join()
    assert [
        spell.subject
        for spell in manager.preview_rule(AlertRule("x", query=SENDS, threshold=5e5, for_seconds=2), 0.01, JOB).periods
    ]


def check_node_removal_and_join(window: FullWindow, cluster: Lab, before: str) -> None:
    """The plans that remove and re-add a node also update Prometheus."""
    run_action(window, "node.remove:node4")
    removing = window.dialog(RemoveNodeDialog)
    window.wait(removing.review_button.isEnabled, "what was found out", 90)
    window.click(removing.review_button)
    run_shown_plan(window)
    window.wait(lambda: window.opener.workspace and "node4" not in session_of(window).nodes, "the rest to be opened")
    window.wait_online()
    assert cluster.sh(4, TRACES).stdout == before
    wait_with_refresh(
        window, lambda: {each.node for each in state_of(window).targets} == ALL - {"node4"}, "targets without it"
    )

    dialog = open_add(window)
    fill_form(window, dialog, "10.77.0.14", "node4")
    window.click(dialog.check_button)
    wait_for_checks(window, dialog)
    window.click(dialog.add_button)
    joining = window.dialog(JoinDialog)
    window.wait(joining.review_button.isEnabled, "the look at the node")
    window.click(joining.review_button)
    run_shown_plan(window)
    window.wait_online()
    cluster.sh(4, OFTEN)
    window.wait(lambda: scraped_nodes(window) == ALL, "figures of all nodes again")
