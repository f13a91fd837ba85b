"""Look up users and groups as Samba does, and print JSON.

Usage: accounts.py names TRUSTEE...        the names of SIDs, user:UID and group:GID
       accounts.py sids|ids NAME...        the reverse, for USER and @GROUP
       accounts.py login SHARE USER FORCE_USER FORCE_GROUP LIST_ENTRY...
"""

import grp
import json
import os
import pwd
import re
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from functools import cache

from nascluster_node.commands import run_command

SID = r"S-1-\d+(?:-\d+)+"
UNIX_USER = "S-1-22-1-"
UNIX_GROUP = "S-1-22-2-"
LOGIN_SIDS = ("S-1-1-0", "S-1-5-2", "S-1-5-11")  # Everyone, Network and Authenticated Users
BUILTIN = "S-1-5-32-"
USER_TYPE = "1"
ACCOUNT_FLAGS = {"disabled": 0x2, "locked": 0x10, "password-expired": 0x800000}
STATUS_ATTRIBUTES = ("userAccountControl", "msDS-User-Account-Control-Computed", "accountExpires")
WINDOWS_EPOCH = -11644473600  # The year 1601, in Unix time
CONTROLLER_TIMEOUT = "30"
os.environ["KRB5CCNAME"] = "MEMORY:nascluster"
os.environ["PATH"] += ":/usr/sbin:/usr/local/samba/bin"
os.environ["LC_ALL"] = "C.UTF-8"


@cache
def run(*argv, required=True):
    result = run_command(*argv, check=False)
    if result.status and required:
        sys.exit(f"{' '.join(argv)}: {result.error_text or result.text}")
    return "" if result.status else result.text


def find(lookup, *keys):
    for key in keys:
        try:
            return lookup(key)
        except (KeyError, OverflowError):
            continue
    return None


def unix_user(name):
    return find(pwd.getpwnam, name.lower(), name)


def unix_group(name):
    return find(grp.getgrnam, name, name.lower())


def samba_lookup(kind, key):
    output = run("net", "lookup", kind, "--", key, required=False)
    return re.search(rf"^(?P<sid>{SID}) (?P<type>[1245]) \(.*?\) \\?(?P<name>.*)", output, re.MULTILINE)


def mapped_groups():
    output = run("net", "groupmap", "list", "verbose")
    pattern = rf"(?P<name>.+)\n\tSID *: (?P<sid>{SID})\n\tUnix gid *: (?P<gid>-?\d+)\n.*\n\tGroup type: (?P<type>.*)"
    return list(re.finditer(pattern, output))


def name_of(trustee):
    kind, _colon, number = trustee.replace(UNIX_USER, "user:").replace(UNIX_GROUP, "group:").partition(":")
    if not number:
        found = samba_lookup("sid", trustee)
        return found and found["name"]
    account = find(pwd.getpwuid if kind == "user" else grp.getgrgid, int(number))
    return account and ("" if kind == "user" else "@") + account[0]


def id_of(name):
    if name.startswith("@"):
        group = unix_group(name[1:])
        return group and f"group:{group.gr_gid}"
    user = unix_user(name)
    return user and f"user:{user.pw_uid}"


def sid_of(name):
    if name.startswith("@") and "\\" not in name and (group := unix_group(name[1:])):
        qualified = samba_lookup("name", name[1:])
        return qualified["sid"] if qualified and qualified["type"] != USER_TYPE else f"{UNIX_GROUP}{group.gr_gid}"
    found = samba_lookup("name", name.removeprefix("@"))
    return found["sid"] if found and not (name.startswith("@") and found["type"] == USER_TYPE) else None


def winbind_group_ids(sids):
    """Never ask for a Unix SID: winbind would cache it as the ID's owner, in place of the domain's group."""
    sids = [sid for sid in sids if not sid.startswith((UNIX_USER, UNIX_GROUP))]
    if not shutil.which("wbinfo"):
        return set()
    output = run("wbinfo", "--sids-to-unix-ids", ",".join(sorted(sids)), required=False)
    return set(map(int, re.findall(r"gid (\d+)", output)))


def ask_controller(sid):
    """Return the status of a domain account and the SIDs of its groups, or None if no controller tells both."""
    query = ("net", "ads", "dn", "--machine-pass", f"<SID={sid}>", "tokenGroups", *STATUS_ATTRIBUTES)
    output = run("timeout", CONTROLLER_TIMEOUT, *query, required=False)
    groups = re.findall(rf"^tokenGroups: ({SID})", output, re.MULTILINE)
    numbers = dict(re.findall(r"^(\S+): (-?\d+)$", output, re.MULTILINE))
    if not groups or not all(name in numbers for name in STATUS_ATTRIBUTES):
        return None
    flags, computed_flags, expiry = (int(numbers[name]) for name in STATUS_ATTRIBUTES)
    has_expired = expiry > 0 and WINDOWS_EPOCH + expiry / 10**7 <= time.time()
    refusals = (name for name, bit in ACCOUNT_FLAGS.items() if (flags | computed_flags) & bit)
    status = next(refusals, "expired" if has_expired else "active")
    return status, {group for group in groups if not group.startswith(BUILTIN)}  # Those are the controller's own.


