"""Parse the output of the HAProxy nodes and merge it into one state. No I/O."""

import csv
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.subsystems.balancer.certificates import parse_certificates
from nasclustergui.subsystems.balancer.commands import socket_hint
from nasclustergui.subsystems.balancer.document import MAX_CONFIG_BYTES, expand_variables
from nasclustergui.subsystems.balancer.following.read import parse_followers
from nasclustergui.subsystems.balancer.listeners import canonical_ip, host_part, parse_listening
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    Balancer,
    BalancerState,
    Certificate,
    Frontend,
    HaproxyLoad,
    HaproxyNode,
    PendingConfig,
    ServerStatus,
    Traffic,
)
from nasclustergui.subsystems.balancer.proxies import parse_balancers, parse_frontends
from nasclustergui.subsystems.balancer.vrrp_nodes import KeepalivedReading, parse_keepalived, virtual_ips

_STATUSES = {
    "UP": ServerStatus.UP,
    "NOLB": ServerStatus.NOLB,
    "DOWN": ServerStatus.DOWN,
    "DRAIN": ServerStatus.DRAIN,
    "MAINT": ServerStatus.MAINT,
    "no": ServerStatus.UNCHECKED,  # "no check"
}
ServerStats = Mapping[tuple[str, str], BackendServer]  # keyed by (section, server name or "BACKEND")
_CACHED_PARTS = ("file", "paths", "variables", "listening", "certificates", "links")
_FRONTEND_COLUMNS = {
    "sessions": "scur",
    "limit": "slim",
    "rate": "rate",
    "denied": "dreq",
    "request_errors": "ereq",
    "bytes_in": "bin",
    "bytes_out": "bout",
}


@dataclass(frozen=True)
class HaproxyReading:
    """The parsed output of one node.

    Attributes:
        version_marker: Passed to `commands.read` next time, so that the node omits unchanged parts.
        parts: The raw parts of the output, from which the next reading takes those that the node omits.
    """

    host: HaproxyNode
    version_marker: str
    stats: ServerStats
    keepalived: KeepalivedReading
    frontends: tuple[Frontend, ...] = ()
    certificates: tuple[Certificate, ...] = ()
    parts: Mapping[str, bytes] = field(default_factory=dict, repr=False)

    @property
    def baseline(self) -> str:
        """What the node needs to tell cheaply that nothing has changed since this reading; "" if it cannot."""
        return self.parts.get("baseline", b"").decode("utf-8", "replace")


def parse_reading(node: str, result: Result, previous: HaproxyReading | None = None) -> HaproxyReading:
    """Parse the output of `commands.read`.

    Omitted parts are taken from `previous`. Raise UnexpectedOutput if it is malformed.
    """
    parts, is_complete = _split_parts(result.stdout.encode("utf-8", "surrogateescape"))
    if result.status or not is_complete:
        raise unexpected_output_error(node, result)
    if previous and "unchanged" in parts:
        parts = {**previous.parts, **parts}
    stamp = parts.get("stamp", b"").decode("utf-8", "replace")
    if previous and previous.version_marker == stamp:
        parts = {name: part for name, part in previous.parts.items() if name in _CACHED_PARTS} | parts
    sections = {name: part.decode("utf-8", "replace") for name, part in parts.items() if name not in ("file", "vrrp")}
    # The part "said" is HAProxy's reply to `show info` and `show stat`.
    info, _blank, stat = sections.get("said", "").partition("\n\n")
    try:
        stats = parse_stats(stat.strip())
        frontends = _parse_frontend_stats(stat.strip())
        host = _parse_host(node, text=parts.get("file", b""), sections=sections, info=info, stats=stats)
        return HaproxyReading(
            replace(host, open_frontends=tuple(item.name for item in frontends if item.status in ("OPEN", "FULL"))),
            stamp,
            stats,
            parse_keepalived(parts),
            frontends=frontends,
            certificates=parse_certificates(node, sections.get("certificates", "")),
            parts=parts,
        )
    except (ValueError, csv.Error) as error:
        raise unexpected_output_error(node, result) from error


