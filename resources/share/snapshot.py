"""Print a node's Samba configuration and accounts, as JSON.

Usage: snapshot.py config|config-and-bricks SECONDS [TEXT_OF_FOLDER_ACLS_PY]

A volume may hang, so only child processes touch one.
"""

import calendar
import fcntl
import glob
import json
import os
import re
import shutil
import subprocess
import sys
import time
import zlib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nascluster_node import glusterd, mounts
from nascluster_node.files import read_json
from nascluster_node.locks import try_to_lock
from samba_cache import GETDBPATH, ask_ctdb, ctdb_state, pack, run_changed
from samba_tools import TIMEOUT, read_lines, run, run_all

ACL_SCRIPT = "".join(sys.argv[3:])  # Without it, no permissions are read.
DIRECTORY_TIMEOUT = 5
WSDD_START_SECONDS = 15
IMPORTS = "/var/lib/nascluster-import"
CHANGE_LOG = "/var/log/samba/nascluster-changes"
MAIN_FILE = "/etc/samba/smb.conf"
REUSE_SECONDS = 300
# CTDB derives a database's ID from its name.
DATABASES = {"registry": 0x6CF2837D, "passdb": 0x3EF19640, "account_policy": 0x2CA251CF, "share_info": 0xC3078FBA}


def without_passwords(path):
    entries = (line.split(":") for line in read_lines(path))
    return [[entry[0], entry[2], entry[3]] for entry in entries if len(entry) > 3 and entry[2].isdigit()]


def volumes():
    """Read glusterd's files, because its command line would take the pool's lock."""
    groups = ("features.", "server.", "geo-replication.", "performance.")
    wanted = (*groups, "status=", "volume-id=", "auth.allow=", "auth.reject=")
    defaults = ["performance.write-behind=on", "performance.quick-read=on"]  # Later lines override them.
    defaults += ["features.cache-invalidation=off", "performance.cache-invalidation=off", "performance.open-behind=on"]
    found = {}
    for name in glusterd.read_volume_names():
        lines = map("=".join, read_settings(glusterd.volume_directory(name) / "info").items())
        found[name] = defaults + [line for line in lines if line.startswith(wanted)]
    return found


def read_settings(path):
    try:
        return glusterd.read_fields(path)
    except OSError:  # glusterd is deleting it.
        return {}


def volumes_with_previous_versions():
    """Return the volumes that have an activated, scheduled snapshot."""
    snapshots = map(read_settings, glusterd.STORE.glob("snaps/auto-*/*/info"))
    return sorted({snapshot.get("parent_volname", "") for snapshot in snapshots if snapshot.get("status") == "1"})


def rules_out_snapshots(mount):
    """Return whether a brick's file system is known to be neither ZFS nor on a thin logical volume."""
    if mount is None or mount.file_system == "zfs":
        return False
    if not shutil.which("lvs"):
        return True
    pool = run(f"lvs --noheadings -o pool_lv {mount.source}")
    return pool["status"] >= 0 and not pool["stdout"].strip()


def volumes_without_snapshot_support():
    """Check this node's bricks. `lvs` reads all disks, so a poll does not ask for this."""
    table = mounts.read_mounts()
    with ThreadPoolExecutor(8) as pool:
        verdicts = {
            brick: pool.submit(rules_out_snapshots, mounts.mount_containing(brick.real_path, table))
            for brick in glusterd.own_bricks(*glusterd.read_volumes())
        }
    return sorted({brick.volume for brick, verdict in verdicts.items() if verdict.result()})


def configuration_lines(path, ancestors=()):
    """Yield the file, number and text of each line of a Samba configuration file and of those that it includes."""
    for number, line in enumerate(read_lines(path), start=1):
        yield path, number, line
        included = re.match(r"\s*include\s*=\s*(/.*\S)", line, re.IGNORECASE)
        if included and included[1] not in (path, *ancestors):
            yield from configuration_lines(included[1], (path, *ancestors))


