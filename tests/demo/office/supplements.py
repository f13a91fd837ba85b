"""Record Ceph, Consul, DRBD, K3s and the shares, each in a small lab, because together they overload one machine."""

import os
import subprocess
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple
from unittest.mock import patch

from nasclustergui.core.job import Job
from nasclustergui.local.authority import PASSPHRASE_VARIABLE
from nasclustergui.local.profiles import load_profile
from nasclustergui.recording.answers import dump_masked
from nasclustergui.recording.states import STATE_REQUEST
from nasclustergui.session.probes.prober import PROBES_ID
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.gateways.model import DEFAULT_GATEWAY_PORT
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.drbd.resources.read import read_candidate
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.k3s.logs import PodLogLine, PodLogQuery, read_logs
from nasclustergui.subsystems.k3s.model import Kind
from nasclustergui.subsystems.k3s.recording import RecordedDetailKind, record_detail
from nasclustergui.subsystems.k3s.redaction import redact
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.subsystems.k3s.workloads.read import read_history
from tests.demo.cluster import isolated_home, without_agent
from tests.demo.office.commands import VISIT_ENVIRONMENT, visit_command
from tests.demo.office.names import FAST
from tests.demo.office.queries import recording_queries
from tests.demo.office.shares import fill_shares, read_shares
from tests.demo.office.visit_files import visit_file
from tests.lab.ceph_reading import read_json, run_cli
from tests.lab.cluster import Lab
from tests.lab.drbd_pair import WAIT_SECONDS, create_pair
from tests.lab.failover_cluster import CEPH_LAB
from tests.lab.netns import on_hub
from tests.lab.s3_admin import md5_argument, s3_client
from tests.lab.services.ceph import add_sample_data, wait_until_clean
from tests.lab.services.consul import add_sample_services
from tests.lab.services.k3s import create_sample_workloads, kubectl
from tests.tools.stale_labs import process_lab_name

NO_OTHER_SERVICES: dict[str, Any] = {"disks": 0, "etcd": False, "agent": False, "peer": False}
CONNECT_TIMEOUT = 120.0
CEPH_STATISTICS_DELAY = 12.0  # seconds until the OSDs have reported the sample data


class Supplement(NamedTuple):
    """The arguments of a subsystem's lab, and the functions that fill it and read what its page shows.

    `more_actions` is a pattern for the IDs of actions to visit besides the subsystem's own. `browses` has the volumes
    whose snapshots the restore browser shows.
    """

    lab_options: dict[str, Any]
    fill: Callable[[Lab], None]
    read: Callable[[Session, Job], None]
    more_actions: str = ""
    browses: tuple[str, ...] = ()


def _fill_ceph(lab: Lab) -> None:
    """Add images, an object store with a gateway on two nodes, and a file system."""
    add_sample_data(lab.spec)
    workstation = {"XDG_CONFIG_HOME": str(lab.paths.root / "config"), PASSPHRASE_VARIABLE: "only for the demo"}
    with patch.dict(os.environ, workstation):  # The new CA is deleted with the lab.
        run_cli(lab, "ceph s3 setup node1 node2 --no-balancer --dns-name s3.office.example --yes")
    keys = {user: read_json(lab, f"ceph s3 user create {user} --yes")["result"] for user in ("scanner", "website")}
    for line in (
        "s3 bucket create invoices --owner scanner --object-lock --retention-days 3650",
        "s3 bucket create inbox --owner scanner --max-bytes 200M",
        "s3 rule create inbox processed --prefix processed/ --days 30 --confirm inbox",
        "s3 bucket create downloads --owner website",
        "fs create files --node node1 --node node2 --pg-num 8",
        "fs dir create files:/renders --max-bytes 2G",
        "fs snapshot create files:/renders before-relaunch",
        "fs key create renders files:/renders",
    ):
        run_cli(lab, f"ceph {line} --yes")
    with on_hub(lab.name):
        _upload_samples(lab, keys)
    wait_until_clean(lab.spec)


def _upload_samples(lab: Lab, keys: dict[str, Any]) -> None:
    ca_file = lab.paths.root / "s3-ca.pem"
    ca_file.write_text(keys["scanner"]["ca_certificate"])
    endpoint = f"https://{lab.address(1)}:{DEFAULT_GATEWAY_PORT}"
    scanner, website = (
        s3_client(key["access_key"], key["secret_key"], endpoint, verify=str(ca_file)) for key in keys.values()
    )
    website.put_bucket_acl(Bucket="downloads", ACL="public-read")
    for client, bucket, count in ((scanner, "invoices", 12), (scanner, "inbox", 30), (website, "downloads", 5)):
        for number in range(count):
            body = bytes(900_000 + 7_000 * number)
            client.put_object(Bucket=bucket, Key=f"{number}.pdf", Body=body, **md5_argument(body))


def _read_ceph(session: Session, job: Job) -> None:
    manager = session.require_manager(CEPH)
    job.sleep(CEPH_STATISTICS_DELAY)
    for image in manager.read_once(job).images:
        manager.rbd_reader(job).used_bytes(image.spec)
    manager.read(job)


