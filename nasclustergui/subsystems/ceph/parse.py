"""Turn the JSON answers of Ceph 16 to 20 into a state."""

import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime
from typing import Any

from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.addresses import (
    blocklist_address,
    blocklisted_addresses,
    gateway_listeners,
    ip_of,
    messenger_listeners,
)
from nasclustergui.subsystems.ceph.cephfs.model import BlocklistEntry
from nasclustergui.subsystems.ceph.crush import parse_rules
from nasclustergui.subsystems.ceph.crush_rule import CrushRule
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephHost,
    CephState,
    ClientIo,
    DaemonKind,
    HealthCheck,
    HealthStatus,
    Monitor,
    Osd,
    PlacementGroups,
    Pool,
    Recovery,
    ServiceDaemon,
)

QueryResults = Mapping[str, Any]  # The parsed answer to each query, such as "osd tree"

# A wrapper's messages can start with a bracket too, as in "[INFO]" or "[2026-01-31 12:00]".
_DOCUMENT_START = re.compile(r'^(?:\{|\[\s*[\[\]{"]|\[[-\d,\s]*\]\s*$)', re.MULTILINE)
_BARE_NON_NUMBER = re.compile(r'(?<=[^\\]":) ?-?(?:inf|nan)\b')  # Early 18.2 prints these in a pool's read_balance
_PERMANENT_FLAGS = frozenset({"sortbitwise", "recovery_deletes", "purged_snapdirs", "pglog_hardlimit"})
_ERASURE_POOL_TYPE = 3
_NO_OSD = 0x7FFFFFFF  # A missing shard in the acting set of an erasure-coded pool
_KIB = 1024
_CLIENT_ENTRY = re.compile(r".+:0/\d+")  # In the blocklist, daemons have a port.
# The flags of an MDS map
_NOT_JOINABLE = 1 << 0
_ALLOW_SNAPSHOTS = 1 << 1
_ALLOW_STANDBY_REPLAY = 1 << 5


@contextmanager
def translate_parse_errors() -> Iterator[None]:
    """Raise UnexpectedOutput if the block finds that an answer does not have the expected form."""
    try:
        yield
    except (LookupError, TypeError, ValueError, AttributeError, OverflowError, RecursionError) as error:
        hint = _("Ceph 16 to 20 is supported.")
        raise UnexpectedOutput(_("Ceph returned unexpected output."), hint=hint, details=repr(error)) from error


def parse_documents(output: str) -> list[Any]:
    """Parse consecutive JSON documents. Other lines, such as the messages of a wrapper, are skipped."""
    text = _BARE_NON_NUMBER.sub("null", output) if "read_balance" in output else output
    documents = []
    position = 0
    with translate_parse_errors():
        while start := _DOCUMENT_START.search(text, position):
            document, position = json.JSONDecoder().raw_decode(text, start.start())
            documents.append(document)
    return documents


def parse_document(output: str) -> Any:
    with translate_parse_errors():
        return parse_documents(output)[0]


class NodeLocator:
    """Finds the node of a daemon. An address or a host name that several nodes share identifies none of them."""

    def __init__(self, hosts: Sequence[CephHost]) -> None:
        self._nodes: dict[str, set[str]] = {}
        for host in hosts:
            short_name = (host.hostname or host.node).partition(".")[0]
            for identifier in (*host.addresses, short_name):
                self._nodes.setdefault(identifier, set()).add(host.node)

    def node_of(self, address: str, hostname: str = "") -> str:
        for identifier in (ip_of(address), hostname.partition(".")[0]):
            if len(nodes := self._nodes.get(identifier, ())) == 1:
                return next(iter(nodes))
        return ""