def rejected_line(errors):
    """Return what testparm rejects, with the file and line if they can be found. It names only the value."""
    loaded = re.search(r"Load smb config files from (.+)", errors)
    main_file = loaded[1] if loaded else MAIN_FILE
    if loaded and not os.path.exists(main_file):
        return {"message": f"{main_file}: No such file or directory"}
    complaint = re.search(r".*(?:invalid value '(.*)' for parameter '(.*)'|\((.*)\): value is not ).*", errors)
    if not complaint or "Error loading services" not in errors:
        return None
    value = complaint[1] or complaint[3] or ""
    name = (complaint[2] or "").replace(" ", "").lower()
    for path, number, line in configuration_lines(main_file):
        line_name, equals, line_value = line.partition("=")
        line_name = "".join(line_name.split()).lower()
        if equals and line_value.strip() == value and name in ("", line_name) and not line_name.startswith(("#", ";")):
            return {"message": complaint[0], "file": path, "line": number}
    return {"message": complaint[0]}


def vfs_modules(build_options):
    """Return the built-in and the installed modules, or none if their directory is unknown."""
    directory = re.search(r"MODULESDIR: (.+)", build_options)
    if not directory:
        return []
    installed = [os.path.basename(path)[: -len(".so")] for path in glob.glob(f"{directory[1]}/vfs/*.so")]
    return sorted(installed + re.findall(r"\bvfs_(\w+)", build_options))


def run_on_mount(mount_point, argv, timeout):
    """Return the command's output, or None if the mount does not respond.

    A process that waits for a hung mount cannot always be killed. It keeps the lock, so that no others pile up.
    """
    locked = ["flock", "--no-fork", f"/run/nascluster-probe-{zlib.crc32(os.fsencode(mount_point))}", *argv]
    process = subprocess.Popen(
        locked, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace"
    )
    try:
        return process.communicate(timeout=timeout)[0]
    except subprocess.TimeoutExpired:
        process.kill()
        return None


def probe_mount(mount_point, paths):
    """Return "TYPE FREE_BLOCKS BLOCKS", an error or None for each directory, and the permissions that can be read."""
    output = run_on_mount(mount_point, ["stat", "--file-system", "--format=%T %a %b", "--", *paths], DIRECTORY_TIMEOUT)
    if output is None:
        return dict.fromkeys(paths), {}
    outcomes = dict(zip(paths, output.split("\n")))
    acls = ACL_SCRIPT and run_on_mount(mount_point, ["python3", "-ISc", ACL_SCRIPT, *paths], TIMEOUT / 2)
    try:
        return outcomes, json.loads(acls or "{}")
    except ValueError:
        return outcomes, {}


def libgfapi_directories(configuration, table):
    """Yield where the node's mounts show the directories of the shares that use vfs_glusterfs."""
    sections = {
        name: dict(re.findall(r"\t(.*?) = ?(.*)", body))
        for name, body in re.findall(r"^\[(.*)\]\n((?:\t.*\n)*)", configuration, re.MULTILINE)
    }
    defaults = sections.pop("global", {})
    volume_mounts = [mount for mount in table if mount.file_system == mounts.GLUSTERFS]
    for name, own in sections.items():
        parameters = {**defaults, **own}
        path = parameters.get("path", "")
        if re.search(r"\bglusterfs\b", parameters.get("vfs objects", "")) and re.fullmatch(r"/[^%]+", path):
            for mount in volume_mounts:
                if mount.source.rpartition(":")[2].strip("/") == parameters.get("glusterfs:volume", name):
                    yield mount.path + path


def directories(configuration):
    """Probe the shares' directories, each mount separately. Paths with variables are left out."""
    table = mounts.read_mounts()
    by_mount = {}
    paths = re.findall(r"^\tpath = (/[^%\n]*)$", configuration, re.MULTILINE)
    for path in sorted({*paths, *libgfapi_directories(configuration, table)}):
        mount = mounts.mount_containing(path, table)
        by_mount.setdefault(mount.path.rstrip("/") if mount else "", []).append(path)
    with ThreadPoolExecutor(len(by_mount) or 1) as pool:
        results = list(pool.map(probe_mount, by_mount, by_mount.values()))
    return {
        "directories": {path: outcome for outcomes, _acls in results for path, outcome in outcomes.items()},
        "folder_acls": {path: acl for _outcomes, acls in results for path, acl in acls.items()},
    }


def has_passed(date):
    try:
        return calendar.timegm(time.strptime(date, "%a, %d %b %Y %H:%M:%S UTC")) < time.time()
    except ValueError:  # "never" or "0"
        return False


