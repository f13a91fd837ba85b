"""Compare machines to find version mismatches, clock skew and kernels that need a reboot."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import dropwhile
from typing import NamedTuple

from nasclustergui.machines.details.model import MachineFacts, Software
from nasclustergui.machines.details.parse import release_order
from nasclustergui.machines.joining.model import ClockOffset

MAX_SKEW_SECONDS = 0.5  # beyond this, locks, leases and file times across machines become unreliable
WORKSTATION = ""  # stands for this workstation in place of a node name
# comparison rows that are not packages
SYSTEM = "system"
KERNEL = "kernel"
_KERNEL_VERSION_PART = re.compile(r"(rc|rpi)?\d")  # Raspberry Pi OS numbered its ABI as in 6.1.0-rpi7-rpi-v8.


@dataclass(frozen=True)
class VersionComparison:
    """The versions of one program, each mapped to the nodes that have it. The version "" means not installed."""

    name: str
    nodes_by_version: Mapping[str, tuple[str, ...]]

    @property
    def differs(self) -> bool:
        """Whether several versions are installed.

        Nodes without the program don't count, as they may have other roles.
        """
        return len([version for version in self.nodes_by_version if version]) > 1


def compare_versions(facts: Mapping[str, MachineFacts]) -> tuple[VersionComparison, ...]:
    """Compare the versions on all nodes: system and kernel first, then the packages by name."""
    by_node = {node: _installed_versions(node_facts.software) for node, node_facts in facts.items()}
    names = sorted({name for installed in by_node.values() for name in installed} - {SYSTEM, KERNEL})
    return tuple(_compare_program(name, by_node) for name in (SYSTEM, KERNEL, *names))


def _installed_versions(software: Software) -> dict[str, str]:
    return {SYSTEM: software.os_name, KERNEL: software.kernel, **software.packages}


def _compare_program(name: str, by_node: Mapping[str, Mapping[str, str]]) -> VersionComparison:
    nodes_by_version: dict[str, list[str]] = {}
    for node, installed in by_node.items():
        nodes_by_version.setdefault(installed.get(name, ""), []).append(node)
    ordered = sorted(nodes_by_version.items(), key=lambda item: (not item[0], -len(item[1]), item[0]))
    return VersionComparison(name, {version: tuple(nodes) for version, nodes in ordered})


def newer_kernel(software: Software) -> str:
    """Return an installed kernel of the same flavour that is newer than the running one, or "".

    This includes an update that kept the release name and changed only the package version.
    """
    flavour = _kernel_flavour(software.kernel)
    same_flavour = [release for release in software.kernels if _kernel_flavour(release) == flavour]
    newest = max(same_flavour, key=release_order, default="")
    if newest and release_order(newest) > release_order(software.kernel):
        return newest
    packages = software.kernel_packages
    package = packages.get(software.kernel) or packages.get(f"{software.kernel}-unsigned")
    if package and software.kernel_version and package != software.kernel_version:
        return f"{software.kernel} ({package})"
    return ""


def _kernel_flavour(release: str) -> str:
    """Return the flavour of a kernel release, e.g. "cloud-amd64" for "6.1.0-18-cloud-amd64"."""
    return "-".join(dropwhile(_KERNEL_VERSION_PART.match, release.split("-")))


@dataclass(frozen=True)
class ClockSkew:
    """The offset of a clock from the median: `seconds_ahead` ± `uncertainty`.

    `name` is a node or WORKSTATION.
    """

    name: str
    seconds_ahead: float
    uncertainty: float

    @property
    def is_excessive(self) -> bool:
        """Whether the offset exceeds MAX_SKEW_SECONDS even after subtracting the measurement error."""
        return abs(self.seconds_ahead) - self.uncertainty > MAX_SKEW_SECONDS


def clock_skews(clocks: Mapping[str, ClockOffset]) -> tuple[ClockSkew, ...]:
    """Compare each node's clock and this workstation's with their median, to show which one is wrong.

    With an even number of clocks, the middle one that is closer to this workstation's is used.
    """
    all_clocks = {WORKSTATION: ClockOffset(seconds_ahead=0.0, uncertainty=0.0), **clocks}
    ordered = sorted(clock.seconds_ahead for clock in all_clocks.values())
    middle = {ordered[(len(ordered) - 1) // 2], ordered[len(ordered) // 2]}
    median = min(middle, key=abs)
    error = min(clock.uncertainty for clock in all_clocks.values() if clock.seconds_ahead == median)
    return tuple(
        ClockSkew(name, clock.seconds_ahead - median, clock.uncertainty + error) for name, clock in all_clocks.items()
    )


class ClockDifference(NamedTuple):
    seconds: float
    uncertainty: float
    node_ahead: str
    node_behind: str


def largest_clock_difference(clocks: Mapping[str, ClockOffset]) -> ClockDifference | None:
    """Return the difference between the two clocks that are furthest apart, or None if there are fewer than two."""
    if len(clocks) < 2:
        return None
    ahead = max(clocks, key=lambda name: clocks[name].seconds_ahead)
    behind = min(clocks, key=lambda name: clocks[name].seconds_ahead)
    first = clocks[ahead]
    last = clocks[behind]
    return ClockDifference(
        seconds=first.seconds_ahead - last.seconds_ahead,
        uncertainty=first.uncertainty + last.uncertainty,
        node_ahead=ahead,
        node_behind=behind,
    )