def _split_parts(raw: bytes) -> tuple[dict[str, bytes], bool]:
    """Split the output of read.pl into named parts. Also return whether all of the output was consumed."""
    parts = {}
    offset = 0
    while match := re.compile(rb"@(\w+) (\d+)\n").match(raw, offset):
        end = match.end() + int(match[2])
        parts[match[1].decode()] = raw[match.end() : end]
        offset = end + 1
    return parts, offset == len(raw)


def parse_stats(stat: str) -> ServerStats:
    """Parse the output of `show stat`."""
    rows = csv.reader(stat.removeprefix("# ").splitlines())
    columns = {name: number for number, name in enumerate(next(rows, ()))}
    return {
        (row[0], row[1]): _parse_server_row(row, columns)
        for row in rows
        if _is_complete_row(row, columns) and row[1] != "FRONTEND"
    }


def _is_complete_row(row: Sequence[str], columns: Mapping[str, int]) -> bool:
    return len(row) >= max(len(columns) - 1, 2)


def _parse_frontend_stats(stat: str) -> tuple[Frontend, ...]:
    head, *lines = stat.removeprefix("# ").splitlines() or [""]
    result = []
    for row in csv.DictReader([head, *(line for line in lines if ",FRONTEND," in line)]):
        numbers = {name: int(row.get(column) or 0) for name, column in _FRONTEND_COLUMNS.items()}
        numbers["requests"] = int(row.get("req_tot" if row.get("mode") == "http" else "stot") or 0)
        result.append(
            Frontend(
                row.get("pxname") or "", binds=(), mode=row.get("mode") or "", status=row.get("status") or "", **numbers
            )
        )
    return tuple(result)


def _parse_server_row(row: Sequence[str], columns: Mapping[str, int]) -> BackendServer:
    def text(name: str) -> str:
        return row[columns[name]] if columns.get(name, len(row)) < len(row) else ""

    def number(name: str) -> int:
        return int(text(name) or 0)

    return BackendServer(
        row[1],
        text("addr"),
        status=_STATUSES.get(text("status").partition(" ")[0], ServerStatus.NOT_LOADED),
        check_status=f"{text('check_status').removeprefix('* ')} {text('check_code')}".strip(),
        seconds_in_status=float(text("lastchg")) if text("lastchg") else None,
        weight=int(text("uweight") or text("weight")) if text("weight") else None,
        sessions=number("scur"),
        rate=number("rate"),
        errors=number("econ") + number("eresp"),
        requests=number("req_tot" if text("req_tot") else "stot"),  # `stot` also counts retries
        failed=number("hrsp_5xx"),
        bytes_in=number("bin"),
        bytes_out=number("bout"),
        response=number("ctime") + number("rtime"),
        queued=number("qcur"),
        queue_peak=number("qmax"),
        retries=number("wretr"),
        redispatches=number("wredis"),
        limit=number("slim"),
        downtime=number("downtime"),
        is_unresolved=text("status") == "MAINT (resolution)",
    )


def _parse_host(node: str, text: bytes, sections: Mapping[str, str], info: str, stats: ServerStats) -> HaproxyNode:
    """Build the node from its configuration `text`, the other parts of the output, and the reply to `show info`.

    Parts: "silent" is present if the stats socket did not reply, and is "hung" after a timeout. "written" is the
    configuration's modification time, "trial" describes a configuration that is pending confirmation, and "reverted"
    the last automatic rollback.
    """
    if reason := _limit_error(text, sections):
        return HaproxyNode(node, error=reason)
    variables = dict(line.split("=", 1) for line in sections.get("variables", "").splitlines() if "=" in line)
    if "silent" in sections:
        hint = _("Its log may show the reason: journalctl -u haproxy") if b"stats socket" in text else socket_hint()
        error = _("HAProxy is running on {node}, but its stats socket is not responding.").format(node=node)
        return HaproxyNode(
            node, error=f"{error} {hint}", raw_config=text, variables=variables, is_hung=sections["silent"] == "hung"
        )
    facts = dict(line.split(": ", 1) for line in info.splitlines() if ": " in line)
    version = re.search(r"\d+(\.\d+)+", facts.get("Version", sections.get("version", "")))
    session_rate = sum(row.rate for (_section, name), row in stats.items() if name == "BACKEND")
    load = (int(facts.get(name, 0)) for name in ("CurrConns", "Maxconn", "ConnRate", "Idle_pct"))
    return HaproxyNode(
        node,
        version=version[0] if version else "",
        running=bool(facts),
        uptime=float(facts["Uptime_sec"]) if "Uptime_sec" in facts else None,
        raw_config=text,
        needs_reload=0 < float(facts.get("Start_time_sec", 0)) < float(sections.get("written", 0)),
        pending_config=_parse_pending(sections.get("trial", "")),
        rollback_message=_rollback_reason(sections.get("reverted", "")),
        load=HaproxyLoad(session_rate, *load) if facts else None,
        config_files=tuple(sections.get("paths", "").splitlines()),
        variables=variables,
        lacks_admin_socket="readonly" in sections,
        listening_addresses=parse_listening(sections.get("listening", "")),
        service_followers=parse_followers(node, sections.get("followers", "")),
    )


