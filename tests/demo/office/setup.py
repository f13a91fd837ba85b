"""The initial contents of the demo cluster: volumes with files, load balancers, settings and containers."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path

from nasclustergui.local import profiles
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.plans import plan_confirm, plan_create
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec, VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip
from tests.demo.office import containers, monitoring, names
from tests.demo.office.names import ARCHIVE, MEDIA, PROJECTS
from tests.lab.balancer_helpers import run_plan
from tests.lab.cluster import Lab
from tests.lab.paths import node_address, node_name
from tests.lab.services.etcd import etcdctl

ADDRESS = "10.77.0.100"  # the virtual IP
MOUNTS = {PROJECTS: 1, MEDIA: 2, ARCHIVE: 3}  # the node on which each volume's clients run
FILLED_PERCENT = {1: 40, 2: 62, 3: 25}  # by disk; stands for data that would take too long to write
WORK_FOLDERS = {PROJECTS: ("work",), MEDIA: ("photos/harbour", "photos/workshop", "films"), ARCHIVE: ("inbox",)}
LOST_FOLDER = "town-hall/tender"
# Sizes in bytes. The files are few, because the versions and the restore plans of each are recorded.
DOCUMENTS = {
    PROJECTS: {
        "bakery-website/offer.odt": 2_100_000,
        "templates/letter.ott": 3_400_000,
        "town-hall/budget.ods": 1_300_000,
        f"{LOST_FOLDER}/contract.pdf": 2_800_000,
        f"{LOST_FOLDER}/floor-plan.pdf": 4_600_000,
        "trade-fair/flyer.pdf": 3_900_000,
    },
    ARCHIVE: {"2024/accounts.pdf": 2_400_000, "2025/accounts.pdf": 2_700_000},
}
SETTINGS = {
    "config/smb/workgroup": "OFFICE",
    "config/smb/netbios_name": "NAS",
    "config/smb/min_protocol": "SMB3",
    "config/nfs/version": "4.2",
    "config/global/timezone": "Europe/Berlin",
    "config/global/language": "de",
    "config/mail/server": "mail.office.example",
    "config/mail/port": "587",
    "config/mail/user": "nas",
    "config/mail/password": "not-in-the-recording",
    "config/backup/schedule": '{"daily": "02:30", "keep": 14, "volumes": ["projects", "media"]}',
    "config/quota/warn_percent": "80",
    "services/web/replicas": "4",
    "services/web/version": "2.3.1",
    "services/indexer/replicas": "1",
    "services/indexer/version": "1.8.0",
}


def gluster(lab: Lab, *words: str, check: bool = True) -> str:
    return lab.exec(1, "gluster", "--mode=script", *words, timeout=180, check=check).stdout


def put(lab: Lab, key: str, value: str) -> None:
    etcdctl(lab.spec, "put", f"/cluster/{key}", value)


def set_up_cluster(lab: Lab, profile: Path) -> None:
    """Set up storage and load balancers. If the lab has a swarm, add containers, monitoring and scaling."""
    _assign_racks(profile)
    _fill_disks(lab)
    _create_volumes(lab)
    _create_files(lab)
    for key, value in SETTINGS.items():
        put(lab, key, value)
    with closing(Session(profiles.load_profile(profile))) as session:
        session.nodes.connect_all(20.0)
        servers = tuple(ServerSpec(node_name(n), f"{node_address(n)}:8080") for n in (1, 2, 3, 4))
        api = BalancerSpec("api", binds=(":8081",), servers=servers, balance="leastconn", check="/health")
        run_plan(session, plan_create, api)
        run_plan(session, plan_confirm)
        run_plan(session, plan_set_vip, VirtualIpSpec("office", f"{ADDRESS}/24", 51, (node_name(1), node_name(2))))
        if not lab.spec.swarm:
            return
        containers.deploy(lab, session)
        monitoring.set_up_monitoring(lab, session)
        monitoring.set_up_scaling(lab, session, profile)


def _assign_racks(path: Path) -> None:
    profile = profiles.load_profile(path)
    nodes = tuple(replace(node, rack=rack) for node, rack in zip(profile.nodes, names.RACKS, strict=True))
    path.write_text(format_profile(replace(profile, nodes=nodes)))


def _fill_disks(lab: Lab) -> None:
    for n in lab.spec.numbers:
        for disk, percent in FILLED_PERCENT.items():
            lab.exec(n, "fallocate", f"--length={lab.spec.disk_mb * percent // 100}M", f"/bricks/d{disk}/filler")


def _create_volumes(lab: Lab) -> None:
    def bricks(disk: int, name: str, *nodes: int) -> list[str]:
        return [f"{node_name(n)}:/bricks/d{disk}/{name}" for n in nodes]

    gluster(lab, "volume", "create", PROJECTS, "replica", "3", *bricks(1, PROJECTS, 1, 2, 3))
    gluster(lab, "volume", "create", MEDIA, "disperse-data", "3", "redundancy", "1", *bricks(2, MEDIA, 1, 2, 3, 4))
    gluster(lab, "volume", "create", ARCHIVE, "replica", "3", *bricks(3, ARCHIVE, 1, 2, 3))
    for name in MOUNTS:
        if name != MEDIA:  # a dispersed volume does not allow less than 60 s
            gluster(lab, "volume", "set", name, "cluster.heal-timeout", "10")
        gluster(lab, "volume", "start", name)
    gluster(lab, "volume", "set", PROJECTS, "performance.cache-size", "128MB")
    gluster(lab, "volume", "set", PROJECTS, "cluster.use-anonymous-inode", "no")
    gluster(lab, "volume", "quota", PROJECTS, "enable")


def _create_files(lab: Lab) -> None:
    """Mount each volume on its client node and write the initial files."""
    for name, n in MOUNTS.items():
        lab.exec(n, "mkdir", "-p", f"/mnt/{name}")
        lab.exec(n, "mount", "-t", "glusterfs", f"localhost:/{name}", f"/mnt/{name}")
        for path, size in DOCUMENTS.get(name, {}).items():
            write_document(lab, name, path, size)
    for folder, limit in (("templates", "200MB"), ("trade-fair", "12MB"), ("town-hall", "100MB")):
        gluster(lab, "volume", "quota", PROJECTS, "limit-usage", f"/{folder}", limit)


def write_document(lab: Lab, volume: str, path: str, size: int) -> None:
    script = 'mkdir -p "$(dirname "$1")" && head -c "$2" /dev/urandom > "$1"'
    lab.exec(MOUNTS[volume], "sh", "-c", script, "sh", f"/mnt/{volume}/{path}", str(size))


WRITE = """
import os, sys
top, count, size, word, *folders = sys.argv[1:]
for folder in folders:
    os.makedirs(f"{top}/{folder}", exist_ok=True)
    for n in range(int(count)):
        with open(f"{top}/{folder}/{word}-{n:04}.odt", "wb") as file:
            file.write(os.urandom(int(size)))
"""


def write(lab: Lab, volume: str, count: int, size: int, word: str = "draft") -> None:
    """Write `count` files to each work folder through the volume's mount."""
    words = (f"/mnt/{volume}", str(count), str(size), word, *WORK_FOLDERS[volume])
    lab.exec(MOUNTS[volume], "/usr/bin/python3", "-c", WRITE, *words, timeout=400)
