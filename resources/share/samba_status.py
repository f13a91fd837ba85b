"""Print what every poll reads about Samba and CTDB, as JSON. Like `samba_tools.py`, it avoids slow imports.

Usage: samba_status.py status|sessions SECONDS
"""

import os
import sys
import time

from samba_cache import ctdb_state, run_changed
from samba_tools import read_lines, run, run_all

LISTENERS = "ss -Hltn sport = :445"
ENABLED_UNITS = "/etc/systemd/system/multi-user.target.wants"
VOLUME_DEFINITIONS = "/etc/nascluster-volumes"
REFERRALS = "/run/nascluster-referrals"
JSON_ESCAPES = {code: f"\\u{code:04x}" for code in range(32)} | str.maketrans({"\n": "\\n", '"': '\\"', "\\": "\\\\"})


def to_json(value):
    """Encode dictionaries, lists, strings and integers."""
    if isinstance(value, dict):
        return "{" + ",".join(f"{to_json(key)}:{to_json(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(to_json, value)) + "]"
    return f'"{value.translate(JSON_ESCAPES)}"' if isinstance(value, str) else str(value)


def process_names():
    return {pid: "".join(read_lines(f"/proc/{pid}/comm")) for pid in os.listdir("/proc") if pid.isdigit()}


def running_daemons(names):
    """Return which of smbd, ctdbd and winbindd run on the node itself, rather than in a container."""
    found = set()
    for pid, name in names.items():
        if name in ("smbd", "ctdbd", "winbindd") and name not in found:
            try:
                if os.path.samefile(f"/proc/{pid}/root", "/"):
                    found.add(name)
            except OSError:  # It has ended.
                continue
    return sorted(found)


def cache_options(words):
    options = {}
    for index, word in enumerate(words[:-1]):
        is_value_next = "=" not in word and not words[index + 1].startswith("--")
        option = f"{word}={words[index + 1]}" if is_value_next else word
        name, _equals, value = option.rpartition("=")
        if name == "--direct-io-mode" or (name.startswith("--") and name.endswith("-timeout")):
            options[name[2:]] = value
    return options


def fuse_clients(names):
    """Return the cache options of each GlusterFS mount, which /proc/mounts does not show."""
    clients = {}
    for pid, name in names.items():
        if name == "glusterfs":
            words = "".join(read_lines(f"/proc/{pid}/cmdline")).rstrip("\0").split("\0")
            clients[words[-1].rstrip("/")] = cache_options(words)
    return clients


def mount_units():
    units = os.listdir(ENABLED_UNITS) if os.path.isdir(ENABLED_UNITS) else []
    return [unit for unit in units if unit.startswith("nascluster-mount@") and unit.endswith(".service")]


def referred_shares(volume):
    return [line[1:-1] for line in read_lines(f"{REFERRALS}/{volume}.referrals") if line.startswith("[")]


def failover_volumes(daemons):
    """Return the files of the volumes' agents unparsed, with the clock by which they date their status."""
    names = [name for name in os.listdir(VOLUME_DEFINITIONS) if name.endswith(".json") and not name.startswith(".")]
    volumes = {
        name[: -len(".json")]: {
            "definition": "".join(read_lines(f"{VOLUME_DEFINITIONS}/{name}")),
            "status": "".join(read_lines(f"/run/nascluster-volumes/{name}")),
            **{kind: "".join(read_lines(f"/run/nascluster-volumes/{name[:-4]}{kind}")) for kind in ("scrub", "rescue")},
            "referrals": referred_shares(name[: -len(".json")]),
        }
        for name in names
    }
    mounts = [line for line in read_lines("/proc/mounts") if " /srv/failover/" in line]
    ignores_referrals = "smbd" in daemons and not os.path.exists(f"{REFERRALS}/smbd.env")
    return {
        "volumes": volumes,
        "mounts": mounts,
        "uptime": int(time.monotonic()),
        "ignores_referrals": int(ignores_referrals),
    }


def ctdb_status():
    """A check that fails changes the node's flags, unless it only times out or the node is unhealthy already."""
    tools = {
        "status": ("ctdb status", 60),
        "addresses": ("ctdb -X -v ip", 60),
        "checks": ("ctdb event status legacy monitor", 15),
        "lock": ("ctdb getreclock", 600),
        "takeover": ("ctdb getvar NoIPTakeover", 600),
    }

    def is_settled(results):
        return not any(word in results["status"]["stdout"] for word in ("UNKNOWN", "UNHEALTHY", "DISCONNECTED"))

    return run_changed(lambda: dict.fromkeys(tools, ctdb_state()), is_settled, **tools)


def status():
    names = process_names()
    daemons = running_daemons(names)
    data = {
        "daemons": daemons,
        "mounts": [line for line in read_lines("/proc/mounts") if " fuse.glusterfs " in line],
        "fstab": [line for line in read_lines("/etc/fstab") if line.split()[2:3] == ["glusterfs"]],
        "mount_units": mount_units(),
        "smbd_processes": sum(name.startswith("smbd") for name in names.values()),
    }
    if os.path.isdir(VOLUME_DEFINITIONS):
        data["failover"] = failover_volumes(daemons)
    if "ctdbd" in daemons:
        data["fuse_clients"] = fuse_clients(names)
        data["ctdb"] = {**ctdb_status(), "listeners": run(LISTENERS)}
    elif "smbd" in daemons:
        data["listeners"] = run(LISTENERS)["stdout"]
    return data


def sessions():
    """In Samba 4.17, the JSON output panics while a file is open with the right WRITE_OWNER, as for full access."""
    result = run("smbstatus --json --byterange --option=panicaction=")  # Debian's action would send a mail each time.
    if result["status"] in (0, -1):
        return result
    parts = run_all(
        sessions="smbstatus --json --processes",
        tcons="smbstatus --json --shares",
        locks="smbstatus --locks --byterange",
    )
    if any(part["status"] for part in parts.values()):
        return result
    import json

    data = {"lock_tables": parts.pop("locks")["stdout"]}
    for name, part in parts.items():
        data[name] = json.loads(part["stdout"][part["stdout"].index("{") :])[name]
    return {"status": 0, "stdout": json.dumps(data), "stderr": ""}


PARTS = {"status": status, "sessions": sessions}
sys.stdout.buffer.write(to_json(PARTS[sys.argv[1]]()).encode("utf-8", "surrogateescape"))
