"""Check that a gateway would come back where its clients expect it. It reads rgw_frontends only when it starts."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.job import Job
from nasclustergui.core.text import printable
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph.addresses import frontend_listeners
from nasclustergui.subsystems.ceph.gateways.model import S3Settings
from nasclustergui.subsystems.ceph.model import Listener, ServiceDaemon

# sudo would hide the variable.
_SSH_CONNECTION = Command(("printenv", "SSH_CONNECTION"), needs_root=False, read_only=True, include_in_recording=False)


def listener_effects(
    gateway: ServiceDaemon, frontends: str, settings: S3Settings | None, node: Node, job: Job
) -> Iterator[FailureEffect]:
    """Compare `frontends` with the record of the S3 setup or, for another gateway, with where it listens now."""
    listeners = set(frontend_listeners(frontends.split(",")))
    if settings and gateway.name.removeprefix("rgw.") in settings.gateways:
        # The setup gives the load balancer and the clients the address at which it reaches the node.
        hosts = node.run(_SSH_CONNECTION, job).stdout.split()[2:3] or [each.host for each in gateway.listeners[:1]]
        expected = [Listener(host, settings.gateway_port, uses_tls=True) for host in hosts]
        lost = [each for each in expected if not _is_served(each, listeners)]
        advice = _("Remove any rgw_frontends of this gateway from ceph.conf and “ceph config”, and set up S3 again.")
    else:
        # Ceph does not tell which address family a running gateway's wildcard has.
        listeners |= {replace(each, host="") for each in listeners if each.host in ("0.0.0.0", "::")}
        lost = [each for each in gateway.listeners if not _is_served(each, listeners)]
        advice = _("Correct rgw_frontends. If the change is intended, update the clients and restart the gateway.")
    if lost:
        urls = (f"{'https' if each.uses_tls else 'http'}://{join_host_port(each.host, each.port)}" for each in lost)
        title = _("{name} would not listen at {addresses} after its next start")
        yield FailureEffect(
            Harm.OUTAGE,
            title.format(name=gateway.full_name, addresses=summarize_names(urls)),
            _("Its setting rgw_frontends is “{value}”.").format(value=printable(frontends)),
            advice,
        )


def _is_served(expected: Listener, listeners: set[Listener]) -> bool:
    wildcard = "::" if ":" in expected.host else "0.0.0.0"
    return any(replace(expected, host=host) in listeners for host in (expected.host, wildcard, ""))
