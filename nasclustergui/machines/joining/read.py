"""Read-only checks before a machine joins: its facts, its clock, name resolution and port reachability.

Call these from worker threads. They raise NodeError for an unreachable node and UnexpectedOutput for unparsable output.
"""

from collections.abc import Iterable, Sequence

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection, PortStatus
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, run_checked

_ADDRESSES_SCRIPT = f'echo "@addresses $({NODE_ADDRESSES_SCRIPT})"\n'
MACHINE_SCRIPT = load_script("joining", "machine.sh")

PORTS_SCRIPT = load_script("joining", "ports.sh")

NAMES_SCRIPT = r"""for name do
  echo "@name $name $(getent ahosts "$name" | awk '{print $1}' | sort -u | tr '\n' ' ')"
done
echo "@end"
"""


# not as root: sudo's delay would distort the result
CLOCK = Command(("date", "-u", "+%s.%N"), timeout=10.0, needs_root=False, read_only=True)


CLOCK_TRIES = 3  # the fastest round trip is the most accurate


def read_join_facts(node: Node, files: Iterable[str], job: Job) -> MachineInspection:
    """Read the machine's facts, including which of `files` exist."""
    return parse_join_facts(node.name, node.run(shell(_ADDRESSES_SCRIPT + MACHINE_SCRIPT, *files), job))


def measure_clock(node: Node, job: Job) -> ClockOffset:
    measurements = []
    for _try in range(CLOCK_TRIES):
        sent_at = wall_time()
        result = run_checked(node, CLOCK, job)
        # Only a replayed result has `at`: the time when it was recorded.
        span = (sent_at, wall_time()) if result.at is None else (result.at, result.at)
        measurements.append(parse_clock(node.name, result, *span))
    return min(measurements, key=lambda offset: offset.uncertainty)


def resolve_names(node: Node, hostnames: Sequence[str], job: Job) -> dict[str, tuple[str, ...]]:
    """Return the addresses to which the node resolves each name, or () for a name that it can't resolve."""
    return parse_names(node.name, node.run(shell(NAMES_SCRIPT, *hostnames, timeout=25.0), job)) if hostnames else {}


def probe_ports(node: Node, pairs: Sequence[tuple[str, int]], job: Job) -> dict[tuple[str, int], PortStatus]:
    """Try to connect from the node to each (host, port) and return the results."""
    words = (str(word) for pair in pairs for word in pair)
    return parse_ports(node.name, node.run(shell(PORTS_SCRIPT, *words, timeout=20.0), job)) if pairs else {}


def parse_join_facts(node: str, result: Result) -> MachineInspection:
    tags = require_tagged_lines(node, result)
    first = {tag: values[0] for tag, values in tags.items()}
    settings = (line.partition("=") for line in tags.get("setting", ()))
    return MachineInspection(
        hostname=first.get("hostname", ""),
        addresses=tuple(first.get("addresses", "").split()),
        machine_id=first.get("machine-id", ""),
        os_name=first.get("system", ""),
        os_version=first.get("release", ""),
        kernel=first.get("kernel", ""),
        ntp_synchronised={"yes": True, "no": False}.get(first.get("ntp", "")),
        versions={name: first[name] for name in ("gluster", "etcd", "etcdctl") if first.get(name)},
        unit_states=dict(_split_first_word(line) for line in tags.get("unit", ())),
        etcd_settings={name: value for name, _equals, value in settings},
        etcd_data_dir=first.get("etcd-data", ""),
        existing_files=frozenset(tags.get("file", ())),
        leftover_bricks={path: id for id, path in (_split_first_word(line) for line in tags.get("brick", ()))},
        leftover_bricks_checked="bricks" not in tags,
        added_host_names=tuple(line.split()[1] for line in tags.get("host", ()) if len(line.split()) > 1),
    )


def parse_ports(node: str, result: Result) -> dict[tuple[str, int], PortStatus]:
    statuses = {}
    for line in require_tagged_lines(node, result).get("port", ()):
        host, port, status = line.split()
        statuses[host, int(port)] = PortStatus(status)
    return statuses


def parse_names(node: str, result: Result) -> dict[str, tuple[str, ...]]:
    lines = (line.split() for line in require_tagged_lines(node, result).get("name", ()))
    return {words[0]: tuple(words[1:]) for words in lines if words}


def parse_clock(node: str, result: Result, sent_at: float, received_at: float) -> ClockOffset:
    """Parse the output of `date`. `sent_at` and `received_at` are Unix times on this workstation."""
    try:
        node_time = float(result.stdout)
    except ValueError as error:
        raise unexpected_output_error(node, result) from error
    return ClockOffset(node_time - (sent_at + received_at) / 2, (received_at - sent_at) / 2)


def _split_first_word(line: str) -> tuple[str, str]:
    first, _blank, rest = line.partition(" ")
    return first, rest
