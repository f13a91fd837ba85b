"""Functions that monitor the effect of a plan step."""

from collections.abc import Callable

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count, format_duration
from nasclustergui.remote.outage import measure_outage
from nasclustergui.subsystems.balancer.health import nodes_holding_vip
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.vrrp_failover import POST_FAILOVER_SECONDS, PRE_FAILOVER_SECONDS

SETTLE_SECONDS = 7  # a health check needs 6 s to fail three times, which is HAProxy's default for marking a server down


def wait_until_serving(read: Callable[[Job], BalancerState], step: Step, job: Job) -> None:
    """Watch the node run the new configuration for a few seconds; it rolls back by itself if servers go down.

    `read` returns a fresh state. A configuration that is no longer pending confirmation has been rolled back.
    """
    job.report_progress(_("Checking that {node} still serves clients").format(node=step.node))
    for _second in range(SETTLE_SECONDS):
        job.sleep(1.0)
        host = next(host for host in read(job).hosts if host.node == step.node)
        if host.error or not host.running or host.pending_config is None:
            reason = (
                host.error
                or host.rollback_message
                or _("HAProxy on {node} is no longer running.").format(node=step.node)
            )
            raise NasError(reason, hint=_("The other HAProxy nodes keep the old configuration."))


def measure_failover(read: Callable[[Job], BalancerState], step: Step, job: Job) -> None:
    """Probe the virtual IP like a client until the failover test is over. `read` returns a fresh state."""
    args = step.driver_args
    seconds = PRE_FAILOVER_SECONDS + int(step.driver_args["seconds"]) + POST_FAILOVER_SECONDS
    outage = measure_outage(args["address"], int(args["port"]), args["path"], seconds, job)
    holder_nodes = next((nodes_holding_vip(vip) for vip in read(job).virtual_ips if vip.name == args["name"]), ())
    text = _("Longest outage: {time}. {failed} of {tries} requests failed. {address} is now held by {node}.")
    failed = format_count(outage.failed)
    tries = format_count(outage.tries)
    node = ", ".join(holder_nodes) or _("nobody")
    text = text.format(
        time=format_duration(outage.seconds), failed=failed, tries=tries, node=node, address=args["address"]
    )
    job.set_result_summary(text, {**outage._asdict(), "nodes": holder_nodes})
    if len(holder_nodes) != 1:
        raise NasError(text, hint=_("Check keepalived on {node}.").format(node=step.node))


# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS = {"serves": wait_until_serving, "drill": measure_failover}
