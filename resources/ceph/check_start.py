"""Check whether Ceph's daemons on this node could start again. Changes nothing, and prints no key.

Usage: check_start.py reboot|restart SECONDS FSID BOOT_UNITS DAEMON…, with names such as osd.1, mon.a or rgw.a.
SECONDS is the time for the queries about pools and certificates.
BOOT_UNITS are the units that a boot starts, separated by spaces. Standard input is a JSON object with the pools that
each daemon must be able to read and write.
Prints a JSON list with an entry for each daemon: "daemon", "logged_in", and "faults" as pairs of kind and evidence.
The entry of a gateway that could be logged in as also has "missing_tls_files", the certificate and key files that its
next start would lack, or null if unknown, and "frontends", its next rgw_frontends. For a reboot, it has "zone", the
zone that it would join. If the query for it has failed, that is empty, and "zone_error" is "timeout" or the error.
"unchecked" names the pools and certificates about which Ceph gave no clear answer.
"""

import errno
import json
import os
import re
import ssl
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

LOGIN_TIMEOUT = 6  # Seconds
# In Ceph 18, radosgw gives its main thread the name of a worker.
GATEWAY_NAMES = ("radosgw", "notif-worker0")
ZONE_TIMEOUT = 20  # For all queries about one gateway's zone
ABSENT_OBJECT = "nascluster-absent-object"
STORED_PREFIX = "config://"
ROOT_POOL = ".rgw.root"
ID_OFFSET = 10  # In an object that holds only an ID: two versions, the length of the record and that of the ID
DEFAULT_MIN_FREE_PERCENT = 5
KEY_ERRORS = (errno.EACCES, errno.EPERM)
UNIT_PREFIXES = {"rgw": ("ceph-radosgw@rgw.", "ceph-radosgw@")}
DATA_FILES = {"osd": ("fsid", "whoami"), "mon": ("store.db/CURRENT",)}
DEVICE_LINKS = ("block", "block.db", "block.wal")


def run(*argv):
    return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False)


