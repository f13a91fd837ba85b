"""Users, shares and generated permissions for the lab tests of ACLs."""

import json
from pathlib import Path
from random import Random

from nasclustergui.console.exit_codes import Exit
from nasclustergui.subsystems.share.model.permissions import LEVELS, Acl, AclEntry, AclKind
from nasclustergui.subsystems.share.permissions.editing import with_entry
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.package_source import PackageSource
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD

USERS = {"alice": 2001, "bob": 2002, "carol": 2003}
GROUPS = {"sales": 3001, "clerks": 3002}
WINDOWS = "vfs objects = acl_xattr glusterfs_fuse\nmap acl inherit = yes"
_ADD_ACCOUNTS = """set -e
useradd --uid 2002 bob; useradd --uid 2003 carol
groupadd --gid 3001 --users alice,bob sales; groupadd --gid 3002 --users bob,carol clerks"""


def add_accounts(lab: Lab) -> None:
    for n in lab.spec.joined_numbers:
        lab.sh(n, _ADD_ACCOUNTS)
    for user in ("bob", "carol"):
        lab.exec(1, "smbpasswd", "-s", "-a", user, text=f"{SMB_PASSWORD}\n" * 2)


def prepare(lab: Lab) -> None:
    """Add the users, and the share "office" with Windows ACLs, in which alice is an administrator."""
    add_accounts(lab)
    add_share(lab, "office", f"{WINDOWS}\nadmin users = alice")
    install_bindings(lab, "office")


def install_bindings(lab: Lab, windows_share: str) -> None:
    if lab.exec(1, "python3", "-c", "import samba", check=False).returncode:  # Debian 13
        run = CommandLine(lab)
        assert "share permissions setup" in run(f"share permissions show {windows_share}", Exit.INVALID)
        PackageSource("samba-bindings", ("python3-samba",)).add_to(lab)
        run("share permissions setup --yes")


def add_share(lab: Lab, name: str, parameters: str) -> None:
    defaults = {"path": f"{MOUNT_POINT}/{name}", "read only": "no", "vfs objects": "glusterfs_fuse"}
    merged = defaults | dict(line.split(" = ") for line in parameters.splitlines() if line)
    section = "\n".join((f"[{name}]", *map(" = ".join, merged.items()), ""))
    script = f"mkdir -m 755 {MOUNT_POINT}/{name} && cat >/tmp/section && net conf import /tmp/section {name}"
    lab.exec(1, "sh", "-c", script, text=section)


def client_errors(lab: Lab, n: int, share: str, folder: str, user: str) -> dict[str, str]:
    """Return the error of each operation, or "" if it worked. The folder's "file" may be gone afterwards."""
    script = str(Path(__file__).parent / "scripts" / "smb_operations.py")
    result = lab.hub("/usr/bin/python3", "-I", script, lab.address(n), share, folder, user, SMB_PASSWORD, timeout=300)
    return json.loads(result.stdout)


def random_posix_acl(random: Random, *, is_folder: bool) -> Acl:
    users = [f"user:{number}" for number in USERS.values()]
    groups = [f"group:{number}" for number in GROUPS.values()]
    rights = [*range(8), 5, 5, 7, 7, 7, 7, 7]
    base = tuple(AclEntry(trustee, random.choice(rights)) for trustee in ("user:", "group:", "other:"))
    control = random.choice((0, 0o1000, 0o2000)) if is_folder else 0
    acl = Acl(random.choice(["user:0", *users]), random.choice(groups), control, base)
    for trustee in random.sample(users + groups, random.randrange(4)):
        acl = with_entry(acl, AclEntry(trustee, random.choice(rights)))
    mask = AclEntry("mask:", random.choice(rights))
    return Acl(acl.owner, acl.group, control, tuple(mask if e.trustee == mask.trustee else e for e in acl.entries))


def random_windows_acl(random: Random, user_sids: list[str]) -> Acl:
    trustees = [*user_sids, *(f"S-1-22-2-{number}" for number in GROUPS.values()), "S-1-1-0", "S-1-5-11"]
    levels = LEVELS[AclKind.WINDOWS]
    allowed = [*levels.values(), levels["modify"], levels["full"], levels["read"] | 0x2, levels["read"] | 0x4]
    entries = [AclEntry(sid, random.choice(allowed), random.choice((0, 3, 3))) for sid in random.sample(trustees, 4)]
    for sid in random.sample(trustees, random.randrange(3)):
        denial = AclEntry(sid, random.choice((0x1, 0x2, 0x4, 0x116, 0x10040)), is_denial=True)
        entries.insert(random.choice((0, 0, len(entries))), denial)
    return Acl(random.choice(["S-1-22-1-0", *user_sids]), "S-1-22-2-0", 0, tuple(entries))
