"""The servers that the benchmarks of shares compare. All of them serve from node 1."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.machines.service_catalog import NFS_PORT
from nasclustergui.subsystems.share.benchmark import commands
from nasclustergui.subsystems.share.model.benchmark import ProtocolRates, ShareBenchmarkSettings
from nasclustergui.subsystems.share.nfs.config import MOUNT_PORT
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import create_volume_on_first_node
from tests.lab.plain_samba import PLAIN_PORT, PLAIN_ROOT, PLAIN_SHARE, start_daemon, start_plain_samba
from tests.lab.roots import NodeOS
from tests.lab.services import failover_volume
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD, SMB_USER, VOLUME
from tests.lab.smb_cluster import SETUP, run_app

USER_ID = 2001
HOST = "127.0.0.1"
OTHER_NFS_PORT = 12049
OTHER_MOUNT_PORT = 12048
STOCK_ROOT = "/srv/stock"
TEST_DIRECTORY = f"{SMB_USER}/test"

STOCK_SHARE = f"[stock]\npath = {STOCK_ROOT}/{TEST_DIRECTORY}\nread only = no\nvfs objects = glusterfs_fuse\n"
OTHER_GANESHA_CONF = f"""\
NFS_CORE_PARAM {{
    Protocols = 3; NFS_Port = {OTHER_NFS_PORT}; MNT_Port = {OTHER_MOUNT_PORT}; Mount_Path_Pseudo = true;
    Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; Allow_Set_Io_Flusher_Fail = true;
    Dbus_Name_Prefix = other;
}}
NFSv4 {{ Graceless = true; RecoveryRoot = /run/plain; }}
EXPORT_DEFAULTS {{
    Protocols = 3; Access_Type = RW; Squash = all_squash; Anonymous_Uid = {USER_ID}; Anonymous_Gid = {USER_ID};
}}
EXPORT {{
    Export_Id = 1; Path = /stock; Pseudo = /stock;
    FSAL {{ Name = GLUSTER; Hostname = localhost; Volume = stock; Volpath = /{SMB_USER}; }}
}}
EXPORT {{ Export_Id = 2; Path = {PLAIN_ROOT}/{SMB_USER}; Pseudo = /plain; FSAL {{ Name = VFS; }} }}
"""


@dataclass(frozen=True)
class ShareServer:
    """`name` is that of its SMB share and of its NFS export, and `root` is where node 1 has its files."""

    name: str
    root: str
    smb_port: int = 445
    nfs_port: int = OTHER_NFS_PORT
    mount_port: int = OTHER_MOUNT_PORT
    has_nfs: bool = True
    directory: str = TEST_DIRECTORY

    @property
    def clients(self) -> Mapping[str, Mapping[str, object]]:
        ports = {"port": self.nfs_port, "mount_port": self.mount_port}
        smb = {"host": HOST, "port": self.smb_port, "share": self.name, "account": SMB_USER}
        nfs = {"host": HOST, **ports, "export": f"/{self.name}", "directory": "test"}
        return {"smb": smb, "nfs": nfs} if self.has_nfs else {"smb": smb}

    def measure(self, lab: Lab, settings: ShareBenchmarkSettings) -> ProtocolRates:
        """Run the program of `share benchmark`. The folder for listings stays for the next call."""
        arguments = ("measure", f"{self.root}/{self.directory}", commands.settings_json(settings, self.clients))
        output = lab.exec(1, *commands.PROGRAM, *arguments, timeout=commands.TIME_LIMIT_SECONDS).stdout
        rates: ProtocolRates = json.loads(output.splitlines()[-1])["rates"]
        return rates


OURS = ShareServer("ours", MOUNT_POINT, nfs_port=NFS_PORT, mount_port=MOUNT_PORT)
OFFICE = ShareServer("office", MOUNT_POINT, has_nfs=False)  # the same files, with the profile for office files
STOCK = ShareServer("stock", STOCK_ROOT)
PLAIN = ShareServer(PLAIN_SHARE, PLAIN_ROOT, smb_port=PLAIN_PORT)
FAILOVER = ShareServer("fast", failover_volume.MOUNT_POINT, has_nfs=False, directory="fast")


def measure_in_turns(
    lab: Lab, servers: Sequence[ShareServer], settings: ShareBenchmarkSettings, rounds: int
) -> dict[ShareServer, list[ProtocolRates]]:
    results: dict[ShareServer, list[ProtocolRates]] = {server: [] for server in servers}
    for number in range(rounds):
        for server in reversed(servers) if number % 2 else servers:
            results[server].append(server.measure(lab, settings))
    return results


def start_failover_servers(lab: Lab) -> None:
    """Set up `FAILOVER`, and `OURS` and `PLAIN` without NFS. The lab also needs Ceph and the stand-in for RBD."""
    run_app(lab, *SETUP, "--yes")
    _add_user(lab)
    _create_directories(lab, MOUNT_POINT)
    run_app(lab, "share", "create", OURS.name, VOLUME, f"--directory={TEST_DIRECTORY}", "--yes")
    create_volume_on_first_node(lab)
    run_app(lab, "share", "create", FAILOVER.name, failover_volume.VOLUME, "--yes")
    lab.exec(1, "chown", f"{SMB_USER}:", f"{FAILOVER.root}/{FAILOVER.directory}")
    _start_plain_samba(lab)
    install_program(lab)


def _start_plain_samba(lab: Lab) -> None:
    _create_directories(lab, PLAIN_ROOT)
    start_plain_samba(lab, {PLAIN_SHARE: f"{PLAIN_ROOT}/{TEST_DIRECTORY}"})


def start_servers(lab: Lab) -> None:
    """Set up all of them in a lab of three nodes that has `shares_installed`."""
    if lab.spec.os == NodeOS.DEBIAN13:
        add_backports(lab)
    run_app(lab, *SETUP, "--yes")
    run_app(lab, "share", "nfs", "setup", "--yes")
    _add_user(lab)
    _share_ours(lab)
    _share_stock_volume(lab)
    _start_plain_samba(lab)
    _start_other_ganesha(lab)
    install_program(lab)


def install_program(lab: Lab) -> None:
    lab.exec(1, "mkdir", "-p", commands.FOLDER)
    for path, text in commands.program_files().items():
        lab.exec(1, "tee", path, text=text)


def _add_user(lab: Lab) -> None:
    for n in lab.spec.numbers:
        lab.exec(n, "useradd", f"--uid={USER_ID}", "--no-create-home", SMB_USER)
    lab.exec(1, "smbpasswd", "-s", "-a", SMB_USER, text=f"{SMB_PASSWORD}\n" * 2)


def _create_directories(lab: Lab, root: str) -> None:
    lab.exec(1, "install", "-d", "-o", SMB_USER, "-g", SMB_USER, f"{root}/{SMB_USER}", f"{root}/{TEST_DIRECTORY}")


def _share_ours(lab: Lab) -> None:
    _create_directories(lab, MOUNT_POINT)
    for server in (OURS, OFFICE):
        run_app(lab, "share", "create", server.name, VOLUME, f"--directory={TEST_DIRECTORY}", "--yes")
    run_app(lab, "share", "tune", OFFICE.name, "office", "--no-benchmark", "--yes")
    squash = ("--squash=all", f"--anonymous-uid={USER_ID}", f"--anonymous-gid={USER_ID}")
    export = (f"--volume={VOLUME}", f"--directory={SMB_USER}", f"--rw={HOST}", "--versions=3", *squash)
    run_app(lab, "share", "nfs", "create", OURS.name, *export, "--yes")


def _share_stock_volume(lab: Lab) -> None:
    bricks = (f"{lab.spec.pool_name(n)}:/bricks/d1/stock" for n in lab.spec.numbers)
    lab.exec(1, "gluster", "--mode=script", "volume", "create", "stock", "replica", "3", *bricks)
    lab.exec(1, "gluster", "volume", "start", "stock")
    lab.sh(1, f"mkdir {STOCK_ROOT} && mount -t glusterfs -o acl localhost:/stock {STOCK_ROOT}")
    _create_directories(lab, STOCK_ROOT)
    lab.exec(1, "tee", "/run/stock.conf", text=STOCK_SHARE)
    lab.exec(1, "net", "conf", "import", "/run/stock.conf", STOCK.name)


def _start_other_ganesha(lab: Lab) -> None:
    config = "/run/plain/ganesha.conf"
    lab.exec(1, "tee", config, text=OTHER_GANESHA_CONF)
    options = ("-F", "-f", config, "-p", "/run/plain/ganesha.pid", "-L", "/run/plain/ganesha.log")
    start_daemon(lab, OTHER_MOUNT_PORT, "ganesha.nfsd", *options)