def identity_of(name, *, logs_in=True):
    """Return the IDs and SIDs of a user's session, or None if there is no such user."""
    user = unix_user(name)
    if user is None:
        return None
    gids = set(os.getgrouplist(user.pw_name, user.pw_gid))
    account = run("pdbedit", "-Lv", f"--user={user.pw_name}", required=False)
    sids = set(re.findall(rf"^(?:User|Primary Group) SID: *({SID})", account, re.MULTILINE))
    domain_status = None
    if not account and (sid := sid_of(user.pw_name)) and not sid.startswith(UNIX_USER):
        sids = {sid, *run("wbinfo", f"--user-sids={sid}").split()}
        domain_status = "unknown"
        if logs_in and (answer := ask_controller(sid)):  # winbind keeps the groups of the last login on this node.
            domain_status, groups = answer
            gids = (gids - winbind_group_ids(sids)) | {user.pw_gid}
            sids = {sid, *groups}
    can_log_in = bool(sids) and not re.search(r"^Account Flags: *\[.*[DL]", account, re.MULTILINE)
    sids.update(LOGIN_SIDS, (group["sid"] for group in mapped_groups() if int(group["gid"]) in gids))
    sids.update(f"{UNIX_GROUP}{gid}" for gid in gids)
    aliases = (group for group in mapped_groups() if group["type"] != "Domain Group")
    for alias in sorted(aliases, key=lambda group: group["sid"].startswith(BUILTIN)):  # BUILTIN is expanded last.
        if sids.intersection(run("net", "groupmap", "listmem", alias["sid"]).split()):
            sids.add(alias["sid"])
            gids.add(int(alias["gid"]))
    gids |= winbind_group_ids(sids)
    trustees = {f"user:{user.pw_uid}", f"{UNIX_USER}{user.pw_uid}", *sids}
    trustees.update(f"{prefix}{gid}" for gid in gids for prefix in ("group:", UNIX_GROUP))
    return {
        "name": user.pw_name,
        "trustees": sorted(trustees),
        "can_log_in": can_log_in,
        "primary_group": f"group:{user.pw_gid}",
        "domain_status": domain_status,
    }


def listed_trustee(entry):
    """Return whom an entry of a list such as `valid users` names."""
    name = entry.lstrip("@+")
    is_group = name != entry
    if re.fullmatch(SID, entry):
        return entry
    if "\\" in name:
        found = samba_lookup("name", name)
        return found["sid"] if found and is_group != (found["type"] == USER_TYPE) else None
    if not is_group:
        return id_of(name)
    own_groups = (group for group in mapped_groups() if not group["sid"].startswith(BUILTIN))
    return next((group["sid"] for group in own_groups if group["name"].lower() == name.lower()), id_of(f"@{name}"))


def share_acl(share):
    """Return the share's own permissions. sharesec prints a mask as a name, as letters or as a number."""
    names = {"READ": 0x1200A9, "CHANGE": 0x1301FF, "FULL": 0x1F01FF}
    letters = {"R": 0x120089, "W": 0x120116, "X": 0x1200A0, "D": 0x10000, "P": 0x40000, "O": 0x80000}
    entries = []
    for sid, kind, mask in re.findall(rf"ACL:({SID}):(\w+)/.*/(\w*)", run("sharesec", "--view", "--", share)):
        rights = int(mask, 16) if mask.startswith("0x") else names.get(mask, 0)
        if set(mask) <= letters.keys():
            for letter in mask:
                rights |= letters[letter]
        entries.append({"trustee": sid, "rights": rights, "is_denial": kind == "DENIED"})
    return entries


def login(share, user, force_user, force_group, *entries):
    group = unix_group(force_group) if force_group else None
    forced = [f"group:{group.gr_gid}", f"{UNIX_GROUP}{group.gr_gid}", sid_of(f"@{force_group}")] if group else []
    return {
        "user": identity_of(user),
        "forced_user": identity_of(force_user, logs_in=False) if force_user else None,
        "forced_group": list(filter(None, forced)),
        "listed": look_up_all(listed_trustee, entries),
        "share_acl": share_acl(share),
    }


def look_up_all(lookup, keys):
    with ThreadPoolExecutor(4) as pool:
        futures = {key: pool.submit(lookup, key) for key in keys}
    return {key: future.result() for key, future in futures.items() if future.result()}


def main(action, *arguments):
    if action == "login":
        return login(*arguments)
    return look_up_all({"names": name_of, "sids": sid_of, "ids": id_of}[action], arguments)


json.dump(main(*sys.argv[1:]), sys.stdout)
