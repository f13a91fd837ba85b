"""Print what a node knows about Samba and CTDB, as JSON.

Usage: snapshot.py status|config|sessions SECONDS

Samba's tools block while CTDB recovers, so each has a time limit. Nothing here touches a volume, which may hang.
"""

import glob
import json
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

TIMEOUT = float(sys.argv[2])
os.environ["PATH"] += ":/usr/sbin:/usr/local/samba/bin:/usr/local/samba/sbin"
os.environ["LC_ALL"] = "C.UTF-8"


def run(line):
    try:
        result = subprocess.run(
            line.split(), capture_output=True, timeout=TIMEOUT, encoding="utf-8", errors="surrogateescape", check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return {"status": -1, "stdout": "", "stderr": str(error)}
    return {"status": result.returncode, "stdout": result.stdout, "stderr": result.stderr[-1000:]}


def run_all(**lines):
    with ThreadPoolExecutor(len(lines)) as pool:
        futures = {name: pool.submit(run, line) for name, line in lines.items()}
    return {name: future.result() for name, future in futures.items()}


def read_lines(path):
    try:
        with open(path, encoding="utf-8", errors="surrogateescape") as file:
            return file.read().split("\n")
    except OSError:
        return []


def running_daemons():
    """Return which of smbd and ctdbd run on the node itself, rather than in a container."""
    found = set()
    for process in filter(str.isdigit, os.listdir("/proc")):
        name = "".join(read_lines(f"/proc/{process}/comm"))
        if name in ("smbd", "ctdbd"):
            try:
                if os.path.samefile(f"/proc/{process}/root", "/"):
                    found.add(name)
            except OSError:  # It has ended.
                continue
    return sorted(found)


def status():
    daemons = running_daemons()
    data = {
        "daemons": daemons,
        "mounts": [line for line in read_lines("/proc/mounts") if " fuse.glusterfs " in line],
        "fstab": [line for line in read_lines("/etc/fstab") if line.split()[2:3] == ["glusterfs"]],
        "mount_units": glob.glob("/etc/systemd/system/multi-user.target.wants/nascluster-mount@*.service"),
    }
    if "ctdbd" in daemons:
        data["ctdb"] = run_all(
            status="ctdb status",
            addresses="ctdb -X -v ip",
            checks="ctdb event status legacy monitor",
            lock="ctdb getreclock",
        )
    return data


def without_passwords(path):
    entries = (line.split(":") for line in read_lines(path))
    return [[entry[0], entry[2], entry[3]] for entry in entries if len(entry) > 3 and entry[2].isdigit()]


def volumes():
    """Read glusterd's files, because its command line would take the pool's lock."""
    return {
        path.split("/")[-2]: [line for line in read_lines(path) if line.startswith(("status=", "features.uss="))]
        for path in sorted(glob.glob("/var/lib/glusterd/vols/*/info"))
    }


def config():
    data = {"users": without_passwords("/etc/passwd"), "groups": without_passwords("/etc/group"), "volumes": volumes()}
    if shutil.which("smbd"):
        data["samba"] = run_all(
            version="smbd --version", effective="testparm -s", registry="net conf list", accounts="pdbedit -L -v"
        )
        accounts = data["samba"]["accounts"]
        wanted = ("Unix username:", "Account Flags:")
        accounts["stdout"] = "\n".join(line for line in accounts["stdout"].split("\n") if line.startswith(wanted))
        data["clustering"] = [line for line in read_lines("/etc/samba/smb.conf") if "clustering" in line.lower()]
    return data


def sessions():
    return run("smbstatus --json --byterange")


json.dump({"status": status, "config": config, "sessions": sessions}[sys.argv[1]](), sys.stdout)
