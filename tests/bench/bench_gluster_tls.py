"""A replica 3 volume with TLS compared with one without, on the same disks and in alternating rounds (wall time)."""

import time
from collections.abc import Iterator
from statistics import median

from tests.bench.measure import Figure
from tests.lab.cluster import Lab
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name

LARGE_MIB = 100
SMALL_FILES = 100
ROUNDS = 5
LAB = True
TIMEOUT = 900
TINY = {"LARGE_MIB": 1, "SMALL_FILES": 2, "ROUNDS": 1}
_VOLUMES = {"tls": "on", "plain": "off"}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    workloads = {
        "writing a large file": f"dd if=/dev/zero of=large bs=1M count={LARGE_MIB} conv=fsync",
        "reading a large file": "dd if=large of=/dev/null bs=1M",
        "creating small files": f"head -c {SMALL_FILES}0000 /dev/zero | split -b 10000 - $(mktemp -dp .)/",
    }
    with Lab.up(nodes=3, name=process_lab_name("bench"), disks=1, etcd=False) as lab:
        _mount_volumes(lab)
        for title, script in workloads.items():
            rounds = [[_seconds(lab, f"cd /mnt/{name} && {script}") for name in _VOLUMES] for _round in range(ROUNDS)]
            ratio = median(tls / plain for tls, plain in rounds)
            detail = ", ".join(f"{tls:.2f} s / {plain:.2f} s" for tls, plain in rounds)
            yield Figure(f"GlusterFS with TLS / without: {title}", f"{ratio:.2f} ×", detail=detail)


def _mount_volumes(lab: Lab) -> None:
    create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench -keyout -"
    pem = lab.sh(1, create).stdout
    files = [f"{folder}/glusterfs.{kind}" for folder in ("/etc/ssl", "/usr/lib/ssl") for kind in ("ca", "key", "pem")]
    for n in lab.spec.numbers:
        lab.exec(n, "tee", *files, text=pem)
    for name, value in _VOLUMES.items():
        bricks = " ".join(f"node{n}:/bricks/d1/{name}" for n in lab.spec.numbers)
        for words in (f"create {name} replica 3 {bricks}", f"set {name} server.ssl {value} client.ssl {value}"):
            lab.sh(1, f"gluster volume {words}")
        lab.sh(1, f"gluster volume start {name} && mkdir /mnt/{name}")
        lab.sh(1, f"mount -t glusterfs -o direct-io-mode=enable node1:/{name} /mnt/{name}")


def _seconds(lab: Lab, script: str) -> float:
    started_at = time.monotonic()
    lab.sh(1, script, timeout=TIMEOUT)
    return time.monotonic() - started_at