def parse_state(answers: QueryResults, hosts: tuple[CephHost, ...]) -> CephState:
    """Build the state without images. Without the manager's answers, all statistics are left unknown."""
    locator = NodeLocator(hosts)
    with translate_parse_errors():
        status = answers["status"]
        osd_map = answers["osd dump"]
        # The monitors keep repeating the last figures of a manager that is gone.
        has_statistics = "osd df" in answers
        totals = status["pgmap"] if has_statistics else {}
        usage = answers.get("df detail", answers["df"])
        rules = parse_rules(answers.get("osd crush rule dump", ()), answers["osd tree"]["nodes"])
        return CephState(
            fsid=status["fsid"],
            versions=tuple(sorted({banner.split()[2] for banner in answers["versions"]["overall"]})),
            uses_cephadm="cephadm" in status["mgrmap"].get("modules", ()),
            serves_metrics="prometheus" in status["mgrmap"].get("services", ()),
            health=HealthStatus(answers["health detail"]["status"]),
            checks=parse_checks(answers["health detail"]),
            flags=frozenset(osd_map["flags_set"]) - _PERMANENT_FLAGS,
            bucket_flags={name: frozenset(flags) for name, flags in osd_map["crush_node_flags"].items()},
            monitors=tuple(_monitors(answers["quorum_status"], locator)),
            daemons=(*_managers(answers, locator), *_metadata_servers(answers, locator), *_gateways(status, locator)),
            file_systems=tuple(_file_system(entry) for entry in answers["fs dump"]["filesystems"]),
            osds=tuple(_osds(answers, locator)),
            pools=tuple(_pools(osd_map, usage["pools"] if has_statistics else (), rules)),
            placement_groups=_placement_groups(answers["pg dump pgs_brief"]) if has_statistics else (),
            recovery=Recovery(
                degraded_objects=int(totals.get("degraded_objects", 0)),
                misplaced_objects=int(totals.get("misplaced_objects", 0)),
                objects_per_second=int(totals.get("recovering_objects_per_sec", 0)),
                bytes_per_second=int(totals.get("recovering_bytes_per_sec", 0)),
            ),
            client_io=ClientIo(
                read_bytes_per_second=int(totals.get("read_bytes_sec", 0)),
                write_bytes_per_second=int(totals.get("write_bytes_sec", 0)),
                read_iops=int(totals.get("read_op_per_sec", 0)),
                write_iops=int(totals.get("write_op_per_sec", 0)),
            ),
            hosts=hosts,
            crush_rules=tuple(rules.values()),
            blocklisted_addresses=blocklisted_addresses(osd_map),
            blocklisted_clients=tuple(_blocklisted_clients(osd_map)),
        )


def parse_checks(health: Any) -> tuple[HealthCheck, ...]:
    return tuple(
        HealthCheck(
            code=code,
            status=HealthStatus(check["severity"]),
            summary=check["summary"]["message"],
            details=tuple(detail["message"] for detail in check.get("detail", ())),
            muted=bool(check.get("muted")),
        )
        for code, check in health["checks"].items()
    )


def _monitors(quorum: Any, locator: NodeLocator) -> Iterator[Monitor]:
    for monitor in quorum["monmap"]["mons"]:
        name = monitor["name"]
        yield Monitor(
            name=name,
            node=locator.node_of(monitor["public_addr"], hostname=name),
            address=ip_of(monitor["public_addr"]),
            in_quorum=name in quorum["quorum_names"],
            is_leader=name == quorum["quorum_leader_name"],
            listeners=messenger_listeners(monitor["public_addrs"]),
        )


def _managers(answers: QueryResults, locator: NodeLocator) -> Iterator[ServiceDaemon]:
    manager_map = answers["mgr dump"]
    statuses = {standby["name"]: "standby" for standby in manager_map["standbys"]}
    modules = {standby["name"]: standby.get("available_modules", ()) for standby in manager_map["standbys"]}
    if manager_map["active_name"]:
        modules[manager_map["active_name"]] = manager_map.get("available_modules", ())
        statuses[manager_map["active_name"]] = "active" if manager_map["available"] else "starting"
    metadata = {entry["name"]: entry for entry in answers["mgr metadata"]}
    for name, status in sorted(statuses.items()):
        entry = metadata.get(name, {})
        node = locator.node_of(entry.get("addr", ""), entry.get("hostname", name))
        fails_on_bcrypt = any(map(_fails_on_bcrypt, modules[name]))
        yield ServiceDaemon(DaemonKind.MANAGER, name, node=node, status=status, fails_on_bcrypt=fails_on_bcrypt)


def _fails_on_bcrypt(module: Any) -> bool:
    """The balancer is always loaded. Unlike the dashboard, it imports no other package that is built with PyO3."""
    return module["name"] == "balancer" and "PyO3" in module.get("error_string", "")