def _read_consul(session: Session, job: Job) -> None:
    session.require_manager(CONSUL).read(job)


def _fill_drbd(lab: Lab) -> None:
    create_pair(lab, "accounting", mount="/srv/accounting")
    create_pair(lab, "mail", minor=1, disk="/dev/vdc", mount="/srv/mail")
    for n in lab.spec.guest_numbers:
        lab.exec(n, "systemctl", "enable", "drbd@accounting.target", "drbd@mail.target", timeout=WAIT_SECONDS)


def _read_drbd(session: Session, job: Job) -> None:
    manager = session.require_manager(DRBD)
    for resource in manager.read(job).resources:
        manager.inspect(resource.name, job)
    for name in session.nodes:
        read_candidate(session.nodes[name], job)


def _fill_k3s(lab: Lab) -> None:
    """Add an application. Traefik must not take port 80, on which the office's HAProxy listens."""
    published = ("service/traefik", "daemonset/svclb-traefik-0a1b2c3d")
    kubectl(lab.spec, "delete", "--namespace=kube-system", "--cascade=foreground", *published)
    create_sample_workloads(lab.spec)


def _read_k3s(session: Session, job: Job) -> None:
    manager = session.require_manager(K3S)
    state = manager.read(job)
    client = manager.find_ready_client(job)
    recorder = session.recorder
    assert recorder is not None
    for ref in state.objects:
        record_detail(recorder, RecordedDetailKind.YAML, ref, redact(client.get(ref.api_path, job)))
        if ref.kind in (Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DAEMON_SET):
            record_detail(recorder, RecordedDetailKind.HISTORY, ref, read_history(client, ref, job))
    for pod in state.pods:
        lines: list[PodLogLine] = []
        read_logs(manager, PodLogQuery(pod.ref), lines.extend, job)
        record_detail(recorder, RecordedDetailKind.LOGS, pod.ref, lines)


# None of them runs on the fourth node, which the office scenario powers off. K3s's commands look for it there too.
SUPPLEMENTS = {
    "ceph": Supplement({"nodes": 3, "ceph": 3}, fill=_fill_ceph, read=_read_ceph),
    "consul": Supplement(
        {"nodes": 3, "consul": 3, "consul_acl": False, "etcd": True},  # The office keeps its own keys in etcd.
        fill=lambda lab: add_sample_services(lab.spec),
        read=_read_consul,
    ),
    "drbd": Supplement({"nodes": 0, "guests": 2}, fill=_fill_drbd, read=_read_drbd),
    "k3s": Supplement(
        {"nodes": 4, "k3s": 3}, fill=_fill_k3s, read=_read_k3s, more_actions=r"node\.(reboot|upgrade|maintain|drain)"
    ),
    "share": Supplement(
        CEPH_LAB | {"disks": 1, "gluster": True, "peer": True},
        fill=fill_shares,
        read=read_shares,
        more_actions=r"backup\.",
        browses=(FAST,),
    ),
}


def record_supplement(subsystem: str, target: Path) -> None:
    """Start the subsystem's lab and record it, replacing `target` and the file of its visit."""
    supplement = SUPPLEMENTS[subsystem]
    with Lab.up(name=process_lab_name(subsystem), **(NO_OTHER_SERVICES | supplement.lab_options)) as lab:
        supplement.fill(lab)
        with on_hub(lab.name):
            _visit(lab, subsystem, visit_file(target, "pages"))
            _record_state(lab, subsystem, target)


def _record_state(lab: Lab, subsystem: str, target: Path) -> None:
    profile = load_profile(lab.profile_path)
    job = Job("record")
    with recording_queries(target, profile) as recorder, closing(Session(profile)) as session:
        session.nodes.connect_all(CONNECT_TIMEOUT)
        probes = session.prober.probe_once(
            session.read_all(job),
            job,
            select=lambda endpoints: [each for each in endpoints if each.subsystem_id == subsystem],
        )
        assert not probes.failed_results, probes.failed_results
        recorder.record_answer(PROBES_ID, STATE_REQUEST, fingerprint=0, serialize=lambda: dump_masked(probes))
        session.start_recording(recorder)
        session.invalidate_cache()
        SUPPLEMENTS[subsystem].read(session, job)


def _visit(lab: Lab, subsystem: str, target: Path) -> None:
    actions = "|".join(filter(None, (f"{subsystem}[.]", SUPPLEMENTS[subsystem].more_actions)))
    places = (f"--pages={subsystem}$", f"--actions={actions}", f"--commands={subsystem} ")
    browsed = ("--browse", *(f"{volume}:" for volume in SUPPLEMENTS[subsystem].browses))
    environment = {**without_agent(), **isolated_home(lab.paths.root), **VISIT_ENVIRONMENT}
    subprocess.run(visit_command(lab.profile_path, target, *places, *browsed), env=environment, check=True)