def _limit_error(text: bytes, sections: Mapping[str, str]) -> str:
    """Return why the configuration exceeds a limit and is not parsed, or ""."""
    if "oversized" in sections:
        return _("The HAProxy configuration is larger than {limit} or has more than 1,000 files.").format(
            limit=format_size(MAX_CONFIG_BYTES)
        )
    try:
        parse_balancers(text)
    except InvalidInput as error:
        return str(error)
    return ""


def _parse_pending(text: str) -> PendingConfig | None:
    if not text.strip():
        return None
    since, expires_at, _sum, title = text.strip().split(" ", 3)
    return PendingConfig(title, float(since), float(expires_at))


def _rollback_reason(report: str) -> str:
    """Describe the two lines that the watchdog in haproxy_config.sh writes: its reason, and the change's title."""
    reason, _newline, title = report.strip().partition("\n")
    kind, _blank, names = reason.partition(" ")
    text = {
        "late": _("“{title}” was rolled back: it was not confirmed in time."),
        "lost": _("“{title}” was rolled back: it caused {names} to go down."),
        "silent": _("“{title}” was rolled back: HAProxy stopped responding."),
        "edited": _("“{title}” is no longer pending: someone else changed haproxy.cfg. The file is left as it is."),
    }.get(kind, "")
    return text.format(title=title, names=", ".join(names.split()))


def build_state(results: Mapping[str, HaproxyReading | NasError], nodes: Mapping[str, str]) -> BalancerState:
    """Merge the readings of all HAProxy nodes into a state. `nodes` maps IP addresses and host names to node names."""
    readings = {name: answer for name, answer in results.items() if isinstance(answer, HaproxyReading)}
    hosts = tuple(
        readings[name].host if name in readings else HaproxyNode(name, error=str(results[name])) for name in results
    )
    keepalived = {name: reading.keepalived for name, reading in readings.items()}
    links = {name: item.interface_addresses for name, item in keepalived.items()}
    node_by_ip = {ip.partition("/")[0]: name for name, item in links.items() for ips in item.values() for ip in ips}
    stats = {name: reading.stats for name, reading in readings.items() if reading.host.running}
    return BalancerState(
        hosts=hosts,
        balancers=tuple(_merge_balancers(hosts, stats, node_by_ip | dict(nodes))),
        virtual_ips=virtual_ips(keepalived),
        keepalived_configs={name: item.text for name, item in keepalived.items()},
        interface_addresses=links,
        vrrp_errors={name: item.unknown_reason for name, item in keepalived.items() if item.unknown_reason},
        frontends=tuple(_merge_frontends(hosts, [row for reading in readings.values() for row in reading.frontends])),
        certificates=tuple(certificate for reading in readings.values() for certificate in reading.certificates),
    )


def _expand_binds(binds: Sequence[str], host: HaproxyNode) -> tuple[str, ...]:
    return tuple(address for bind in binds for address in expand_variables(bind, host.variables).split(","))