def _metadata_servers(answers: QueryResults, locator: NodeLocator) -> Iterator[ServiceDaemon]:
    maps = (entry["mdsmap"] for entry in answers["fs dump"]["filesystems"])
    servers = [(mds_map["fs_name"], server) for mds_map in maps for server in mds_map["info"].values()]
    servers += [("", server) for server in answers["fs dump"]["standbys"]]
    for file_system, server in servers:
        yield ServiceDaemon(
            DaemonKind.METADATA_SERVER,
            server["name"],
            node=locator.node_of(server["addr"]),
            status=_metadata_server_status(server),
            file_system_or_zone=file_system,
            listeners=messenger_listeners(server["addrs"]),
            rank=int(server["rank"]) if file_system else None,
        )


def _metadata_server_status(server: Any) -> str:
    """Return its state. A dead server without a replacement stays "active" in the map, and is only marked as laggy."""
    return "laggy" if "laggy_since" in server else str(server["state"]).removeprefix("up:")


def _file_system(entry: Any) -> CephFileSystem:
    mds_map = entry["mdsmap"]
    statuses = [_metadata_server_status(server) for server in mds_map["info"].values()]
    return CephFileSystem(
        name=mds_map["fs_name"],
        pool_ids=(mds_map["metadata_pool"], *mds_map["data_pools"]),
        rank_count=max(1, len(mds_map["in"])),
        active_rank_count=sum(status in ("active", "stopping") for status in statuses),
        id=int(entry["id"]),
        max_mds=int(mds_map["max_mds"]),
        is_joinable=not mds_map["flags"] & _NOT_JOINABLE,
        damaged_ranks=tuple(map(int, mds_map["damaged"])),
        allows_snapshots=bool(mds_map["flags"] & _ALLOW_SNAPSHOTS),
        allows_standby_replay=bool(mds_map["flags"] & _ALLOW_STANDBY_REPLAY),
    )


def _blocklisted_clients(osd_map: Any) -> Iterator[BlocklistEntry]:
    for entry, expiry in sorted({**osd_map.get("blocklist", {}), **osd_map.get("range_blocklist", {})}.items()):
        if _CLIENT_ENTRY.fullmatch(entry):
            expires_at = datetime.fromisoformat(expiry).timestamp()
            yield BlocklistEntry(blocklist_address(entry), expires_at, is_range=entry.startswith("cidr:"))


def _gateways(status: Any, locator: NodeLocator) -> Iterator[ServiceDaemon]:
    for key, gateway in status["servicemap"]["services"].get("rgw", {}).get("daemons", {}).items():
        if key != "summary":
            metadata = gateway["metadata"]
            yield ServiceDaemon(
                DaemonKind.GATEWAY,
                metadata.get("id", key),
                node=locator.node_of(gateway["addr"], metadata.get("hostname", "")),
                file_system_or_zone=metadata.get("zone_name", ""),
                listeners=tuple(dict.fromkeys(gateway_listeners(gateway["addr"], metadata))),
            )


def _osds(answers: QueryResults, locator: NodeLocator) -> Iterator[Osd]:
    crush_items = {item["id"]: item for item in answers["osd tree"]["nodes"]}
    parents = {child: item for item in crush_items.values() for child in item.get("children", ())}
    metadata_by_id = {entry["id"]: entry for entry in answers["osd metadata"]}
    usage_by_id = {entry["id"]: entry for entry in answers.get("osd df", {}).get("nodes", ()) if entry["kb"]}
    performance = answers.get("osd perf", {}).get("osdstats", {}).get("osd_perf_infos", ())
    latencies = {entry["id"]: int(entry["perf_stats"]["commit_latency_ms"]) for entry in performance}
    for entry in answers["osd dump"]["osds"]:
        osd_id = int(entry["osd"])
        crush_item = crush_items.get(osd_id, {})
        device_class = crush_item.get("device_class", "")
        location = _crush_location(osd_id, parents)
        metadata = metadata_by_id.get(osd_id, {})
        usage = usage_by_id.get(osd_id) if entry["up"] else None
        yield Osd(
            id=osd_id,
            node=locator.node_of(entry["public_addr"], metadata.get("hostname") or location.get("host", "")),
            host=location.get("host", ""),
            rack=location.get("rack", ""),
            is_up=bool(entry["up"]),
            is_in=bool(entry["in"]),
            crush_weight=float(crush_item.get("crush_weight", 0)),
            reweight=float(entry["weight"]),
            device_class=device_class,
            devices=tuple(f"/dev/{name}" for name in metadata.get("devices", "").split(",") if name),
            flags=frozenset(entry["state"]) - {"exists", "up"},
            inherited_flags=_inherited_flags(answers["osd dump"], location, device_class),
            uuid=entry["uuid"],
            size=int(usage["kb"]) * _KIB if usage else None,
            used=int(usage["kb_used"]) * _KIB if usage else None,
            pg_count=int(usage["pgs"]) if usage else None,
            latency_ms=latencies.get(osd_id) if entry["up"] else None,
            listeners=messenger_listeners(entry["public_addrs"]) if entry["up"] else (),
            cluster_listeners=messenger_listeners(entry["cluster_addrs"]) if entry["up"] else (),
            disk_id=_only_disk_id(metadata.get("device_ids", "")),
            disk_size=int(metadata.get("bluestore_bdev_size", 0)),
        )


