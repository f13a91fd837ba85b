"""Read what Network UPS Tools (NUT) on a node know."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.programs.catalog import UPS_SHUTDOWN
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.ups_faults import UpsFault, find_ups_faults
from nasclustergui.remote.node import Node

FILE_MARKER = "# Written by NAS Cluster GUI. The next UPS setup overwrites this file unless you remove this line."


@dataclass(frozen=True)
class UpsReading:
    """A UPS as one node sees it. `address` is NAME@HOST, and `flags` are the words of ups.status, if it has data.

    The UPS reports a low battery at `low_runtime_seconds` or `low_charge_percent`, whichever comes first.
    """

    address: str
    flags: tuple[str, ...] = ()
    model: str = ""
    charge_percent: int | None = None
    runtime_seconds: int | None = None
    load_percent: int | None = None
    error: str = ""
    alarm: str = ""
    test_result: str = ""
    low_runtime_seconds: int | None = None
    low_charge_percent: int | None = None

    @property
    def seconds_after_low_battery(self) -> int | None:
        """Estimate how long the battery lasts once it is reported as low, at the present load."""
        estimates = [self.low_runtime_seconds] if self.low_runtime_seconds else []
        if self.low_charge_percent and self.runtime_seconds and self.charge_percent:
            estimates.append(self.runtime_seconds * self.low_charge_percent // self.charge_percent)
        return max((seconds for seconds in estimates if seconds > 0), default=None)

    @property
    def has_data(self) -> bool:
        return UpsFault.NO_DATA not in self.faults

    @property
    def faults(self) -> list[UpsFault]:
        return find_ups_faults(self.flags, self.charge_percent, self.alarm, self.test_result)

    @property
    def is_on_mains(self) -> bool:
        draining = {UpsFault.ON_BATTERY, UpsFault.DISCHARGING, UpsFault.CALIBRATING}
        return "OL" in self.flags and draining.isdisjoint(self.faults)


@dataclass(frozen=True)
class NutState:
    """NUT on one node.

    Attributes:
        devices: The UPSes that power the node, according to upsmon.conf.
        is_monitoring: Whether upsmon runs.
        is_logged_in: Whether a NUT server lists the node as a client.
        managed_files: The names of the configuration files that the application wrote.
        foreign_files: The paths of those that somebody else has filled in.
        error: Why the node could not be read.
        stage_seconds: How long the stages of the application's shutdown script take in all, or 0 without it.
    """

    devices: tuple[UpsReading, ...] = ()
    is_monitoring: bool = False
    is_logged_in: bool = False
    managed_files: tuple[str, ...] = ()
    foreign_files: tuple[str, ...] = ()
    error: str = ""
    stage_seconds: int = 0

    @property
    def is_managed(self) -> bool:
        return "upsmon.conf" in self.managed_files

    @property
    def is_managed_server(self) -> bool:
        return "ups.conf" in self.managed_files


def read_nut(node: Node, job: Job) -> NutState:
    """Read one node. Raises NasError."""
    command = shell(load_compact_script("power", "ups_read.sh"), FILE_MARKER, UPS_SHUTDOWN.main_file)
    result = node.run(replace(command, include_in_recording=False, read_only=True), job)
    return parse_nut(require_tagged_lines(node.name, result))


def read_nut_states(nodes: Iterable[Node], job: Job) -> dict[str, NutState]:
    tasks = {node.name: partial(read_nut, node) for node in nodes}
    results = gather_outcomes(tasks, job) if tasks else {}
    return {
        name: NutState(error=str(result)) if isinstance(result, NasError) else result
        for name, result in sorted(results.items())
    }


def parse_nut(tags: Mapping[str, Sequence[str]]) -> NutState:
    clients = {address.removeprefix("::ffff:") for address in tags.get("client", ())}
    return NutState(
        devices=tuple(_parse_device(address, tags.get("value", ())) for address in tags.get("ups", ())),
        is_monitoring="monitoring" in tags,
        is_logged_in=not clients.isdisjoint(tags.get("address", ())),
        managed_files=tuple(tags.get("managed", ())),
        foreign_files=tuple(tags.get("foreign", ())),
        stage_seconds=int(tags.get("stages", ["0"])[0]),
    )


def _parse_device(address: str, lines: Sequence[str]) -> UpsReading:
    entries = (line.removeprefix(f"{address} ").partition(": ") for line in lines if line.startswith(f"{address} "))
    values = {name: value for name, _colon, value in entries}

    def number(name: str) -> int | None:
        try:
            return round(float(values[name]))
        except KeyError, ValueError, OverflowError:
            return None

    return UpsReading(
        address,
        flags=tuple(values.get("ups.status", "").split()),
        model=values.get("ups.model", ""),
        charge_percent=number("battery.charge"),
        runtime_seconds=number("battery.runtime"),
        load_percent=number("ups.load"),
        error=values.get("Error", ""),
        alarm=values.get("ups.alarm", "").strip(),
        test_result=values.get("ups.test.result", "").strip(),
        low_runtime_seconds=number("battery.runtime.low"),
        low_charge_percent=number("battery.charge.low"),
    )