def _merge_frontends(hosts: Sequence[HaproxyNode], rows: Sequence[Frontend]) -> Iterator[Frontend]:
    """Yield the configured frontends, then those that exist only at runtime."""
    by_name: dict[str, Frontend] = {}
    for host in hosts:
        for frontend in parse_frontends(host.raw_config):
            if frontend.name not in by_name:
                by_name[frontend.name] = replace(frontend, binds=_expand_binds(frontend.binds, host))
    for row in rows:
        known = by_name.get(row.name, Frontend(row.name, mode=row.mode))
        sums = {name: getattr(known, name) + getattr(row, name) for name in (*_FRONTEND_COLUMNS, "requests")}
        status = row.status if known.status in ("", "OPEN") else known.status
        by_name[row.name] = replace(known, status=status, **sums)
    return iter(by_name.values())


def _merge_balancers(
    hosts: Sequence[HaproxyNode], stats: Mapping[str, ServerStats], nodes: Mapping[str, str]
) -> Iterator[Balancer]:
    """Yield the configured load balancers, each as the first node defines it, then those that exist only at runtime.

    `stats` holds the statistics of the running nodes.
    """
    by_name: dict[str, Balancer] = {}
    variables: dict[str, Mapping[str, str]] = {}
    for host in hosts:
        for balancer in parse_balancers(host.raw_config):
            if balancer.name not in by_name:
                by_name[balancer.name] = replace(balancer, binds=_expand_binds(balancer.binds, host))
                variables[balancer.name] = host.variables
    running: dict[str, dict[str, None]] = {}
    for section, name in (key for node_stats in stats.values() for key in node_stats):
        running.setdefault(section, {})[name] = None
        if name == "BACKEND" and section not in by_name:
            by_name[section] = Balancer(section)
    for balancer in by_name.values():
        backends = _rows_by_node(stats, balancer.name, "BACKEND").values()
        configured_names = {"BACKEND", *(server.name for server in balancer.servers)}
        runtime_only = (BackendServer(name) for name in running.get(balancer.name, ()) if name not in configured_names)
        servers = tuple(
            _with_node(_merge_server(server, balancer.name, stats), variables.get(balancer.name, {}), nodes)
            for server in (*balancer.servers, *runtime_only)
        )
        downtime = max((backend.downtime for backend in backends), default=0)
        yield replace(balancer, servers=servers, downtime=downtime, **Traffic.sum_counters(backends))


def _rows_by_node(stats: Mapping[str, ServerStats], section: str, name: str) -> dict[str, BackendServer]:
    return {node: node_stats[section, name] for node, node_stats in stats.items() if (section, name) in node_stats}


def _merge_server(server: BackendServer, section: str, stats: Mapping[str, ServerStats]) -> BackendServer:
    """Merge a server's statistics. Its status is the one that most nodes report."""
    rows = _rows_by_node(stats, section, server.name)
    if not rows:
        return server
    majority = Counter(row.status for row in rows.values()).most_common(1)[0][0]
    others = {name: row.status for name, row in rows.items() if row.status is not majority}
    others |= {name: ServerStatus.NOT_LOADED for name in stats if name not in rows}
    representative = next(row for row in rows.values() if row.status is majority)
    zero_weight_nodes = tuple(name for name, row in rows.items() if row.weight == 0)
    return replace(
        representative,
        address=server.address or representative.address,
        resolved_address=representative.address,
        backup=server.backup,
        differing_statuses=others,
        is_unresolved=any(row.is_unresolved for row in rows.values()),
        zero_weight_hosts=zero_weight_nodes if len(zero_weight_nodes) < len(rows) else (),
        **Traffic.sum_counters(rows.values()),
    )


def _with_node(server: BackendServer, variables: Mapping[str, str], nodes: Mapping[str, str]) -> BackendServer:
    """Return the server with its node, looked up by its resolved address or else by the configured one."""
    address = expand_variables(server.address, variables)
    names = (host_part(server.resolved_address), host_part(address))
    node = next((nodes[name] for name in names if name in nodes), "")
    if not node and ":" in names[0]:
        node = nodes.get(canonical_ip(names[0]), "")
    if node == server.node and address == server.address:
        return server
    return replace(server, address=address, node=node)
