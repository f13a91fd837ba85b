"""What each unit, device, encrypted volume, path and address needs at a node's next boot, and its own faults."""

from collections.abc import Iterator, Sequence
from enum import StrEnum
from functools import cached_property
from typing import NamedTuple

from nasclustergui.cluster.reboot.boot_readiness import units_not_enabled
from nasclustergui.cluster.reboot.probe import probe_node
from nasclustergui.cluster.reboot.unit_graph import (
    CRYPTSETUP_PREFIX,
    UnitGraph,
    UnitProperties,
    required_units,
    unescape_unit_name,
)
from nasclustergui.core.dependencies import DependencyFault
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.boot_addresses import BootAddresses, addresses_command, lost_address_fault, parse_addresses
from nasclustergui.machines.scripts import require_tagged_lines, run_tagged_script
from nasclustergui.machines.service_start import check_service_start
from nasclustergui.remote.node import Node


class DependencyKind(StrEnum):
    UNIT = "unit"
    DEVICE = "device"
    ENCRYPTED_VOLUME = "volume"
    PATH = "path"
    ADDRESS = "address"
    BOOT_VOLUMES = "boot"


class BootDependency(NamedTuple):
    kind: DependencyKind
    name: str


Findings = Iterator[BootDependency | DependencyFault]

LOCAL_FILE_SYSTEMS = BootDependency(DependencyKind.UNIT, "local-fs.target")
BOOT_TARGETS = (
    BootDependency(DependencyKind.UNIT, "default.target"),
    BootDependency(DependencyKind.BOOT_VOLUMES, "cryptsetup.target"),
)


def unit_dependency(unit: str) -> BootDependency:
    """Return the unit, or the device or encrypted volume that it stands for."""
    stem, _dot, unit_type = unit.rpartition(".")
    if unit_type == "device":
        return BootDependency(DependencyKind.DEVICE, f"/{unescape_unit_name(stem)}")
    if stem.startswith(CRYPTSETUP_PREFIX):
        return BootDependency(DependencyKind.ENCRYPTED_VOLUME, unescape_unit_name(stem.removeprefix(CRYPTSETUP_PREFIX)))
    return BootDependency(DependencyKind.UNIT, unit)


class BootInspector:
    """Inspect one dependency at a time for `find_broken_chains`. The `services` must run again after the boot."""

    def __init__(self, node: Node, job: Job, *, services: Sequence[str], units_in_cycles: Sequence[str]) -> None:
        self._node = node
        self._job = job
        self._services = services
        self._units_in_cycles = units_in_cycles
        self._graph = UnitGraph(node, (LOCAL_FILE_SYSTEMS.name, "default.target", *services), job)

    def inspect(self, dependency: BootDependency, *, has_network: bool = True) -> Findings:
        if dependency.kind is DependencyKind.UNIT:
            return self._inspect_unit(dependency.name)
        if dependency.kind is DependencyKind.ADDRESS:
            return self._inspect_address(dependency.name)
        return self._inspect_storage(dependency, has_network=has_network)

    def _inspect_unit(self, unit: str) -> Findings:
        properties = self._graph.properties(unit)
        for message in properties.get("refused", ()):
            yield DependencyFault(_("systemd reports: {value}").format(value=message))
        if "Name" not in properties:
            if "refused" not in properties:
                text = _("systemd-analyze does not show what {unit} requires.").format(unit=unit)
                yield DependencyFault(text, is_unknown=True)
            return
        if "failed" in properties:
            yield DependencyFault(
                _("{unit} has failed, and may fail again at boot.").format(unit=unit),
                advice=_("Start the unit, or run “systemctl reset-failed” if the cause is fixed."),
                is_unknown=True,
            )
        for required in required_units(properties):
            if unit != LOCAL_FILE_SYSTEMS.name or not self._is_masked_mount(required):
                yield unit_dependency(required)
        yield from self._requisite_faults(properties)
        for source in properties.get("What", ()):
            if source.startswith("/dev/") or "loop" in properties:
                yield BootDependency(DependencyKind.DEVICE, source)
        if unit.endswith(".service"):
            yield from self._inspect_service(unit, properties.get("RequiresMountsFor", ()))

    def _requisite_faults(self, properties: UnitProperties) -> Iterator[DependencyFault]:
        """Unlike Requires=, Requisite= does not start the other unit."""
        services = [unit for unit in properties.get("Requisite", ()) if unit.endswith(".service")]
        if services:
            text = _("It has Requisite={unit}, but nothing starts that unit at boot.")
            for unit in units_not_enabled(probe_node(self._node, services, self._job)):
                yield DependencyFault(text.format(unit=unit), advice=_("Enable the unit."))

    def _is_masked_mount(self, unit: str) -> bool:
        """Masking is a way to turn off an entry of /etc/fstab."""
        messages = self._graph.properties(unit).get("refused", ()) if unit.endswith(".mount") else ()
        return any("is masked" in message for message in messages)

    def _inspect_service(self, unit: str, mounted_paths: Sequence[str]) -> Findings:
        if unit in self._units_in_cycles:
            title = _("{unit} on {node} is part of an ordering cycle").format(unit=unit, node=self._node.name)
            yield DependencyFault(
                join_sentences(title, _("At boot, systemd skips one of the units in the cycle.")),
                advice=_("Run “systemd-analyze verify default.target” on the node to see the cycle."),
            )
        start = check_service_start(self._node, unit, mounted_paths, self._job, must_run=unit in self._services)
        yield from start.faults
        yield from map(unit_dependency, start.mount_units)
        yield from (BootDependency(DependencyKind.ADDRESS, address) for address in start.addresses)

    @cached_property
    def _addresses(self) -> BootAddresses:
        return parse_addresses(require_tagged_lines(self._node.name, self._node.run(addresses_command(), self._job)))

    def _inspect_address(self, address: str) -> Findings:
        if self._addresses.would_lose(address):
            yield lost_address_fault(address)

    def _inspect_storage(self, dependency: BootDependency, *, has_network: bool) -> Findings:
        script = load_compact_script("reboot", "analyze.sh", "next_start_storage.sh")
        tags = run_tagged_script(self._node, self._job, script, dependency.kind.value, dependency.name)
        if "network_driver" in tags and not has_network:
            text = _("{driver} devices cannot be used that early in the boot.")
            advice = _("Add the noauto option to the entry and to those that use a path inside it.")
            yield DependencyFault(text.format(driver=tags["network_driver"][0].upper()), advice)
        elif "missing" in tags:
            yield DependencyFault(_("The device {device} does not exist.").format(device=dependency.name))
        if "unlisted" in tags:
            text = _("The encrypted device {device} is not in /etc/crypttab.")
            yield DependencyFault(text.format(device=dependency.name))
        if "prompts" in tags:
            text = _("The encrypted device {device} has no key file, so the boot would ask for its passphrase.")
            advice = _("Name an existing key file in /etc/crypttab, or reboot the node from its console.")
            yield DependencyFault(text.format(device=dependency.name), advice)
        yield from map(unit_dependency, tags.get("mount", ()))
        for kind in (DependencyKind.DEVICE, DependencyKind.ENCRYPTED_VOLUME, DependencyKind.PATH):
            yield from (BootDependency(kind, name) for name in tags.get(kind, ()))
