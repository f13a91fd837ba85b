"""People work on a share with every option on while each node in turn is off. Healthy and GO mean equal copies."""

import itertools
import json
import time
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from random import Random

import pytest

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.logins import cli
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient, after_grace
from tests.lab.outage_work import Change, OfficeWork
from tests.lab.procs import wait_until
from tests.lab.roots import NodeOS
from tests.lab.services.shares import FLOATING_ADDRESSES, SMB_PASSWORD, SMB_USER, VOLUME, wait_for_ctdb
from tests.lab.smb_cluster import SETUP, create_user, floating_addresses_on, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares_installed": True, "snap": True}
SUBPARTS = ("seeds_4_to_6", "seeds_7_to_10")
PART_TIME_LIMIT = 7200
SEEDS = (range(1, 4), range(4, 7), range(7, 11))
SHARE = "office"
SCRIPTS = Path(__file__).parent / "scripts"
RECOVERY_SECONDS = 300
STATUS = "status --json"
OUTAGES = ("shutdown", "power cut", "cable")


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Iterator[Lab]:
    if cluster.spec.os == NodeOS.DEBIAN13:
        add_backports(cluster)
    run = CommandLine(cluster)
    nodes = ",".join(("127.0.0.1", *map(cluster.address, cluster.spec.numbers)))
    cluster.exec(1, "gluster", "volume", "set", VOLUME, "auth.allow", nodes)
    run_app(cluster, *SETUP, "--yes")
    create_user(cluster, SMB_USER)
    run("gluster guard install --yes")
    cluster.exec(1, "gluster", "--mode=script", "snapshot", "config", "activate-on-create", "enable")
    snapshot = f"auto-{VOLUME}-daily_20260131-0200"  # As a schedule names it
    cluster.exec(1, "gluster", "--mode=script", "snapshot", "create", snapshot, VOLUME, "no-timestamp", timeout=240)
    run("gluster peer boot-guard --yes --ensure")
    options = f"--purpose windows --admin {SMB_USER} --size-limit 100MB --recycle-bin --previous-versions"
    run(f"share create {SHARE} {VOLUME} {options} --yes")
    run("share nfs setup --yes")
    export = f"--volume {VOLUME} --directory {SHARE} --rw 10.77.0.0/24 --squash none --versions 3,4"
    run(f"share nfs create {SHARE} {export} --accept-lost-updates --accept-nfs-bypass --yes")
    run(f"share tune {SHARE} vm --no-benchmark --yes")
    wait_for_all_clear(cluster, [STATUS], seconds=30)
    with on_hub(cluster.name):
        yield cluster


def run_smb_client(lab: Lab, verb: str, address: str, text: str = "") -> str:
    assert wait_until(lambda: smbclient(lab, address, "pwd", share=SHARE, seconds=20).returncode == 0, 180, pause=1)
    arguments = (verb, address, SHARE, SMB_USER, SMB_PASSWORD)
    return lab.hub("/usr/bin/python3", str(SCRIPTS / "smb_tree.py"), *arguments, text=text, timeout=600).stdout


def work(lab: Lab, address: str, over_smb: list[Change], over_nfs: list[Change]) -> None:
    run_smb_client(lab, "change", address, json.dumps(over_smb))
    with closing(NfsClient(address, f"/{SHARE}", version=3)) as client:
        for name, path, *rest in over_nfs:
            arguments = [text.encode() if name == "write" else f"/{text}" for text in rest]
            after_grace(partial(getattr(client, name), f"/{path}", *arguments))


def switch_off(lab: Lab, n: int, outage: str) -> None:
    """Return when the other nodes have taken over."""
    if outage == "shutdown":
        lab.exec(n, "systemctl", "poweroff", check=False)
        assert wait_until(lambda: not lab.status()[n - 1].on, 180, pause=0.5)
    elif outage == "cable":
        lab.unplug(n)
    else:
        lab.poweroff(n)
    others = [other for other in lab.spec.numbers if other != n]
    assert wait_until(lambda: sum(len(floating_addresses_on(lab, other)) for other in others) == 3, 180, pause=1)


def switch_on(lab: Lab, n: int, outage: str) -> None:
    if outage == "cable":
        lab.plug(n)
    else:
        lab.poweron(n)


def assert_equal_bricks(lab: Lab) -> None:
    script = (SCRIPTS / "brick_tree.py").read_text()
    first, *others = (
        json.loads(lab.exec(n, "python3", "-", f"/bricks/d1/{VOLUME}/{SHARE}", text=script).stdout)
        for n in lab.spec.numbers
    )
    for tree in others:
        differing = {
            path: (first.get(path), tree.get(path)) for path in first | tree if first.get(path) != tree.get(path)
        }
        assert not differing, json.dumps(differing, indent=1)