def account_details(listing):
    """Return the SID and full name of each account that pdbedit lists, and what has expired by the node's clock."""
    details = {}
    for block in re.split(r"^-+$", listing, flags=re.MULTILINE):
        fields = dict(re.findall(r"^(.+?): *(.*)", block, re.MULTILINE))
        if "Unix username" in fields:
            change_by = fields.get("Password must change", "")
            kickoff = fields.get("Kickoff time", "")
            details[fields["Unix username"]] = {
                "sid": fields.get("User SID", ""),
                "full_name": fields.get("Full Name", ""),
                "has_expired": has_passed(kickoff),
                "must_change": change_by == "0" or has_passed(change_by),
            }
    return details


def recycle_cleaner():
    """Return whether the timer that empties recycle bins is off, and the error of its last run."""
    units = run_all(
        timer="systemctl show --property=ActiveState,UnitFileState nascluster-recycle.timer",
        service="systemctl show --property=Result,InvocationID nascluster-recycle.service",
    )
    for result in units.values():
        if result["status"]:
            return {"error": result["stderr"].strip() or "systemctl failed"}
    properties = dict(re.findall(r"(\w+)=(.*)", units["timer"]["stdout"] + units["service"]["stdout"]))
    data = {"is_off": (properties.get("ActiveState"), properties.get("UnitFileState")) != ("active", "enabled")}
    if properties.get("Result", "success") != "success":
        log = run(f"journalctl --quiet --output=cat _SYSTEMD_INVOCATION_ID={properties.get('InvocationID')}")["stdout"]
        errors = [line for line in log.splitlines() if not re.search(r"deleted \d+ files older than", line)]
        data["error"] = errors[-1][:300] if errors else properties["Result"]
    return data


def change_collector():
    """Return the state of the change log, without starting a process."""
    lines = (line for _path, _number, line in configuration_lines(MAIN_FILE))
    reads_registry = r"\s*(include|config *backend)\s*=\s*registry"
    timer = "/etc/systemd/system/timers.target.wants/nascluster-changes.timer"
    is_enabled = os.path.exists(timer) and os.path.exists("/usr/local/lib/nascluster-changes/changes.py")
    collected = f"{CHANGE_LOG}/collected"
    last_run = os.path.getmtime(collected if os.path.exists(collected) else timer) if is_enabled else time.time()
    return {
        "is_enabled": is_enabled,
        "is_overdue": min(time.time() - last_run, time.monotonic()) > 3600,
        "lacks_copies": is_enabled and not os.path.exists("/usr/local/lib/nascluster-changes/change_copies.py"),
        "is_bypassed": smbd_lacks_file(f"{CHANGE_LOG}/samba.log"),
        "can_be_configured": any(re.match(reads_registry, line, re.IGNORECASE) for line in lines),
    }


def serves_versions():
    is_enabled = os.path.exists("/etc/systemd/system/multi-user.target.wants/nascluster-versions.service")
    return is_enabled and mounts.mount_at("/run/nascluster-versions") is not None


def lacks_bin_guard():
    """Return whether smbd runs, or would start, without the guard of the recycle bins."""
    if running_smbd() is None:
        return not os.path.exists("/usr/local/lib/nascluster-recycle/start_smbd.py")
    try:
        with open("/run/nascluster-bin-guard.lock") as lock:
            return try_to_lock(lock, fcntl.LOCK_EX)
    except OSError:
        return True


def running_smbd():
    """Return the folder of its main process in /proc, or None."""
    try:
        process = Path("/proc", Path("/run/samba/smbd.pid").read_text().strip())
        return process if (process / "comm").read_text().startswith("smbd") else None
    except OSError:
        return None


def smbd_lacks_file(path):
    """Return whether smbd is known to run without having the file open."""
    process = running_smbd()
    try:
        return process is not None and os.path.realpath(path) not in map(os.readlink, (process / "fd").iterdir())
    except OSError:
        return False


def announcer_states():
    """Return the states of the announcer and of its two daemons, or nothing if systemd does not tell."""
    units = "nascluster-announce nascluster-announce-wsd nascluster-announce-mdns"
    states = run(f"systemctl is-active {units}")["stdout"].split()
    if states[1:2] == ["active"] and wsdd_lacks_port():
        states[1] = "failed"
    return states


