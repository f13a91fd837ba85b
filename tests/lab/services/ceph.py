"""Lab service: Ceph from Debian's own units, with up to three monitors, one manager and an OSD on each node."""

import base64
import hashlib
import json
import struct
import uuid
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

from tests.lab import disks
from tests.lab.inside import in_node
from tests.lab.paths import LabError, node_address, node_name
from tests.lab.procs import wait_until
from tests.lab.roots import NodeOS
from tests.lab.service import Context, Service
from tests.lab.spec import Spec
from tests.lab.tree import OverlayTree

MONITORS = 3
MANAGER_NODE = 1
OSD_MB = Spec.osd_mb
START_SECONDS = 300
FSID = "5ca1ab1e-0000-4000-8000-00000000ceef"
INITIAL_KEYRING = "/etc/ceph/initial.keyring"
# Importing Python modules takes most of the manager's start, so it loads only those that cannot be switched off.
MANAGER_MODULES = frozenset({
    "balancer", "crash", "devicehealth", "orchestrator", "pg_autoscaler", "progress", "rbd_support", "status",
    "telemetry", "volumes",
})  # fmt: skip
CONFIGURATION = """\
[global]
fsid = {fsid}
mon_host = {monitors}
auth_allow_insecure_global_id_reclaim = false
osd_pool_default_size = {replicas}
osd_pool_default_pg_num = 8
osd_pool_default_pg_autoscale_mode = off
mon_data_avail_warn = 2
mon_data_avail_crit = 1
mon_clock_drift_allowed = 5
mon_warn_on_slow_ping_time = 60000
paxos_propose_interval = 0.1
mgr_stats_period = 2
mgr_initial_modules = status
mgr_disabled_modules = {disabled_modules}
ms_async_op_threads = 1

[osd]
osd_op_queue = wpq
osd_op_num_shards = 1
osd_op_num_threads_per_shard = 1
bluestore_cache_autotune = false
bluestore_cache_size = 134217728
bluestore_cache_trim_interval = 1
bluestore_fsck_on_mkfs = false
"""
GUEST_MEMORY = "osd_memory_target = 939524096\n"  # Otherwise the application refuses OSDs on so small a machine.
# The lab's keys have the old type, so with Ceph 20 it resembles an upgraded cluster.
UPGRADED_CIPHERS = ("--auth-allowed-ciphers=aes,aes256k", "--auth-service-cipher=aes", "--auth-preferred-cipher=aes")
# As the application's setup does on Debian 13
MODULE_WORKAROUND_SOURCE = Path(__file__).parents[3] / "resources/ceph/lazy_bcrypt.py"
MODULE_WORKAROUND = "/usr/share/ceph/mgr/bcrypt.py"
UNLIMITED_RESTARTS = "[Service]\nStartLimitInterval=0\n"  # the units allow only three starts in 30 minutes


def _keyring(entity: str, **capabilities: str) -> str:
    """Return a keyring for `entity`. Its key protects nothing and is the same in every lab."""
    secret = hashlib.sha256(entity.encode()).digest()[:16]
    header = struct.pack("<HQH", 1, 0, len(secret))  # AES, creation time, length
    lines = [f"[{entity}]", f"key = {base64.b64encode(header + secret).decode()}"]
    lines += [f'caps {daemon} = "allow {access}"' for daemon, access in capabilities.items()]
    return "\n".join(lines) + "\n"


ADMIN_KEYRING = _keyring("client.admin", mon="*", mgr="*", osd="*", mds="*")
MANAGER_KEYRING = _keyring(f"mgr.{node_name(MANAGER_NODE)}", mon="profile mgr", osd="*", mds="*")


def _osd_keyring(n: int) -> str:
    return _keyring(f"osd.{n - 1}", mon="profile osd", mgr="profile osd", osd="*")


def _osd_directory(n: int) -> str:
    return f"/var/lib/ceph/osd/ceph-{n - 1}"


def _monitor_addresses(spec: Spec) -> dict[str, str]:
    return {
        node_name(n): f"[v2:{node_address(n)}:3300,v1:{node_address(n)}:6789]" for n in spec.ceph_numbers[:MONITORS]
    }


def configuration(spec: Spec) -> str:
    """Return the lab's ceph.conf."""
    modules = {path.parent.name for path in (spec.system_root / "usr/share/ceph/mgr").glob("*/module.py")}
    template = CONFIGURATION + (GUEST_MEMORY if spec.guest_holders else "")
    return template.format(
        fsid=FSID,
        replicas=min(3, spec.ceph),
        monitors=",".join(_monitor_addresses(spec).values()),
        disabled_modules=",".join(sorted(modules - MANAGER_MODULES)),
    )


