"""Node metrics, each defined both for samples taken over SSH and as a Prometheus query.

Both sources count the same disks, interfaces and file systems. The node exporter exposes the kernel's own counters; see
https://github.com/prometheus/node_exporter for their names.
"""

from collections.abc import Callable
from operator import attrgetter
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.metrics import NodeMetricsSample

PERCENT = "%"
BYTES_PER_SECOND = "B/s"
NODE_LABEL = "node"  # Label with the node's name in the profile; an unmanaged Prometheus may not set it

_BY_NODE = f"by ({NODE_LABEL}, instance)"
_DISK_PATTERN = r"[shv]d[a-z]+|xvd[a-z]+|nvme\\d+n\\d+|mmcblk\\d+|dasd[a-z]+|pmem\\d+|ubd[a-z]+"
FILESYSTEM_FILTER = (
    'fstype!~"nfs4?|cifs|smb3|ceph|9p|afs|fuse[.].*|(dev)?tmpfs|overlay|squashfs|ramfs|efivarfs|iso9660|rootfs"'
    ',device!~".*:.*"'
)


class NodeMetric(NamedTuple):
    """A node metric.

    `value_of` extracts it from a sample; `query` is per-node PromQL in which $r is the rate interval.
    """

    id: str
    title: str
    unit: str
    value_of: Callable[[NodeMetricsSample], float]
    query: str

    def query_with_interval(self, rate_interval: str) -> str:
        return self.query.replace("$r", rate_interval)


def is_subsystem_chart(chart_id: str) -> bool:
    """Distinguish a subsystem's chart, such as "gluster.used", from a node metric, such as "cpu_percent"."""
    return "." in chart_id


def node_metrics() -> dict[str, NodeMetric]:
    """Return all metrics by ID, with titles in the active language. The IDs are those of `core.series.METRICS`."""
    size, free = (
        f"max by ({NODE_LABEL}, instance, device) (node_filesystem_{kind}_bytes{{{FILESYSTEM_FILTER}}})"
        for kind in ("size", "avail")
    )
    idle = f'sum {_BY_NODE} (rate(node_cpu_seconds_total{{mode=~"idle|iowait"}}[$r]))'
    definitions = (
        ("cpu_percent", _("CPU"), f"100 * (1 - {idle} / sum {_BY_NODE} (rate(node_cpu_seconds_total[$r])))"),
        ("memory_percent", _("Memory"), "100 * (1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes)"),
        ("disk_percent", _("Disk usage"), f"100 * (1 - sum {_BY_NODE} ({free}) / sum {_BY_NODE} ({size}))"),
        ("fullest_percent", _("Fullest file system"), f"100 * max {_BY_NODE} (1 - {free} / {size})"),
        ("read_rate", _("Disk read"), _rate_sum("disk_read_bytes_total", f'device=~"{_DISK_PATTERN}"')),
        ("write_rate", _("Disk write"), _rate_sum("disk_written_bytes_total", f'device=~"{_DISK_PATTERN}"')),
        ("receive_rate", _("Network in"), _rate_sum("network_receive_bytes_total", 'device!="lo"')),
        ("send_rate", _("Network out"), _rate_sum("network_transmit_bytes_total", 'device!="lo"')),
    )
    return {
        name: NodeMetric(
            id=name,
            title=title,
            unit=PERCENT if name.endswith("percent") else BYTES_PER_SECOND,
            value_of=attrgetter(name),
            query=query,
        )
        for name, title, query in definitions
    }


def _rate_sum(counter: str, selector: str) -> str:
    return f"sum {_BY_NODE} (rate(node_{counter}{{{selector}}}[$r]))"
