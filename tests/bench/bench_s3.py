"""Benchmark the listing of many buckets, compared with one `radosgw-admin bucket stats` for each.

The listing also has each bucket's ACL, policy, rules and lock, and all users. The peer is measured for a sample of the
buckets and scaled. CPU time is that of the commands on the admin node.
"""

import resource
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.model import ObjectStore
from nasclustergui.subsystems.ceph.s3.read import PATIENT_TIMEOUT, ObjectStoreReader
from tests.bench.measure import Figure, fraction
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.s3_admin import S3Admin, start_gateway
from tests.tools.stale_labs import process_lab_name

BUCKETS = 1000
SAMPLE = 25
LAB = True
TINY = {"BUCKETS": 3, "SAMPLE": 1}


def cpu_seconds(lab: Lab, command: Command) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    lab.exec(1, *command.argv, text=command.stdin.decode(), timeout=PATIENT_TIMEOUT)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def figures(lab: Lab, session: Session) -> Iterator[Figure]:
    admin = S3Admin(lab, session)
    _key_id, client = admin.create_user("bench")
    state = admin.state()
    names = [f"bucket-{number}" for number in range(BUCKETS)]
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda name: client.create_bucket(Bucket=name), names))

    reader = ObjectStoreReader(session.nodes[state.admin_node], state.profile, Job("list"))
    started_at = time.monotonic()
    store = reader.list_all(state, ObjectStore())
    ours = time.monotonic() - started_at
    assert sum(bucket.usage is not None for bucket in store.buckets) == BUCKETS, store.error or store.usage_error
    single = [commands.bucket_usages(state.profile, store.zone, bucket=name, timeout=None) for name in names[:SAMPLE]]
    started_at = time.monotonic()
    peer_cpu = sum(cpu_seconds(lab, command) for command in single) * BUCKETS / SAMPLE
    peer = (time.monotonic() - started_at) * BUCKETS / SAMPLE
    yield fraction(f"Listing {BUCKETS} buckets / a command for each", ours, peer, 10, f"{ours:.1f} s / {peer:.0f} s")

    listing = commands.list_zone(state.profile, [store.zone.name], timeout=None)
    our_cpu = cpu_seconds(lab, listing) + cpu_seconds(
        lab, commands.bucket_usages(state.profile, store.zone, timeout=None)
    )
    yield fraction("The same in CPU time", our_cpu, peer_cpu, 10, f"{our_cpu:.1f} s / {peer_cpu:.0f} s")


def run() -> Iterator[Figure]:
    with Lab.up(name=process_lab_name("bench"), **CEPH_LAB) as lab:
        start_gateway(lab)
        with on_hub(lab.name), closing(Session(profiles.load_profile(lab.profile_path))) as session:
            yield from figures(lab, session)
