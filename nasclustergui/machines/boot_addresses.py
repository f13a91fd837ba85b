"""Find out whether a node will have an address again after a reboot."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import ip_address

from nasclustergui.core.command import Command
from nasclustergui.core.dependencies import DependencyFault
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.machines.scripts import shell


@dataclass(frozen=True)
class BootAddresses:
    """A node's present addresses.

    Attributes:
        unconfigured: Those that are neither dynamic nor named in any file that is known to set addresses.
        has_known_configuration: Whether DHCP or such a file explains any. Otherwise, unknown means set them all.
    """

    unconfigured: frozenset[str] = frozenset()
    has_known_configuration: bool = False

    def is_unconfigured(self, address: str) -> bool:
        return not self.unconfigured.isdisjoint(_normalize([address]))

    def would_lose(self, address: str) -> bool:
        return self.has_known_configuration and self.is_unconfigured(address)


def addresses_command() -> Command:
    script = Script(
        load_compact_script("reboot", "next_boot.sh") + "print_addresses\necho @end\n", name="reboot/addresses"
    )
    return shell(script).as_side_effect_free()


def parse_addresses(tags: Mapping[str, Sequence[str]]) -> BootAddresses:
    """Parse the output of `print_addresses` in resources/reboot/next_boot.sh."""
    present = [line.partition(" ") for line in tags.get("address", ())]
    static = _normalize(address for kind, _space, address in present if kind == "static")
    has_dynamic = any(kind == "dynamic" for kind, _space, _address in present)
    configured = _normalize(tags.get("configured", ()))
    return BootAddresses(
        unconfigured=static - configured - _normalize(tags.get("scripted", ())),
        has_known_configuration=has_dynamic or bool(static & configured),
    )


def _normalize(texts: Iterable[str]) -> frozenset[str]:
    """Return those texts that are IP addresses, in their standard notation."""
    addresses = set()
    for text in texts:
        with suppress(ValueError):
            addresses.add(str(ip_address(text)))
    return frozenset(addresses)


def lost_address_effect(title: str, address: str) -> FailureEffect:
    fault = lost_address_fault(address)
    return FailureEffect(Harm.OUTAGE, title, fault.text, fault.advice)


def lost_address_fault(address: str) -> DependencyFault:
    return DependencyFault(
        _("The address {address} is in none of the node's network configuration files.").format(address=address),
        _("Add it there. If a script sets it at boot, name it in that script's systemd unit."),
    )
