"""Example plans that adopt shares and exports, and that remove clustered SMB."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.adoption.model import NfsFiles, SambaFiles
from nasclustergui.subsystems.share.adoption.nfs_plans import plan_adopt_exports
from nasclustergui.subsystems.share.adoption.smb_plans import plan_adopt_share
from nasclustergui.subsystems.share.removal.plans import plan_remove_smb
from tests.plans.smb_setup import TWO_MEMBERS
from tests.support.nfs import NOT_SET_UP, setup_facts
from tests.support.shares import MOUNT, NODES, OFFICE, share

IN_FILE = replace(OFFICE, shares=(replace(share("scans"), in_registry=False),))
SAMBA_FILES = tuple(SambaFiles(node, {"/etc/samba/smb.conf": "[scans]\nread only = no\n"}, "0") for node in NODES)
NFS_FILES = tuple(NfsFiles(node, kernel_exports=f"{MOUNT.path}/scans 10.20.0.0/24(rw)") for node in setup_facts().nodes)


def examples() -> Iterator[Plan]:
    yield plan_adopt_share(IN_FILE, "scans", SAMBA_FILES, "lab")
    yield plan_adopt_exports(NOT_SET_UP, NFS_FILES, "lab", accept_differences=True)
    yield plan_remove_smb(OFFICE, TWO_MEMBERS)
