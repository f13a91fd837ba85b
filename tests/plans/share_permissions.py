"""Example plans that change permissions, and the folders that they start from."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.model.permissions import SPECIAL_NAMES, Acl, AclEntry, AclKind, Permissions
from nasclustergui.subsystems.share.permissions.editing import with_mode
from nasclustergui.subsystems.share.permissions.plans import plan_install_bindings, plan_set_permissions
from tests.support.shares import MOUNT, OFFICE

POSIX_ACL = Acl("user:0", "group:100", 0o2000, (AclEntry("user:", 7), AclEntry("group:", 7), AclEntry("other:", 5)))
POSIX_FOLDER = Permissions(
    share="sales",
    path="2027",
    node="node1",
    acl=POSIX_ACL,
    posix_acls={f"{MOUNT.path}/sales": POSIX_ACL, f"{MOUNT.path}/sales/2027": POSIX_ACL},
    parent_acl=POSIX_ACL,
    subfolders=("offers",),
    names={**SPECIAL_NAMES[AclKind.POSIX], "user:0": "root", "group:100": "@users"},
)
SALES_SID = "S-1-22-2-2003"
WINDOWS_ACL = Acl("S-1-22-1-0", SALES_SID, 0x400, (AclEntry(SALES_SID, 0x1301BF, 3), AclEntry("S-1-1-0", 0x1200A9, 19)))
WINDOWS_FOLDER = replace(
    POSIX_FOLDER,
    acl=WINDOWS_ACL,
    parent_acl=WINDOWS_ACL,
    names={**POSIX_FOLDER.names, **SPECIAL_NAMES[AclKind.WINDOWS], "S-1-22-1-0": "root", SALES_SID: "@sales"},
)


def examples() -> Iterator[Plan]:
    yield plan_set_permissions(OFFICE, POSIX_FOLDER, with_mode(POSIX_ACL, "2770"), "lab")
    yield plan_set_permissions(OFFICE, POSIX_FOLDER, POSIX_ACL, "lab", recursive=True)
    yield plan_set_permissions(OFFICE, WINDOWS_FOLDER, WINDOWS_ACL, "lab", recursive=True, opens_narrower=True)
    yield plan_install_bindings(OFFICE, "lab")