def wsdd_lacks_port():
    """wsdd2 keeps running if it cannot open its port."""
    unit = run("systemctl show --property=MainPID,ActiveEnterTimestampMonotonic nascluster-announce-wsd")
    values = dict(line.split("=") for line in unit["stdout"].split())
    if not values or time.monotonic() - int(values["ActiveEnterTimestampMonotonic"]) / 10**6 < WSDD_START_SECONDS:
        return False
    sockets = run("ss -lunp sport = :3702")["stdout"]  # It has a header unless ss fails.
    return bool(sockets) and f"pid={values['MainPID']}," not in sockets


def own_announcers():
    """Return the running services that announce the node under its own name."""
    units = ("avahi-daemon", "wsdd2", "wsdd", "wsdd-server")
    listing = run("systemctl list-units --plain --state=active " + " ".join(f"{unit}.service" for unit in units))
    return [unit for unit in units if f"{unit}.service" in listing["stdout"].split()]


def import_runs(directory):
    """Return an import's last run of each kind, oldest first. A run locks the directory while it lives."""
    fd = os.open(directory, os.O_DIRECTORY)
    try:
        fcntl.flock(fd, fcntl.LOCK_SH | fcntl.LOCK_NB)
        is_idle = True
    except BlockingIOError:
        is_idle = False
    records = (read_json(Path(directory, f"{kind}.json")) for kind in ("check", "copy", "verify"))
    runs = sorted(filter(None, records), key=lambda record: record["number"])
    os.close(fd)
    for record in runs if is_idle else runs[:-1]:
        if record["state"] == "running":
            record["cause"] = "interrupted"
    return runs


def last_failure(runs):
    cause = runs[-1].get("cause") if runs else None
    return None if cause == "cancelled" else cause


def import_status(runs, passes):
    if runs and runs[-1]["state"] == "running" and not runs[-1].get("cause"):
        return "stuck" if runs[-1].get("stuck_since") else "running"
    if last_failure(passes):
        return "failed"
    if last_failure(runs):
        return "check-failed"
    return "unfinished" if any(record["kind"] == "copy" for record in runs) else "nothing-copied"


def imports():
    """Return the unfinished imports, and those whose last pass or verification failed. No program is started."""
    unfinished = []
    failed = []
    for directory in map(os.path.dirname, sorted(glob.glob(f"{IMPORTS}/*/credentials"))):
        if settings := read_json(Path(directory, "settings.json")):
            runs = import_runs(directory)
            passes = [record for record in runs if record["kind"] != "check"]
            unfinished.append({"share": settings["share"], "status": import_status(runs, passes)})
            if cause := last_failure(passes):
                failed.append({"share": settings["share"], "cause": cause})
    return {"unfinished_imports": unfinished, "failed_imports": failed}


def unrepaired_imports():
    """Return the imports, finished or not, whose passes an earlier release has run. It left private folders open."""
    found = []
    for directory in map(os.path.dirname, sorted(glob.glob(f"{IMPORTS}/*/copy.json"))):
        settings = read_json(Path(directory, "settings.json"))
        if not settings or os.path.exists(f"{directory}/repaired.json"):
            continue
        survey = read_json(Path(directory, "survey.json")) or {}
        paths = [] if "restricted" in survey else survey.get("private_folders", [])
        if paths or settings["destination"]["has_windows_acls"]:
            folders = [
                "/".join(readable_name(name, settings["encoding"]) for name in path.split("/")) for path in paths
            ]
            found.append({"share": settings["share"], "folder": settings["folder"], "private_folders": folders})
    return found


def readable_name(name, encoding):
    raw = name.encode(errors="surrogateescape")
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return raw.decode(encoding, "replace").replace("\ufffd", "_")


def file_checksum(path):
    try:
        info = os.stat(path)
        return info.st_ino, info.st_mode, info.st_uid, zlib.crc32(Path(path).read_bytes())
    except (OSError, ValueError):
        return None


