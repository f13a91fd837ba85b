"""The application's own memory and CPU usage."""

import time
from dataclasses import dataclass


@dataclass(frozen=True)
class ResourceUsage:
    """The resident memory, and the average use of one core (`cpu_percent`) since startup."""

    memory_bytes: int
    cpu_percent: float
    uptime_seconds: float


def resource_usage() -> ResourceUsage:
    import psutil

    process = psutil.Process()
    with process.oneshot():
        cpu_times = process.cpu_times()
        memory = process.memory_info().rss
        seconds = max(time.time() - process.create_time(), 0.001)
    return ResourceUsage(memory, 100 * (cpu_times.user + cpu_times.system) / seconds, seconds)