def assert_same_tree_everywhere(lab: Lab, expected: dict[str, str]) -> None:
    wait_for_ctdb(lab.spec)
    first, *others = (json.loads(run_smb_client(lab, "list", address)) for address in FLOATING_ADDRESSES)
    assert {path: content for path, (content, _permissions) in first.items()} == expected
    assert others == [first, first]
    for address in FLOATING_ADDRESSES:
        lines = lab.hub("nfs-ls", "-R", f"nfs://{address}/{SHARE}", timeout=300).stdout.splitlines()
        paths = {line.split(maxsplit=5)[-1].lstrip("/") for line in lines}
        assert {path for path in paths if not path.startswith(".")} == expected.keys(), address


def assert_options_are_documented(lab: Lab) -> None:
    lines = lab.exec(1, "gluster", "volume", "info", VOLUME).stdout.partition("Options Reconfigured:\n")[2].splitlines()
    options = {line.partition(":")[0] for line in lines if not line.startswith("user.")}
    page = (Path(__file__).parents[2] / "docs/design/gluster-options.md").read_text()
    assert options
    assert {option for option in options if f"`{option}`" not in page} == set()


def is_healthy(status: dict) -> bool:
    """Leave out the one warning that an administrator would silence: NFS does not apply the Windows ACLs."""
    keys = {problem["key"] for problem in status["problems"] if problem["severity"] != "info"}
    return status["verdict"] == "Healthy" or keys == {f"share/access/nfs/{SHARE}"}


def wait_for_all_clear(lab: Lab, questions: list[str], seconds: float = RECOVERY_SECONDS) -> None:
    """Ask in turn until each has had its all-clear. The bricks are judged first, since a client's listing can heal."""
    deadline = time.monotonic() + seconds
    unanswered = set(questions)
    for question in itertools.cycle(questions):
        status, output, errors = cli(lab, lab.profile_path, *question.split())
        if status == 0 and (question != STATUS or is_healthy(json.loads(output))):
            assert_equal_bricks(lab)
            unanswered.discard(question)
        if not unanswered:
            return
        if question in unanswered and time.monotonic() > deadline:
            pytest.fail(json.dumps(json.loads(output)["problems"], indent=1) if question == STATUS else output + errors)


@pytest.mark.parametrize("seeds", SEEDS, ids=("seeds_1_to_3", *SUBPARTS))
def test_healthy_and_go_mean_equal_copies(office: Lab, seeds: range) -> None:
    for seed in seeds:
        work_through_outages(office, seed)
    assert_options_are_documented(office)


def test_folder_that_a_node_cannot_open_is_reported_until_it_can(office: Lab) -> None:
    def affected_nodes() -> set[str]:
        problems = json.loads(cli(office, office.profile_path, *STATUS.split())[1])["problems"]
        prefix = f"gluster/{VOLUME}/hidden-directories/"
        return {problem["key"].removeprefix(prefix) for problem in problems if problem["key"].startswith(prefix)}

    def nodes_that_fail() -> set[str]:
        """List the folder through the mount of node2 and the NFS server of node3."""
        over_nfs = office.hub("nfs-ls", "-R", f"nfs://{office.address(3)}/{SHARE}", check=False).stdout
        listings = {"node2": office.exec(2, "ls", "-R", top, check=False).stdout, "node3": over_nfs}
        return {node for node, listing in listings.items() if "contract" not in listing}

    top = f"/srv/gluster/{VOLUME}/{SHARE}/loop"
    office.sh(1, f"mkdir -p {top}/outer/inner && touch {top}/outer/contract")
    assert wait_until(lambda: not nodes_that_fail(), 120, pause=2)
    office.sh(1, f"cd {top} && mv outer/inner . && mv outer inner/")
    assert wait_until(lambda: nodes_that_fail() == affected_nodes() == {"node2", "node3"}, 60, pause=2)
    switch_off(office, 2, "shutdown")
    switch_on(office, 2, "shutdown")
    assert wait_until(lambda: nodes_that_fail() == affected_nodes() == {"node3"}, RECOVERY_SECONDS, pause=2)
    office.sh(1, f"cd {top} && mv inner/outer .")
    wait_for_all_clear(office, [STATUS])
    assert not nodes_that_fail()


def work_through_outages(office: Lab, seed: int) -> None:
    random = Random(seed)
    over_smb = OfficeWork("smb", seed)
    over_nfs = OfficeWork("nfs", seed)
    office.sh(1, f"cd /srv/gluster/{VOLUME}/{SHARE} && rm -rf smb nfs loop .recycle-*/*", timeout=300)
    work(office, FLOATING_ADDRESSES[0], over_smb.first_changes(), over_nfs.first_changes())
    for n, outage in zip(random.sample((1, 2, 3), 3), random.sample(OUTAGES, 3), strict=True):
        switch_off(office, n, outage)
        try:
            work(office, random.choice(FLOATING_ADDRESSES), over_smb.changes(), over_nfs.changes())
        finally:
            switch_on(office, n, outage)
        wait_for_all_clear(office, [f"node may-reboot node{n % 3 + 1}", STATUS])
        assert_same_tree_everywhere(office, over_smb.checksums() | over_nfs.checksums())
