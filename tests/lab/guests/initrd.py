"""The initrd of a guest, which carries the files that make it differ from the shared image."""

import shutil
from pathlib import Path

from tests.lab import system
from tests.lab.paths import SCRIPTS
from tests.lab.service import Context
from tests.lab.services import ceph
from tests.lab.services.gluster import GSYNCD
from tests.lab.services.ssh import Ssh
from tests.lab.shell import clean_environment, run
from tests.lab.spec import Spec
from tests.lab.tree import OverlayTree

UNITS = "/etc/systemd/system"
KEPT_UNITS = system.KEPT_UNITS | {
    "kmod-static-nodes.service",
    "systemd-modules-load.service",
    "systemd-tmpfiles-setup-dev.service",
    "systemd-udev-trigger.service",
    "systemd-udevd-control.socket",
    "systemd-udevd-kernel.socket",
    "systemd-udevd.service",
}
# Emulation on a busy host is too slow for the default time limits of systemd and drbdadm.
SYSTEM_CONF = "[Manager]\nDefaultTimeoutStartSec=600s\nDefaultDeviceTimeoutSec=600s\n"
DRBD_GLOBAL_CONF = "global {\n\tusage-count no;\n\tudev-always-use-vnr;\n\tcmd-timeout-short 120;\n}\ncommon {\n}\n"
TRIGGER_ONLY_DISKS = "[Service]\nExecStart=\nExecStart=udevadm trigger --action=add --subsystem-match=block\n"
PATIENT_CTDB = """\
[Service]
ExecStartPost=ctdb setvar EventScriptTimeout 600
ExecStartPost=ctdb setvar TakeoverTimeout 600
ExecStartPost=ctdb setvar MonitorInterval 300
"""
# Debian's takes a minute. A slow start of smbd would also hold up the recovery that it waits for.
QUICK_SERVICE_COMMAND = '#!/bin/sh\nexec systemctl --no-block "$2" "$1"\n'
# The processor lacks the instructions of the erasure codes, and is too slow to be given data.
EMULATED_OSD = "osd_erasure_code_plugins =\nosd_crush_initial_weight = 0\n"
PACK_SCRIPT = 'cd "$1" && find . | ./busybox cpio -o -H newc >"$2"'


def write_initrd(spec: Spec, n: int, image: Path, target: Path) -> None:
    """Write the initrd of guest `n` to `target`."""
    contents = target.with_suffix(".d")
    shutil.copytree(image / "initrd", contents)
    shutil.copy(SCRIPTS / "guest_init.sh", contents / "init")
    tree = OverlayTree(contents / "files", lower=image / "root")
    system.write_host_names(spec, n, tree)
    Ssh().install(Context(spec, n, spec.paths.ssh_key.with_suffix(".pub").read_text()), tree)
    _configure_systemd(tree)
    tree.write("/etc/drbd.d/global_common.conf", DRBD_GLOBAL_CONF)
    tree.write("/etc/protocols", "tcp 6 TCP\nudp 17 UDP\n")  # for NFS 3; the image lacks netbase
    tree.hide(GSYNCD)
    if spec.guest_holders:
        tree.write("/etc/ceph/ceph.conf", ceph.configuration(spec) + EMULATED_OSD)
        tree.write("/etc/ceph/ceph.client.admin.keyring", ceph.ADMIN_KEYRING, mode=0o600)
        tree.write(f"{UNITS}/ctdb.service.d/lab.conf", PATIENT_CTDB)
        tree.write("/usr/sbin/service", QUICK_SERVICE_COMMAND, mode=0o755)
        tree.enable("ceph.target")
        tree.enable("ceph-osd.target", target="ceph.target")
    if spec.guest_gluster:
        tree.enable("glusterd.service")
    else:  # with these files, it would appear to have a stopped GlusterFS
        for path in ("/usr/sbin/gluster", "/usr/sbin/glusterd", "/usr/lib/systemd/system/glusterd.service"):
            tree.hide(path)
    run("sh", "-c", PACK_SCRIPT, "sh", str(contents), str(target), env=clean_environment(spec.name))
    shutil.rmtree(contents)


def _configure_systemd(tree: OverlayTree) -> None:
    """Start as little as possible, since every process is expensive under emulation."""
    tree.write("/etc/systemd/system.conf.d/lab.conf", SYSTEM_CONF)
    tree.write("/etc/systemd/journald.conf.d/lab.conf", system.JOURNALD_CONF)
    tree.write(f"{UNITS}/systemd-udev-trigger.service.d/lab.conf", TRIGGER_ONLY_DISKS)
    for wanted in (tree.lower / system.UNITS).resolve().glob("*.wants/*"):
        if wanted.name not in KEPT_UNITS:
            tree.hide(f"/{wanted.relative_to(tree.lower)}")
    for generator in (tree.lower / system.GENERATORS).iterdir():
        if generator.name != "systemd-fstab-generator":
            tree.link(f"/etc/systemd/system-generators/{generator.name}", "/dev/null")