def tool_sources():
    """Return what the output of each of Samba's tools depends on. That is known only for CTDB's databases."""
    state = ctdb_state()
    replies = ask_ctdb(*((GETDBPATH, pack(number)) for number in DATABASES.values()))
    lines = [line for _path, _number, line in configuration_lines(MAIN_FILE)]
    is_indirect = any(re.match(r"\s*(include\s*=.*%|config\s*file)", line, re.IGNORECASE) for line in lines)
    if not (state and replies) or is_indirect:
        return {}
    paths = (b"" if status else path.rstrip(b"\0") for status, path in replies)
    registry, accounts, policy, share_acls = map(file_checksum, map(os.fsdecode, paths))
    if not (registry and accounts and any(re.match(r"\s*clustering\s*=\s*yes", line) for line in lines)):
        return {}
    program = file_checksum(shutil.which("smbd"))
    configuration = (state, program, lines, registry)
    return {
        "version": program,
        "build": program,
        "effective": configuration,
        "registry": configuration,
        "accounts": (configuration, accounts, policy, file_checksum("/etc/passwd"), file_checksum("/etc/group")),
        "share_acls": share_acls and (configuration, share_acls),
    }


def has_no_other_sources(outputs):
    has_includes = re.search(r"^\s*(include|config file) =", outputs["registry"]["stdout"], re.MULTILINE)
    return not has_includes and not re.search(r"passdb backend = (?!tdbsam$)", outputs["effective"]["stdout"], re.M)


def samba_outputs():
    lines = {
        "version": "smbd --version",
        "build": "smbd -b",
        "effective": "testparm -s",
        "registry": "net conf list",
        "accounts": "pdbedit -L -v",
        **({"share_acls": "sharesec --view-all"} if ACL_SCRIPT else {}),
    }
    tools = {name: (line, REUSE_SECONDS) for name, line in lines.items()}
    return run_changed(tool_sources, has_no_other_sources, **tools)


def config():
    os.environ["TZ"] = "UTC"  # For the dates of pdbedit
    data = {"users": without_passwords("/etc/passwd"), "groups": without_passwords("/etc/group"), "volumes": volumes()}
    logins = (line for line in read_lines("/etc/passwd") if line and not line.endswith(("/nologin", "/false")))
    data["users_with_shell"] = [line.partition(":")[0] for line in logins]
    data["versioned_volumes"] = volumes_with_previous_versions()
    data.update(imports(), unrepaired_imports=unrepaired_imports())
    data["name_services"] = [
        line for line in read_lines("/etc/nsswitch.conf") if line.startswith(("passwd:", "group:"))
    ]
    if shutil.which("smbd"):
        data["samba"] = run_all(
            addresses="hostname -I",
            journal="systemd-analyze cat-config systemd/journald.conf",
            unit="systemctl show --property=LogLevelMax smbd",
        )
        data["samba"].update(samba_outputs())
        logging = "\n".join(data["samba"].pop(name)["stdout"] for name in ("journal", "unit"))
        data["journal"] = dict(re.findall(r"^ *(Storage|MaxLevelStore|LogLevelMax) *= *(\S*)", logging, re.MULTILINE))
        data["addresses"] = data["samba"].pop("addresses")["stdout"].split()
        effective = data["samba"]["effective"]
        data["rejected"] = rejected_line(effective["stderr"]) if effective["status"] > 0 else None
        data["modules"] = vfs_modules(data["samba"].pop("build")["stdout"])
        data.update(directories(effective["stdout"]))
        if "nascluster:recycledays" in data["samba"]["registry"]["stdout"]:
            data["recycle_cleaner"] = recycle_cleaner()
        data["serves_versions"] = serves_versions()
        data["change_collector"] = change_collector()
        data["lacks_bin_guard"] = lacks_bin_guard()
        if "nascluster:announce" in effective["stdout"]:
            data["announcer"] = announcer_states()
            data["own_announcers"] = own_announcers()
        accounts = data["samba"]["accounts"]
        data["account_details"] = account_details(accounts["stdout"])
        wanted = ("Unix username:", "Account Flags:")
        accounts["stdout"] = "\n".join(line for line in accounts["stdout"].split("\n") if line.startswith(wanted))
        data["clustering"] = [line for line in read_lines(MAIN_FILE) if "clustering" in line.lower()]
    return data


def config_and_bricks():
    return {**config(), "without_snapshot_support": volumes_without_snapshot_support()}


PARTS = {"config": config, "config-and-bricks": config_and_bricks}
json.dump(PARTS[sys.argv[1]](), sys.stdout)
