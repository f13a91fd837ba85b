"""Load balancers as command-line tables and as JSON data."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count
from nasclustergui.subsystems.balancer.model import (
    Balancer,
    BalancerState,
    Certificate,
    Frontend,
    HaproxyNode,
    VirtualIp,
)
from nasclustergui.subsystems.balancer.objects import balancer_path


def to_json(item: Balancer | Certificate | Frontend | HaproxyNode | VirtualIp) -> dict[str, Any]:
    """Convert an object to a dict, without file contents and the fields that only plans need."""
    return {name: value for name, value in to_json_data(item).items() if name not in ("text", "variables", "listening")}


def print_status_tables(state: BalancerState | None, error: NasError | None, health: ObjectHealth) -> None:
    print_line()
    if state is None:
        print_line(_("Load balancers: unknown. {error}").format(error=error or ""))
    else:
        print_table(balancers_table(state.balancers, health))


def balancers_table(balancers: Sequence[Balancer], health: ObjectHealth) -> list[tuple[str, ...]]:
    headers = (_("Load balancer"), _("Address"), _("Mode"), _("Servers up"), _("Sessions"), _("Rate"), _("Errors"))
    rows: list[tuple[str, ...]] = [headers]
    for balancer in balancers:
        up = f"{len(balancer.serving_servers)}/{len(balancer.servers)}"
        rate = f"{format_count(balancer.rate)}/s"
        rows.append(
            (
                balancer.name,
                balancer.address or DASH,
                balancer.mode,
                up,
                format_count(balancer.sessions),
                rate,
                format_count(balancer.errors),
            )
        )
    return health.add_to_table(rows, [balancer_path(balancer.name) for balancer in balancers])


def servers_table(balancer: Balancer) -> list[tuple[str, ...]]:
    headers = (_("Server"), _("Address"), _("Status"), _("Check"), _("Sessions"), _("Errors"), _("Weight"))
    rows: list[tuple[str, ...]] = [headers]
    for server in balancer.servers:
        status = ", ".join((server.status, *(f"{node}: {other}" for node, other in server.differing_statuses.items())))
        numbers = map(format_count, (server.sessions, server.errors, server.weight))
        rows.append((server.name, server.address, status, server.check_status or DASH, *numbers))
    return rows