def read_text(path):
    try:
        with open(path, errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def last_error(result):
    return result.stderr.strip().rpartition("\n")[2]


def packaged_process(kind, name):
    """Return the process ID and instance name of a daemon that runs from the packages' own unit, or None."""
    for prefix in UNIT_PREFIXES.get(kind, (f"ceph-{kind}@",)):
        unit = prefix + name
        process_id = run("systemctl", "show", "--property=MainPID", "--value", "--", unit).stdout.strip()
        if read_text(f"/proc/{process_id}/comm").strip() in (f"ceph-{kind}", *GATEWAY_NAMES):
            return process_id, unit.partition("@")[2]
    return None


def configuration_options(process_id):
    """Return the options with which the running daemon has chosen its configuration file."""
    words = read_text(f"/proc/{process_id}/cmdline").replace("=", "\0").split("\0")
    options = []
    for index, word in enumerate(words[:-1]):
        if word in ("--cluster", "--conf", "-c", "--keyring"):
            options += words[index : index + 2]
    for variable in read_text(f"/proc/{process_id}/environ").split("\0"):
        if variable.startswith("CEPH_CONF="):
            options += ["--conf", variable.partition("=")[2]]
    return options


def can_access(process_id, path, mode):
    """Return whether the user of the process may read or write a file."""
    status = dict(line.partition(":")[::2] for line in read_text(f"/proc/{process_id}/status").splitlines())
    child = os.fork()
    if not child:
        try:
            os.setgroups([int(group) for group in status["Groups"].split()])
            os.setgid(int(status["Gid"].split()[1]))
            os.setuid(int(status["Uid"].split()[1]))
            os._exit(0 if os.access(path, mode) else 1)
        finally:
            os._exit(0)
    return not os.waitpid(child, 0)[1]


def is_rebuilt_at_boot(directory):
    """Return whether it is the tmpfs that ceph-volume fills from the OSD's disk."""
    mounts = (line.split() for line in read_text("/proc/mounts").splitlines())
    return any(fields[1:3] == [os.path.realpath(directory), "tmpfs"] for fields in mounts)


def activates_itself(osd_id):
    return "activate" in run("systemctl", "show", "--property=ExecStartPre", "--", f"ceph-osd@{osd_id}.service").stdout


def device_links(directory):
    return [path for path in (os.path.join(directory, name) for name in DEVICE_LINKS) if os.path.lexists(path)]


def file_faults(paths, process_id=None, mode=os.R_OK):
    for path in paths:
        if not os.path.exists(path) or (os.path.isfile(path) and not os.path.getsize(path)):
            yield "missing", f"{path} ({os.readlink(path)})" if os.path.islink(path) else path
        elif process_id and not can_access(process_id, path, mode):
            yield "permission", path


def data_faults(kind, directory, process_id):
    paths = [os.path.join(directory, name) for name in DATA_FILES.get(kind, ())]
    devices = []
    if kind == "osd" and read_text(os.path.join(directory, "type")).strip() not in ("filestore", "memstore"):
        devices = sorted({os.path.join(directory, "block"), *device_links(directory)})
    return [*file_faults(paths, process_id), *file_faults(devices, process_id, os.R_OK | os.W_OK)]


def space_faults(directory, settings):
    """A starting monitor compares its free space with the limit in ceph.conf, not with the one in its database."""
    if not os.path.isdir(directory):
        return []
    space = os.statvfs(directory)
    limit = int(settings.get("mon_data_avail_crit", DEFAULT_MIN_FREE_PERCENT))
    return [("space", directory)] if space.f_blocks and 100 * space.f_bavail // space.f_blocks <= limit else []


def check_packaged(kind, process_id, instance, *, is_reboot):
    """Return the faults, and the command that logs in as the daemon would, or None."""
    entity = f"client.{instance}" if kind == "rgw" else f"{kind}.{instance}"
    options = [*configuration_options(process_id), "--admin-socket=", "--log-file="]
    program = os.readlink(f"/proc/{process_id}/exe").replace(" (deleted)", "")
    faults = list(file_faults([program]))
    result = run("ceph-conf", "--name", entity, *options, "--dump-all")
    if result.returncode:
        return [*faults, ("configuration", last_error(result))], None
    settings = dict(line.partition(" = ")[::2] for line in result.stdout.splitlines())
    directory = settings[f"{kind}_data"]
    is_rebuilt = kind == "osd" and is_rebuilt_at_boot(directory) and (is_reboot or activates_itself(instance))
    faults += file_faults(device_links(directory)) if is_rebuilt else data_faults(kind, directory, process_id)
    if kind == "mon":
        faults += space_faults(directory, settings)
    if settings.get("auth_cluster_required") == "none":
        return faults, ["rados", "--name", entity, *options]
    # `ceph-conf` lists several places by default, whereas a daemon looks in its data directory.
    is_configured = "," not in settings["keyring"] and kind != "mon"
    keyring = settings["keyring"] if is_configured else os.path.join(directory, "keyring")
    if kind == "rgw" and not os.path.exists(keyring):
        keyring = next(filter(os.path.exists, settings["keyring"].split(",")), keyring)
    # A gateway reads its key before it gives up root's privileges.
    if key_faults := list(file_faults([keyring], None if kind == "rgw" else process_id)):
        return faults if is_rebuilt else faults + key_faults, None
    return faults, ["rados", "--name", "mon." if kind == "mon" else entity, *options, "--keyring", keyring]


def check_cephadm(kind, directory):
    """Check the files that cephadm's unit needs. It recreates an OSD's links from the disk at each start."""
    names = ("config", "unit.run", *(() if kind == "osd" else ("keyring", *DATA_FILES.get(kind, ()))))
    faults = list(file_faults([os.path.join(directory, name) for name in names]))
    if kind == "mon":
        config = read_text(os.path.join(directory, "config"))
        limits = re.findall(r"^\s*mon.data.avail.crit\s*=\s*(\d+)", config, re.MULTILINE)
        faults += space_faults(directory, {"mon_data_avail_crit": limits[-1]} if limits else {})
    return faults


def active_units(patterns):
    lines = run(
        "systemctl", "list-units", "--state=active", "--plain", "--full", "--no-legend", *patterns
    ).stdout.splitlines()
    return [line.split()[0] for line in lines if line.strip()]


def missing_osd_unit(osd_id, is_enabled, at_boot):
    """Return the unit that must be enabled for an OSD to start at boot, or None.

    ceph-volume, which Proxmox VE uses too, has a unit for each OSD that fills its directory and starts it directly.
    """
    unit = f"ceph-osd@{osd_id}.service"
    directory = f"/var/lib/ceph/osd/ceph-{osd_id}"
    # The UUID matters, because a replaced disk can leave a unit with the same ID behind.
    instance = f"{osd_id}-{read_text(f'{directory}/fsid').strip()}"
    if any(name.startswith((f"ceph-volume@lvm-{instance}", f"ceph-volume@simple-{instance}")) for name in at_boot):
        return None
    needs_activation = is_rebuilt_at_boot(directory) and packaged_process("osd", osd_id)
    if needs_activation and not activates_itself(osd_id):
        return f"ceph-volume@lvm-{instance}.service"
    if not is_enabled:
        return unit
    return None if unit in at_boot else "ceph-osd.target"


def autostart_faults(fsid, at_boot):
    """Yield each running daemon that no boot would start, with the unit to enable.

    Enabling a daemon only links it to one of Ceph's targets, which can be disabled itself. cephadm's containers are
    started by such units too, not by Docker or Podman.
    """
    patterns = [f"ceph-{name}@*.service" for name in (fsid, "mon", "mgr", "osd", "mds", "radosgw")]
    for unit in active_units(patterns) if at_boot else ():
        template, _at, instance = unit[: -len(".service")].partition("@")
        kind = template[len("ceph-") :]
        daemon = instance if kind in (fsid, "radosgw") else f"{kind}.{instance}"
        file_state = run("systemctl", "is-enabled", "--", unit).stdout.strip()
        if kind == "osd":
            missing = unit if file_state == "masked" else missing_osd_unit(instance, file_state == "enabled", at_boot)
            if missing:
                yield daemon, missing
        elif file_state != "enabled":
            if kind == fsid:  # The check of the node itself covers the units of daemons outside containers.
                yield daemon, unit
        elif unit not in at_boot:
            yield daemon, f"{template}.target"


def start_login(command):
    argv = [*command, "--no-mon-config", f"--client-mount-timeout={LOGIN_TIMEOUT}", "lspools"]
    return subprocess.Popen(
        argv, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, errors="replace"
    )


def login_faults(process):
    try:
        errors = process.communicate(timeout=LOGIN_TIMEOUT + 2)[1]
    except subprocess.TimeoutExpired:
        process.kill()
        return [("no-monitor", "")]
    if not process.returncode:
        return []
    if any(os.strerror(code) in errors for code in KEY_ERRORS):
        return [("key", "")]
    if os.strerror(errno.ETIMEDOUT) in errors or "timed out" in errors:
        return [("no-monitor", "")]
    return [("configuration", errors.strip().rpartition("\n")[2])]


def zone_options(process_id):
    """Return the options with which the running gateway has chosen its realm, zonegroup and zone."""
    words = read_text(f"/proc/{process_id}/cmdline").replace("=", "\0").split("\0")
    indexes = (index for index, word in enumerate(words[:-1]) if re.match(r"--rgw[-_](realm|zone)", word))
    return [f"{words[index]}={words[index + 1]}" for index in indexes]


def query(argv, ends_at):
    """Return the output. Raises OSError or SubprocessError."""
    timeout = max(0.1, ends_at - time.monotonic())
    result = subprocess.run(
        argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", timeout=timeout, check=True
    )
    return result.stdout


def read_id(login_options, name, ends_at):
    """Return the ID that an object of the gateways' root pool refers to."""
    return query(["rados", *login_options, f"--pool={ROOT_POOL}", "get", name, "-"], ends_at)[ID_OFFSET:]


def zone_settings(login_options, process_id, ends_at):
    """Return the gateway's settings by name. Its command line overrides ceph.conf, and that the monitors' database."""
    entity = login_options[login_options.index("--name") + 1]
    stored = json.loads(query(["ceph", *login_options, "config", "get", entity, "--format=json"], ends_at))
    settings = {name: entry["value"] for name, entry in stored.items()}
    in_file = (line.partition(" = ") for line in run("ceph-conf", *login_options, "--dump-all").stdout.splitlines())
    settings.update({name: value for name, _equals, value in in_file if value})
    in_arguments = (option.partition("=") for option in zone_options(process_id))
    settings.update({name[2:].replace("-", "_"): value for name, _equals, value in in_arguments})
    return settings


def next_zone(login_options, process_id):
    """Ask for the zone with the gateway's name and settings. Without rgw_zone, that is its realm's current default.

    Return only the name, since the answer contains the zone's system key.
    """
    ends_at = time.monotonic() + ZONE_TIMEOUT
    admin = ["radosgw-admin", *login_options, *zone_options(process_id)]
    settings = zone_settings(login_options, process_id, ends_at)
    realm, realm_id = settings.get("rgw_realm"), settings.get("rgw_realm_id")
    if (realm or realm_id) and not (settings.get("rgw_zone") or settings.get("rgw_zone_id")):
        # In Ceph 18, "zone get" may answer for the default realm.
        realm_id = realm_id or read_id(login_options, f"realms_names.{realm}", ends_at)
        admin.append("--zone-id=" + read_id(login_options, f"default.zone.{realm_id}", ends_at))
    return json.loads(query([*admin, "zone", "get"], ends_at))["name"]


def zone_report(login_options, process_id):
    try:
        return {"zone": next_zone(login_options, process_id)}
    except subprocess.TimeoutExpired:
        return {"zone": "", "zone_error": "timeout"}
    except subprocess.CalledProcessError as error:
        return {"zone": "", "zone_error": last_error(error)}
    except (OSError, ValueError, KeyError) as error:
        return {"zone": "", "zone_error": str(error)}


def next_frontends(login_options, process_id, ends_at):
    """Return rgw_frontends. The gateway's command line overrides ceph.conf, and that the monitors' database."""
    if match := re.search(r"\0--rgw[-_]frontends[=\0]([^\0]*)", read_text(f"/proc/{process_id}/cmdline")):
        return match[1]
    if in_file := run("ceph-conf", *login_options, "--lookup", "rgw_frontends").stdout.strip():
        return in_file
    entity = login_options[login_options.index("--name") + 1]
    return query(["ceph", *login_options, "config", "get", entity, "rgw_frontends"], ends_at)


def tls_sources(frontends):
    """Yield the certificate and the key of each frontend with TLS."""
    for frontend in frontends.split(","):
        options = dict(word.partition("=")[::2] for word in frontend.split())
        if "ssl_port" in options or "ssl_endpoint" in options:
            yield options.get("ssl_certificate", ""), options.get("ssl_private_key", "")


def missing_tls_files(frontends):
    """A gateway reads these files as root. Without a key file, it takes the key from the certificate's file."""
    missing = []
    for certificate, key in tls_sources(frontends):
        paths = [certificate] if "PRIVATE KEY" in read_text(certificate) else [certificate, key]
        missing += [path for path in paths if path.startswith("/") and "$" not in path and not read_text(path)]
    return missing


def is_usable_pem(text):
    """Let OpenSSL load a certificate with its key, which stays in memory."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with open(os.memfd_create("pem"), "w", errors="replace") as file:
        file.write(text)
        file.flush()
        try:
            context.load_cert_chain(f"/proc/self/fd/{file.fileno()}", password="")
        except ssl.SSLError:
            return False
    return True


def read_pem(login_options, source, ends_at):
    """Read a file, or an entry of the config-key store with the gateway's key. Raises OSError or SubprocessError."""
    if source.startswith(STORED_PREFIX):
        return query(["ceph", *login_options, "config-key", "get", source[len(STORED_PREFIX) :]], ends_at)
    return read_text(source)


def check_tls(report, login_options, process_id, ends_at):
    try:
        frontends = next_frontends(login_options, process_id, ends_at)
    except (OSError, subprocess.SubprocessError):
        report["missing_tls_files"] = None
        return
    report["frontends"] = frontends.strip()
    report["missing_tls_files"] = missing_tls_files(frontends)
    for certificate, key in () if report["missing_tls_files"] else tls_sources(frontends):
        if certificate.startswith(("/", STORED_PREFIX)) and "$" not in certificate + key:
            check_certificate(report, login_options, certificate, key, ends_at)


def check_certificate(report, login_options, certificate, key, ends_at):
    name = certificate.removeprefix(STORED_PREFIX)
    try:
        text = read_pem(login_options, certificate, ends_at)
        if "PRIVATE KEY" not in text:
            if not key and "-----END CERTIFICATE" in text:
                return  # The key has a default place, whose name depends on the realm.
            text += "\n" + read_pem(login_options, key, ends_at)
    except (OSError, subprocess.SubprocessError) as error:
        status = getattr(error, "returncode", None)
        if status in KEY_ERRORS:
            report["faults"].append(("capability", name))
        elif status == errno.ENOENT:
            report["faults"].append(("certificate", name))
        else:
            report["unchecked"].append(name)
        return
    if not is_usable_pem(text):
        report["faults"].append(("unusable-certificate", name))


def check_pool(report, login_options, pool, ends_at):
    """Read and delete an object that does not exist. The OSD checks the key's capabilities first."""
    for operation in (["stat"], ["rm", "--force-full"]):
        try:
            query(["rados", *login_options, f"--pool={pool}", *operation, ABSENT_OBJECT], ends_at)
        except (OSError, subprocess.SubprocessError) as error:
            message = last_error(error) if isinstance(error, subprocess.CalledProcessError) else ""
            if any(os.strerror(code) in message for code in KEY_ERRORS):
                report["faults"].append(("capability", pool))
                return
            if os.strerror(errno.ENOENT) not in message:
                report["unchecked"].append(pool)
                return


def main(fsid, at_boot, daemons, pools, *, is_reboot, time_limit):
    reports = []
    logins = []
    gateways = []
    for daemon in daemons:
        kind, _dot, name = daemon.partition(".")
        report = {"daemon": daemon, "logged_in": False, "faults": [], "unchecked": []}
        reports.append(report)
        if os.path.isdir(f"/var/lib/ceph/{fsid}/{daemon}"):
            report["faults"] = check_cephadm(kind, f"/var/lib/ceph/{fsid}/{daemon}")
        elif found := packaged_process(kind, name):
            report["faults"], command = check_packaged(kind, *found, is_reboot=is_reboot)
            if command:
                logins.append((report, command[1:], start_login(command)))
            if command and kind == "rgw":
                gateways.append((report, command[1:], found[0]))
    ends_at = time.monotonic() + time_limit
    threads = ThreadPoolExecutor()  # Only now, since `can_access` forks.
    zone_queries = [(report, threads.submit(zone_report, *login)) for report, *login in gateways if is_reboot]
    checks = [threads.submit(check_tls, *gateway, ends_at) for gateway in gateways]
    for daemon, unit in autostart_faults(fsid, at_boot):
        if daemon not in daemons:
            reports.append({"daemon": daemon, "logged_in": False, "faults": []})
        report = next(report for report in reports if report["daemon"] == daemon)
        report["faults"].append(("autostart", unit))
    for report, login_options, process in logins:
        report["logged_in"] = True
        faults = login_faults(process)
        report["faults"] += faults
        needed = () if faults else pools.get(report["daemon"], ())
        checks += [threads.submit(check_pool, report, login_options, pool, ends_at) for pool in needed]
    for report, zone_query in zone_queries:
        report.update(zone_query.result())
    for check in checks:
        check.result()
    sys.stdout.write(json.dumps(reports) + "\n")


if __name__ == "__main__":
    event, seconds, cluster_id, units, *names = sys.argv[1:]
    main(cluster_id, units.split(), names, json.load(sys.stdin), is_reboot=event == "reboot", time_limit=float(seconds))
