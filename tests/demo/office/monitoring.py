"""The demo's Prometheus, alert receivers, PromQL queries and scaling policy."""

from pathlib import Path

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_set_unnamed_receivers
from nasclustergui.subsystems.monitoring.model import MonitoringState, Receivers
from nasclustergui.subsystems.monitoring.plans import plan_setup
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.scaling.model import ScalingPolicy, ScalingState
from nasclustergui.subsystems.scaling.plans import plan_install_engine, plan_save_policy
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.demo.office.commands import change
from tests.demo.office.containers import THUMBNAILS
from tests.demo.office.meter import show_own_usage
from tests.demo.office.names import NODES
from tests.lab.cluster import Lab
from tests.lab.paths import node_name

CENTRAL_NODE = 3
WEBHOOK_PORT = 9095
QUERIES = (
    "up",
    "sum by (volume) (gluster_volume_heal_count)",
    'sum by (node) (rate(node_network_receive_bytes_total{device="eth0"}[1m]))',
)
THUMBNAILS_POLICY = ScalingPolicy(THUMBNAILS, seconds=20, minimum=2, maximum=4, cooldown=30, observe_only=False)
_WEBHOOK_SERVER = f"""
import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()
    def log_message(self, *args):
        pass
http.server.HTTPServer(("127.0.0.1", {WEBHOOK_PORT}), Handler).serve_forever()
"""


def set_up_monitoring(lab: Lab, session: Session) -> None:
    """Set up Prometheus, with a webhook receiver that runs on the central node."""
    cluster = session.profile.name
    for n in lab.spec.numbers:
        show_own_usage(lab, n)
    _run(session, plan_setup(_monitoring_state(session), node_name(CENTRAL_NODE), 15, cluster))
    lab.exec(CENTRAL_NODE, "systemd-run", "--unit=alert-webhook", "/usr/bin/python3", "-c", _WEBHOOK_SERVER)
    receivers = Receivers(webhooks=(f"http://127.0.0.1:{WEBHOOK_PORT}",))
    _run(session, plan_set_unnamed_receivers(_monitoring_state(session), receivers, None, cluster))


def set_up_scaling(lab: Lab, session: Session, profile: Path) -> None:
    """Install the scaling engine. The last node is no etcd member, so it needs the heartbeat's etcd credentials."""
    lab.exec(NODES, "systemctl", "disable", "--now", "nas-agent")
    change(profile, "node", "heartbeat", "install", node_name(NODES))
    nodes = [node.name for node in session.profile.nodes]
    _run(session, plan_install_engine(_scaling_state(session), nodes, session.profile.name))


def plan_scaling_policy(session: Session) -> Plan:
    return plan_save_policy(_scaling_state(session), THUMBNAILS_POLICY, session.profile.name)


def run_queries(session: Session) -> None:
    """Run the example queries, so that their results are recorded."""
    for query in QUERIES:
        session.require_manager(MONITORING).run_query(query, 900, Job("query"))


def _monitoring_state(session: Session) -> MonitoringState:
    session.invalidate_cache()
    return session.require_manager(MONITORING).read(Job("read", unlisted=True))


def _scaling_state(session: Session) -> ScalingState:
    session.invalidate_cache()
    return session.require_manager(SCALING).read(Job("read", unlisted=True))


def _run(session: Session, plan: Plan) -> None:
    session.executor.run(plan, Job("run"), typed_confirmation=plan.confirmation_name)
