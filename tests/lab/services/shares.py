"""Clustered Samba on a GlusterFS volume, configured as an administrator would by hand. NFS-Ganesha is installed."""

from tests.lab.inside import in_node
from tests.lab.paths import LabError, node_address
from tests.lab.procs import wait_until
from tests.lab.service import Context, Service
from tests.lab.spec import Spec
from tests.lab.tree import OverlayTree

VOLUME = "files"
MOUNT_POINT = f"/srv/gluster/{VOLUME}"
SHARE = "team"
SMB_USER = "alice"
SMB_PASSWORD = "lab-alice"
FLOATING_ADDRESSES = ("10.77.0.201", "10.77.0.202", "10.77.0.203")
HEALTHY_SECONDS = 240

MOUNT_OPTIONS = "entry-timeout=0,attribute-timeout=0,xlator-option=*-md-cache.md-cache-timeout=0,direct-io-mode=enable"
FSTAB_LINE = f"localhost:/{VOLUME} {MOUNT_POINT} glusterfs defaults,acl,_netdev,noauto,{MOUNT_OPTIONS} 0 0"
SMB_CONF = """\
[global]
  clustering = yes
  netbios name = NAS
  security = user
  load printers = no
  include = registry
"""
SHARE_CONF = f"""\
[{SHARE}]
  path = {MOUNT_POINT}/{SHARE}
  read only = no
  vfs objects = glusterfs_fuse
"""
CTDB_CONF = f"""\
[cluster]
  cluster lock = {MOUNT_POINT}/.ctdb/lock
[legacy]
  realtime scheduling = false
"""
CTDB_DROP_IN = f"""\
[Unit]
After=glusterd.service
[Service]
ExecStartPre=/bin/sh -c 'until mountpoint -q {MOUNT_POINT}; do mount {MOUNT_POINT} || sleep 1; done'
TimeoutStartSec=infinity
"""


class Shares(Service):
    """Samba, CTDB and NFS-Ganesha on the nodes, and their clients on the hub."""

    packages = (
        "samba", "samba-vfs-modules", "ctdb", "ethtool", "nfs-ganesha", "nfs-ganesha-vfs", "nfs-ganesha-gluster",
        "smbclient", "libnfs-utils",
    )  # fmt: skip
    programs = ("/usr/sbin/smbd", "/usr/sbin/ctdbd", "/usr/bin/ganesha.nfsd", "/usr/bin/smbclient", "/usr/bin/nfs-ls")

    def runs_on(self, spec: Spec, n: int) -> bool:
        return spec.shares or spec.shares_installed

    def install(self, context: Context, tree: OverlayTree) -> None:
        for name in ("samba", "ctdb", "ganesha"):
            tree.directory(f"/var/log/{name}")

    def write_files(self, context: Context, tree: OverlayTree) -> None:
        spec = context.spec
        if not spec.shares or context.n not in spec.joined_numbers:
            return
        tree.write("/etc/samba/smb.conf", SMB_CONF)
        tree.write("/etc/ctdb/ctdb.conf", CTDB_CONF)
        tree.write("/etc/ctdb/nodes", "".join(f"{node_address(n)}\n" for n in spec.joined_numbers))
        tree.write("/etc/ctdb/public_addresses", "".join(f"{address}/24 eth0\n" for address in FLOATING_ADDRESSES))
        tree.write("/etc/systemd/system/ctdb.service.d/mount.conf", CTDB_DROP_IN)
        tree.directory(MOUNT_POINT)

    def healthy(self, spec: Spec) -> bool:
        return not spec.shares or ctdb_is_healthy(spec)

    def form_cluster(self, spec: Spec) -> None:
        if spec.gluster:
            create_volume(spec)
        if not spec.shares:
            return
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "group", "samba")
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "performance.nl-cache", "off")
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "performance.parallel-readdir", "off")
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "performance.md-cache-timeout", "1")
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "performance.quick-read", "off")
        in_node(spec, 1, "gluster", "volume", "set", VOLUME, "performance.open-behind", "off")
        script = f"""
            echo '{FSTAB_LINE}' >> /etc/fstab
            mount {MOUNT_POINT}
            install -d -m 700 {MOUNT_POINT}/.ctdb
            ctdb event script enable legacy 50.samba
            systemctl enable --now --no-block ctdb"""
        for n in spec.joined_numbers:
            in_node(spec, n, "sh", "-ec", script)
        wait_for_ctdb(spec)
        create_share(spec)


def create_share(spec: Spec) -> None:
    """Add the user and the share to a running CTDB cluster."""
    useradd = f"id {SMB_USER} || useradd --uid 2001 --no-create-home --shell /usr/sbin/nologin {SMB_USER}"
    for n in spec.joined_numbers:
        in_node(spec, n, "sh", "-c", useradd)
    in_node(spec, 1, "install", "-d", "-o", SMB_USER, "-g", SMB_USER, f"{MOUNT_POINT}/{SHARE}")
    in_node(spec, 1, "sh", "-c", f"cat > /tmp/share.conf && net conf import /tmp/share.conf {SHARE}", text=SHARE_CONF)
    in_node(spec, 1, "smbpasswd", "-s", "-a", SMB_USER, text=f"{SMB_PASSWORD}\n" * 2)


def create_volume(spec: Spec) -> None:
    """Create and start the volume, replicated over the first three nodes."""
    bricks = [f"{spec.pool_name(n)}:/bricks/d1/{VOLUME}" for n in spec.joined_numbers[:3]]
    layout = ["replica", str(len(bricks))] if len(bricks) > 1 else []
    in_node(spec, 1, "gluster", "--mode=script", "volume", "create", VOLUME, *layout, *bricks)
    in_node(spec, 1, "gluster", "volume", "start", VOLUME)


def ctdb_is_healthy(spec: Spec, n: int = 1) -> bool:
    """Return whether node `n` sees all CTDB nodes healthy and all floating addresses assigned."""
    result = in_node(spec, n, "sh", "-c", "ctdb nodestatus all && ctdb -X ip all", check=False)
    return result.returncode == 0 and "|-1|" not in result.stdout


def wait_for_ctdb(spec: Spec, n: int = 1) -> None:
    """Wait until `ctdb_is_healthy`, or raise LabError."""
    if not wait_until(lambda: ctdb_is_healthy(spec, n), HEALTHY_SECONDS, pause=1):
        script = "exec 2>&1; ctdb status; ctdb scriptstatus; tail -n 20 /var/log/ctdb/log.ctdb; journalctl -n 20"
        raise LabError("CTDB did not become healthy:\n" + in_node(spec, n, "sh", "-c", script, check=False).stdout)