def _only_disk_id(device_ids: str) -> str:
    """Ceph lists them as "sdb=ID,nvme0n1=ID"."""
    return "" if "," in device_ids else device_ids.partition("=")[2]


def _inherited_flags(osd_map: Any, location: Mapping[str, str], device_class: str) -> frozenset[str]:
    flags = set(osd_map["device_class_flags"].get(device_class, ()))
    for bucket in location.values():
        flags.update(osd_map["crush_node_flags"].get(bucket, ()))
    return frozenset(flags)


def _crush_location(item_id: int, parents: Mapping[int, Any]) -> dict[str, str]:
    """Return the names of the buckets above an item, by their type."""
    if (parent := parents.get(item_id)) is None:
        return {}
    return _crush_location(parent["id"], parents) | {parent["type"]: parent["name"]}


def _pools(osd_map: Any, usages: Sequence[Any], rules: Mapping[int, CrushRule]) -> Iterator[Pool]:
    usage_by_id = {entry["id"]: entry["stats"] for entry in usages}
    for pool in osd_map["pools"]:
        usage = usage_by_id.get(pool["pool"])
        is_erasure_coded = pool["type"] == _ERASURE_POOL_TYPE
        erasure_profile = osd_map["erasure_code_profiles"].get(pool["erasure_code_profile"], {})
        data_chunks = int(erasure_profile.get("k", pool["min_size"])) if is_erasure_coded else 1
        yield Pool(
            id=int(pool["pool"]),
            name=pool["pool_name"],
            size=int(pool["size"]),
            min_size=int(pool["min_size"]),
            is_erasure_coded=is_erasure_coded,
            data_chunks=data_chunks,
            erasure_code_profile=pool["erasure_code_profile"],
            pg_num=int(pool["pg_num_target"]),
            autoscale_mode=pool["pg_autoscale_mode"],
            applications=tuple(pool["application_metadata"]),
            flags=frozenset(pool["flags_names"].split(",")),
            quota_bytes=int(pool["quota_max_bytes"]),
            quota_objects=int(pool["quota_max_objects"]),
            stored=int(usage["stored"]) if usage else None,
            objects=int(usage["objects"]) if usage else None,
            max_available=_max_available(usage, data_chunks=data_chunks, size=int(pool["size"])) if usage else None,
            crush_rule=rules[pool["crush_rule"]].name if pool["crush_rule"] in rules else "",
            is_tiered=bool(pool["tiers"]) or pool["tier_of"] >= 0,
            has_snapshots=bool(pool["pool_snaps"]),
        )


def _max_available(usage: Any, *, data_chunks: int, size: int) -> int:
    """Return what fits with full redundancy. Ceph's own figure grows while copies are missing."""
    reported = int(usage["max_avail"])
    if "avail_raw" not in usage:  # Only `df detail` has it
        return reported
    return min(reported, int(usage["avail_raw"]) * data_chunks // size)


def _placement_groups(dump: Any) -> tuple[PlacementGroups, ...]:
    counts = Counter(
        (int(group["pgid"].partition(".")[0]), group["state"], tuple(sorted(group["acting"])))
        for group in dump.get("pg_stats", ())
    )
    return tuple(
        PlacementGroups(pool_id, states=frozenset(state.split("+")), acting=frozenset(acting) - {_NO_OSD}, count=count)
        for (pool_id, state, acting), count in sorted(counts.items())
    )
