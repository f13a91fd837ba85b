"""Add SMB users with their former passwords and SIDs. Users that exist keep their passwords. Safe to repeat.

Arguments: "restore" or "verify", and JSON with "users", and with "server_sid", "rids" and "next_rid" if they are known.
The input of "restore" is a JSON list of lines in the format of smbpasswd.
"""

from __future__ import annotations

import json
import re
import sys
import tempfile
from itertools import count
from typing import Any

from nascluster_node.commands import run_command

FIRST_RID = 1000
ACCOUNT = re.compile(r"^Unix username: *(.*)\n(?:.*\n)*?User SID: *S-[\d-]+-(\d+)$", re.MULTILINE)


def run(*argv: str, may_fail: bool = False) -> str:
    """Report only the standard error of a failure, since the output may contain hashes."""
    result = run_command(*argv, check=False)
    if result.status and not may_fail:
        sys.exit(f"{' '.join(argv)}: {result.error_text}")
    return result.text.strip()


def read_rids() -> dict[str, int]:
    return {name: int(rid) for name, rid in ACCOUNT.findall(run("pdbedit", "--list", "--verbose"))}


def read_server_sid() -> str:
    return run("net", "getlocalsid").split()[-1]


def password_fields(line: str) -> tuple[str, str]:
    name, _uid, _lanman_hash, nt_hash, *_rest = line.split(":")
    return name, nt_hash


def import_users(lines: list[str]) -> None:
    present = read_rids()
    missing = [line for line in lines if line.partition(":")[0] not in present]
    if not missing:
        return
    with tempfile.NamedTemporaryFile("w", dir="/dev/shm") as file:
        file.write("\n".join(missing) + "\n")
        file.flush()
        run("pdbedit", f"--import=smbpasswd:{file.name}")
    stored = set(map(password_fields, run("pdbedit", "--list", "--smbpasswd-style").splitlines()))
    if failed := sorted(name for name, _hash in set(map(password_fields, missing)) - stored):
        sys.exit(f"Samba has not stored the passwords of {', '.join(failed)}.")


def restore_sids(server_sid: str, wanted: dict[str, int], next_rid: int) -> None:
    """ACLs may still name deleted users, so nobody else gets an RID that the former server has given out."""
    current_sid = read_server_sid()
    rids = read_rids()
    backend = run("testparm", "-s", "--parameter-name=passdb backend")
    database = backend.partition(":")[2] or run("testparm", "-s", "--parameter-name=private dir") + "/passdb.tdb"
    counter = ("dbwrap_tool", "--persistent", database)
    current_next = int(run(*counter, "fetch", "NEXT_RID", "uint32", may_fail=True) or FIRST_RID)
    unused = count(max(next_rid, current_next, *(rid + 1 for rid in (*rids.values(), *wanted.values()))))

    def set_rid(name: str, rid: int) -> None:
        run("pdbedit", f"--user={name}", "-U", f"{current_sid}-{rid}")

    for name, rid in rids.items():
        is_new_user = name not in wanted and current_sid != server_sid
        if is_new_user or (rid != wanted.get(name) and rid in wanted.values()):
            set_rid(name, next(unused))
    for name, rid in wanted.items():
        if rids[name] != rid:
            set_rid(name, rid)
    run(*counter, "store", "NEXT_RID", "uint32", str(next(unused)))
    run("net", "setlocalsid", server_sid)


def verify(request: dict[str, Any]) -> None:
    rids = read_rids()
    for name in request["users"]:
        if name not in rids or rids[name] != request["rids"].get(name, rids[name]):
            sys.exit(f"{name} is missing, or has another SID.")
    if request["server_sid"] not in ("", read_server_sid()):
        sys.exit("The server has another SID.")


def main() -> None:
    request = json.loads(sys.argv[2])
    if sys.argv[1] == "verify":
        verify(request)
        return
    import_users(json.load(sys.stdin))
    if request["server_sid"]:
        restore_sids(request["server_sid"], request["rids"], request["next_rid"])


if __name__ == "__main__":
    main()
