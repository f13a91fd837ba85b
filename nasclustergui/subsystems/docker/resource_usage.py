"""The CPU and memory usage of containers, read for all of them at once from a node's control groups."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command, Query, Result
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.docker.model import Container

SAMPLE_INTERVAL = 10.0  # time between two samples of a node
_LINE_PATTERN = re.compile(r"^([0-9a-f]{64}) ([\d.]+) ([\d.]+) (\d+)$", re.MULTILINE)


class UsageSample(NamedTuple):
    """One usage sample.

    `uptime` is the node's uptime and `cpu_time` the CPU time used, both in seconds. `memory_mib` is in MiB.
    """

    uptime: float
    cpu_time: float
    memory_mib: int


UsageSamples = Mapping[str, UsageSample]  # by container ID


def usage_query() -> Query[UsageSamples]:
    argv = "sh", "-c", resource_text("docker", "container_usage.sh"), "uses"
    return Query(Command(argv, timeout=5.0, needs_root=False, include_in_recording=False), _parse)


def _parse(result: Result) -> UsageSamples:
    matches = _LINE_PATTERN.findall(result.stdout)
    return {id_: UsageSample(float(at), float(cpu_time), int(memory)) for id_, at, cpu_time, memory in matches}


def with_usage(containers: Iterable[Container], current: UsageSamples, previous: UsageSamples) -> tuple[Container, ...]:
    """Return the containers with their usage, computed from the current and the previous sample."""

    def add_usage(container: Container) -> Container:
        if (sample := current.get(container.id)) is None:
            return container
        old = previous.get(container.id, sample)
        cpu = None
        if sample.uptime > old.uptime and sample.cpu_time >= old.cpu_time:  # A restart resets the CPU time.
            cpu = round(100 * (sample.cpu_time - old.cpu_time) / (sample.uptime - old.uptime))
        return replace(container, cpu=cpu, memory=sample.memory_mib << 20)

    return tuple(map(add_usage, containers))
