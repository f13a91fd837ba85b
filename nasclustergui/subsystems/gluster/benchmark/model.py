"""The settings and results of a benchmark. `BenchmarkRun` is stored, so its field names must not change."""

from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.stored import stored_as

DEFAULT_FILE_SIZE_MIB = 1024
DEFAULT_WORKLOAD_SECONDS = 10
DEFAULT_PORT = 60999  # In the range of brick ports, which firewalls between the nodes allow.
FILE_SIZE_MIB_RANGE = range(8, 65537)
WORKLOAD_SECONDS_RANGE = range(1, 301)
PORT_RANGE = range(1024, 65536)


class Workload(StrEnum):
    SEQUENTIAL_WRITE = "sequential-write"
    SEQUENTIAL_READ = "sequential-read"
    RANDOM_WRITE = "random-write"
    RANDOM_READ = "random-read"
    SMALL_FILES = "small-files"

    @property
    def is_sequential(self) -> bool:
        """Whether its rate is in bytes per second. Otherwise it is in operations per second."""
        return self in (Workload.SEQUENTIAL_WRITE, Workload.SEQUENTIAL_READ)

    @property
    def is_read(self) -> bool:
        return self in (Workload.SEQUENTIAL_READ, Workload.RANDOM_READ)


@stored_as(workload_seconds="seconds", file_size_mib="mebibytes")
@dataclass(frozen=True)
class BenchmarkSettings:
    """What to measure.

    Attributes:
        nodes: The nodes that act as clients, one after the other. By default, the node of the first brick.
        brick: The brick whose replica or disperse set is measured for comparison. By default, the first one.
        file_size_mib: The size of the large test file.
        workload_seconds: The duration of each workload.
        port: The TCP port of the network test.
    """

    nodes: tuple[str, ...] = ()
    brick: str = ""
    file_size_mib: int = DEFAULT_FILE_SIZE_MIB
    workload_seconds: int = DEFAULT_WORKLOAD_SECONDS
    port: int = DEFAULT_PORT


@dataclass(frozen=True)
class FioStatus:
    """The nodes that take part in a benchmark, and those of them that do not have fio."""

    nodes: tuple[str, ...]
    nodes_without_fio: tuple[str, ...] = ()


@dataclass(frozen=True)
class Measurement:
    """The rate of each workload on one node: through the volume, or on the disk of the brick at `path`."""

    node: str
    rates: Mapping[str, float]
    path: str = ""


@dataclass(frozen=True)
class LinkMeasurement:
    """The network from a client node to a brick's host. If `error` is set, it could not be measured."""

    node: str
    host: str
    bytes_per_second: float = 0.0
    round_trip_seconds: float = 0.0
    error: str = ""


@stored_as(
    data_fragment_count="fragments", link_measurements="links", disk_measurements="disks", client_measurements="clients"
)
@dataclass(frozen=True)
class BenchmarkRun:
    """A finished benchmark, with the volume's layout and options at that time.

    Attributes:
        data_fragment_count: The number of data fragments of a dispersed volume's files; 1 for other volumes.
        set_count: The number of replica or disperse sets, of which one was measured.
    """

    finished_at: float
    settings: BenchmarkSettings
    options: Mapping[str, str]
    client_measurements: tuple[Measurement, ...]
    disk_measurements: tuple[Measurement, ...]
    link_measurements: tuple[LinkMeasurement, ...]
    data_fragment_count: int = 1
    set_count: int = 1
