"""Read the log collection setup from the nodes."""

from __future__ import annotations

from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.addresses import floating_addresses
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.logs.collect.model import (
    DEFAULT_RETENTION_DAYS,
    SENDER_ROLE,
    LogCollectionState,
    NodeLogSetup,
)

# Prints "@TAG VALUE" lines. @admitted lists the senders that a collector accepts, @to_loki is the digest of the
# Promtail configuration, and @sends is the state of its service. In /proc/net/tcp, 0C1C is Loki's port 3100 and 0A
# is a listening socket.
_SCRIPT = r"""for p in rsyslog rsyslog-relp logrotate; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$p" 2>/dev/null)" = installed ] || echo "@missing $p"
done
echo "@addresses $(hostname -I)"
ip -o addr show scope global | sed 's/^/@interface /'
echo "@active $(systemctl is-active nascluster-logs)"
if [ -e /etc/nascluster/logs.conf ]; then
  echo "@role $(sed -n '1s/^# nascluster-logs: //p' /etc/nascluster/logs.conf)"
  echo "@digest $(sha256sum < /etc/nascluster/logs.conf | cut -c1-64)"
  echo "@admitted $(sed -n 's/.*fromhost-ip == \[\(.*\)\]$/\1/p' /etc/nascluster/logs.conf | tr -d '",')"
  to=$(sed -n '1s/^# nascluster-logs: sends to //p' /etc/nascluster/logs.conf)
  [ -z "$to" ] || echo "@source $(ip -o route get "$to" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')"
  echo "@days $(sed -n 's/^ *rotate //p' /etc/logrotate.d/nascluster-logs 2>/dev/null)"
fi
! grep -qs ':0C1C 0*:0000 0A' /proc/net/tcp /proc/net/tcp6 || echo "@loki"
! [ -d /var/log/nascluster ] || echo "@has_collected"
! command -v promtail >/dev/null || echo "@promtail"
! [ -S /run/docker.sock ] || echo "@docker"
if [ -e /etc/nascluster/promtail.yml ]; then
  echo "@to_loki $(sha256sum < /etc/nascluster/promtail.yml | cut -c1-64)"
  echo "@sends $(systemctl is-active nascluster-promtail)"
fi
[ ! -e /etc/nascluster/loki.json ] && [ ! -e /etc/nascluster/config.alloy ] || echo "@loki_setup"
echo "@end"
"""


def read_log_collection(nodes: Nodes, job: Job) -> LogCollectionState:
    """Read the setup of all nodes. Raises Cancelled."""
    results = gather_outcomes({name: partial(_read_node, nodes[name]) for name in nodes}, job)
    setups = tuple(result for result in results.values() if isinstance(result, NodeLogSetup))
    unreachable = tuple((name, result) for name, result in results.items() if isinstance(result, NasError))
    return LogCollectionState(setups, unreachable)


def _read_node(node: Node, job: Job) -> NodeLogSetup:
    result = node.run(shell(_SCRIPT), job)
    tags = parse_tagged_lines(result)
    if not tags:
        raise unexpected_output_error(node.name, result)
    values_by_tag = {tag: values[0] for tag, values in tags.items()}
    days = values_by_tag.get("days", "")
    (role, _blank, role_details) = values_by_tag.get("role", "").partition(" ")
    addresses = values_by_tag.get("addresses", "").split()
    source = values_by_tag.get("source", "")
    floating = floating_addresses(tags.get("interface", ())) - {source}
    return NodeLogSetup(
        node=node.name,
        addresses=tuple(address for address in addresses if address not in floating),
        missing_packages=tuple(tags.get("missing", ())),
        role=role,
        collector_address=role_details.rpartition(" ")[2] if role == SENDER_ROLE else "",
        service_active=values_by_tag.get("active") == "active",
        retention_days=int(days) if days.isdigit() else DEFAULT_RETENTION_DAYS,
        config_digest=values_by_tag.get("digest", ""),
        is_loki_listening="loki" in values_by_tag,
        has_promtail="promtail" in values_by_tag,
        has_docker="docker" in values_by_tag,
        promtail_digest=values_by_tag.get("to_loki", ""),
        promtail_active=values_by_tag.get("sends") == "active",
        floating_addresses=tuple(address for address in addresses if address in floating),
        source_address=source,
        has_collected_logs="has_collected" in values_by_tag,
        has_managed_loki_or_alloy="loki_setup" in values_by_tag,
        allowed_senders=tuple(values_by_tag.get("admitted", "").split()),
    )