class Ceph(Service):
    """Node N runs osd.(N-1), with BlueStore on a disk of its own."""

    packages = ("ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds", "radosgw")
    programs = ("/usr/bin/ceph-mon", "/usr/bin/ceph-mgr", "/usr/bin/ceph-osd", "/usr/bin/ceph-mds", "/usr/bin/radosgw")

    def runs_on(self, spec: Spec, n: int) -> bool:
        return n in spec.ceph_numbers

    def install(self, context: Context, tree: OverlayTree) -> None:
        owner = tree.owner("ceph")
        tree.empty("/var/log/ceph", owner=owner)
        tree.enable("ceph.target")
        for daemon in ("mon", "mgr", "osd", "mds", "radosgw"):
            tree.directory(f"/var/lib/ceph/{daemon}", owner=owner)
            tree.enable(f"ceph-{daemon}.target")
            tree.write(f"/etc/systemd/system/ceph-{daemon}@.service.d/lab.conf", UNLIMITED_RESTARTS)
        if context.spec.system is NodeOS.DEBIAN13:
            tree.copy(MODULE_WORKAROUND_SOURCE, MODULE_WORKAROUND)

    def write_files(self, context: Context, tree: OverlayTree) -> None:
        spec = context.spec
        owner = tree.owner("ceph")
        tree.write("/etc/ceph/ceph.conf", configuration(spec))
        tree.write("/etc/ceph/ceph.client.admin.keyring", ADMIN_KEYRING, mode=0o600)
        keyrings = [_keyring("mon.", mon="*"), ADMIN_KEYRING, MANAGER_KEYRING, *map(_osd_keyring, spec.ceph_numbers)]
        tree.write(INITIAL_KEYRING, "".join(keyrings), mode=0o600, owner=owner)
        daemon_keyrings = {_osd_directory(context.n): _osd_keyring(context.n)}
        if context.n == MANAGER_NODE:
            daemon_keyrings[f"/var/lib/ceph/mgr/ceph-{node_name(MANAGER_NODE)}"] = MANAGER_KEYRING
        for directory, keyring in daemon_keyrings.items():
            tree.directory(directory, owner=owner)
            tree.write(f"{directory}/keyring", keyring, mode=0o600, owner=owner)

    def form_cluster(self, spec: Spec) -> None:
        with ThreadPoolExecutor(spec.ceph) as pool:
            list(pool.map(partial(_start_monitor, spec), spec.ceph_numbers[:MONITORS]))
            run_commands(spec, *(f"osd new {uuid.UUID(int=n)} {n - 1}" for n in spec.ceph_numbers))
            _run(spec, MANAGER_NODE, "systemctl", "enable", "--now", f"ceph-mgr@{node_name(MANAGER_NODE)}")
            list(pool.map(partial(_start_osd, spec), spec.ceph_numbers))
        wait_until_clean(spec)

    def healthy(self, spec: Spec) -> bool:
        status = _status(spec)
        return bool(
            status
            and len(status["quorum"]) == status["monmap"]["num_mons"]
            and status["mgrmap"]["available"]
            and status["osdmap"]["num_up_osds"] == status["osdmap"]["num_osds"]
            and status["pgmap"]["bytes_total"]
            and status["pgmap"]["num_pools"] == len(query(spec, "osd", "pool", "ls"))
            and all(group["state_name"] == "active+clean" for group in status["pgmap"]["pgs_by_state"])
        )


def _run(spec: Spec, n: int, *argv: str) -> str:
    return in_node(spec, n, *argv, timeout=START_SECONDS).stdout


def _start_monitor(spec: Spec, n: int) -> None:
    members = [word for member in _monitor_addresses(spec).items() for word in ("--addv", *member)]
    ciphers = UPGRADED_CIPHERS if spec.system is NodeOS.TESTING else ()
    _run(spec, n, "monmaptool", "--create", "--enable-all-features", "--fsid", FSID, *ciphers, *members, "/tmp/monmap")
    options = ("--monmap=/tmp/monmap", f"--keyring={INITIAL_KEYRING}", "--setuser=ceph", "--setgroup=ceph")
    _run(spec, n, "ceph-mon", "--mkfs", "--id", node_name(n), *options)
    _run(spec, n, "systemctl", "enable", "--now", f"ceph-mon@{node_name(n)}")


def _start_osd(spec: Spec, n: int) -> None:
    device = disks.add_blank(spec, n, spec.osd_mb)
    _run(spec, n, "chown", "ceph:ceph", device)
    _run(spec, n, "ln", "-s", device, f"{_osd_directory(n)}/block")
    options = (f"--osd-uuid={uuid.UUID(int=n)}", "--no-mon-config", "--setuser=ceph", "--setgroup=ceph")
    _run(spec, n, "ceph-osd", "--mkfs", "--id", str(n - 1), *options)
    _run(spec, n, "systemctl", "enable", "--now", f"ceph-osd@{n - 1}")


def _status(spec: Spec) -> Any:
    try:
        return query(spec, "status", "--connect-timeout=20")
    except LabError:
        return None


def query(spec: Spec, *words: str) -> Any:
    """Run a `ceph` command on the first node and return its parsed output."""
    return json.loads(_run(spec, 1, "ceph", "--format=json", *words))


def run_commands(spec: Spec, *commands: str) -> None:
    """Run several commands in one `ceph` process, whose start costs far more than a command."""
    result = in_node(spec, 1, "ceph", text="\n".join(commands) + "\n", timeout=START_SECONDS)
    if "Error" in result.stderr or "Invalid command" in result.stderr:
        raise LabError(f"ceph failed: {result.stderr}")


def wait_until_clean(spec: Spec) -> None:
    """Wait until all daemons are up and all placement groups are clean."""
    if not wait_until(partial(Ceph().healthy, spec), START_SECONDS, pause=3):
        raise LabError(f"Ceph did not become healthy: {_status(spec)}")


def add_sample_data(spec: Spec) -> None:
    """Create two pools with a few images, a snapshot and a clone."""
    for pool in ("vms", "backups"):
        run_commands(spec, f"osd pool create {pool} 8", f"osd pool application enable {pool} rbd")
    for command in (
        "create vms/debian-base --size 2G",
        "bench vms/debian-base --io-type write --io-size 4M --io-total 48M",
        "snap create vms/debian-base@release",
        "snap protect vms/debian-base@release",
        "clone vms/debian-base@release vms/web",
        "create vms/database --size 3G",
        "snap create vms/database@before-upgrade",
        "create backups/archive --size 1G",
    ):
        _run(spec, 1, "rbd", *command.split())
    wait_until_clean(spec)
