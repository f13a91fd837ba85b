"""Copy the IDs that winbind has allocated on this node into CTDB's databases, or verify that they are there.

Usage: import_id_mapping.py copy|verify SMB_CONF

SMB_CONF is the configuration from before CTDB. A database that already maps a SID is not changed.
"""

import os
import re
import subprocess
import sys

DATABASES = ("autorid.tdb", "winbindd_idmap.tdb")


def run(*argv, stdin=b""):
    return subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, check=True).stdout


def unescape(text):
    return re.sub(rb"\\([0-9A-Fa-f]{2})", lambda match: bytes([int(match[1], 16)]), text)


def parse_dump(dump):
    records = re.findall(rb'^key\(\d+\) = "(.*)"\n(?:\w+: .*\n)*data\(\d+\) = "(.+)"$', dump, re.MULTILINE)
    return {unescape(key): unescape(value) for key, value in records}


def mapped_sids(records):
    return {(key, value) for key, value in records.items() if key.startswith(b"S-1-")}


def read_clustered_sids(database):
    return mapped_sids(parse_dump(run("ctdb", "catdb", database)))


def copy(database, records):
    run("ctdb", "attach", database, "persistent")
    if not read_clustered_sids(database):
        lines = "".join(f'"0x{key.hex()}" "0x{value.hex()}"\n' for key, value in records.items())
        run("ctdb", "ptrans", database, stdin=lines.encode())


def verify(database, records):
    if missing := mapped_sids(records) - read_clustered_sids(database):
        sys.exit(f"{len(missing)} entries of {database} are missing or different in CTDB.")


def read_parameter(smb_conf, name):
    return run("testparm", "-s", f"--parameter-name={name}", smb_conf).decode().strip()


def main(action, smb_conf):
    if not read_parameter(smb_conf, "realm"):
        return
    directory = read_parameter(smb_conf, "state directory")
    for database in DATABASES:
        path = os.path.join(directory, database)
        if os.path.exists(path):
            action(database, parse_dump(run("tdbdump", path)))


if __name__ == "__main__":
    main({"copy": copy, "verify": verify}[sys.argv[1]], sys.argv[2])
