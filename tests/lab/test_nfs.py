"""NFS exports on a CTDB cluster that was configured by hand, with libnfs as the client."""

import shlex
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE, EVENT_SCRIPT
from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient, after_grace, churn_concurrently
from tests.lab.procs import wait_until
from tests.lab.roots import NodeOS
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SMB_PASSWORD, SMB_USER, wait_for_ctdb
from tests.lab.smb_cluster import floating_addresses_on, smbclient, wait_for_floating_address

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 1, "shares": True}
ADDRESS = FLOATING_ADDRESSES[0]
ALL_NODES = ["node1", "node2", "node3"]
CREATE_TEAM = (
    "share nfs create team --volume files --directory team --rw 10.77.0.0/24 --versions 3,4 --anonymous-uid 2001"
    " --accept-lost-updates --yes"
)


@pytest.fixture(scope="module")
def run(cluster: Lab) -> Iterator[CommandLine]:
    if cluster.spec.os == NodeOS.DEBIAN13:
        add_backports(cluster)
    command_line = CommandLine(cluster)
    command_line("share nfs setup --yes")
    command_line(CREATE_TEAM)
    with on_hub(cluster.name):
        yield command_line


def wait_until_served(run: CommandLine, name: str, nodes: list[str] = ALL_NODES) -> None:
    def serving_nodes() -> list[str]:
        return next(export for export in run.data("share nfs list")["exports"] if export["name"] == name)["served_by"]

    assert wait_until(lambda: serving_nodes() == nodes, 180, pause=2), run("share nfs list --json")


def check_exports(cluster: Lab) -> None:
    """Run CTDB's periodic check of the exports now."""
    for n in cluster.spec.numbers:
        cluster.exec(n, "flock", "/run/nascluster-nfs/check_exports.lock", EVENT_SCRIPT, "check_exports")


def test_nfs_and_smb_see_the_same_files_on_every_node(cluster: Lab, run: CommandLine, tmp_path: Path) -> None:
    file = tmp_path / "letter"
    for text in ("first draft", "the second, longer draft"):
        file.write_text(text)
        assert smbclient(cluster, ADDRESS, f"put {file} letter").returncode == 0
        for address, version in zip(FLOATING_ADDRESSES, (4, 4, 3), strict=True):
            with closing(NfsClient(address, "/team", version=version)) as client:
                assert after_grace(lambda: client.read("/letter")) == text.encode()
    with closing(NfsClient(FLOATING_ADDRESSES[1], "/team")) as client:
        client.write("/reply", b"thank you")
    assert "thank you" in smbclient(cluster, ADDRESS, "get reply -").stdout
    assert "already set up" in run("share nfs setup --yes --ensure")
    assert "already exists" in run(f"{CREATE_TEAM} --ensure")
    stop_plan = run("gluster volume stop files --dry-run")
    assert all(text in stop_plan for text in ("SMB shares: team", "NFS exports: /team", "cluster lock"))


def test_round_trips_use_an_export_that_clients_do_not_see(cluster: Lab, run: CommandLine) -> None:
    run("probe setup --yes")
    try:
        team = next(entry for entry in run.data("probe")["endpoints"] if entry["key"] == "share/nfs/team")
        assert team["level"] == "round-trip"
        root = cluster.hub("nfs-ls", f"nfs://{ADDRESS}/?version=4", timeout=120).stdout
        assert "team" in root
        assert "probe" not in root + run("share nfs list")
    finally:
        run("probe remove --yes")
    assert "probe" not in cluster.exec(2, "cat", CONFIG_FILE).stdout


@pytest.mark.long
def test_directory_that_only_root_can_write_to_is_reported_and_opened(cluster: Lab, run: CommandLine) -> None:
    def is_reported() -> bool:
        return any("share nfs set-owner old everyone" in str(problem) for problem in run.data("status")["problems"])

    def write_as_user() -> None:
        """Connect each time, since an idle libnfs client does not renew its lease."""
        with closing(NfsClient(ADDRESS, "/old", uid=3000)) as user:
            after_grace(lambda: user.write("/letter", b"x"))

    cluster.exec(1, "install", "-d", "-m", "775", "-o", "65534", "-g", "65534", f"{MOUNT_POINT}/old")
    run("share nfs create old --volume files --directory old --rw 10.77.0.0/24 --accept-lost-updates --yes")
    with pytest.raises(OSError, match="ACCESS"):
        write_as_user()
    assert is_reported()
    run("share nfs set-owner old everyone --yes")
    assert not is_reported()
    write_as_user()
    run("share nfs delete old --yes")


def test_lock_excludes_another_client_of_the_same_address(run: CommandLine) -> None:
    with closing(NfsClient(ADDRESS, "/team")) as first, closing(NfsClient(ADDRESS, "/team")) as second:
        after_grace(lambda: first.write("/ledger", b"0"))
        first.lock("/ledger")
        with pytest.raises(OSError, match="DENIED"):
            second.lock("/ledger")


def test_access_rules_apply_to_existing_mounts(cluster: Lab, run: CommandLine) -> None:
    directory = "Büro [1]/it's; } #$(x)"
    clients = "--rw 10.77.0.0/24,fd00:1::/64,2001:db8::5,10.0.0.0/8 --accept-lost-updates"
    owner = "--owner 65534:65534"
    run(f"share nfs create odd --volume files --directory {shlex.quote(directory)} {clients} {owner} --yes")
    with closing(NfsClient(ADDRESS, "/odd")) as root, closing(NfsClient(ADDRESS, "/odd", uid=3000)) as stranger:
        after_grace(lambda: root.write("/squashed", b"x"))
        assert cluster.exec(2, "stat", "-c", "%u", f"{MOUNT_POINT}/{directory}/squashed").stdout == "65534\n"
        with pytest.raises(OSError, match="ACCESS"):
            stranger.write("/denied", b"x")
        with pytest.raises(OSError, match="ACCES"):
            NfsClient(ADDRESS, "/odd", version=3)
        for_everyone = f"share nfs set odd --rw * --ro 10.77.0.1 --yes --confirm {cluster.name}"
        assert "failover volume" in run(for_everyone, Exit.INVALID)
        run(f"{for_everyone} --accept-lost-updates")
        assert root.read("/squashed") == b"x"
        with pytest.raises(OSError, match="ROFS"):
            root.write("/denied", b"x")
        run("share nfs set odd --rw 192.0.2.0/24 --ro '' --yes")
        with pytest.raises(OSError, match="ACCESS"):
            root.read("/squashed")
        with pytest.raises(OSError, match="NOENT"):
            NfsClient(ADDRESS, "/odd")
        run("share nfs delete odd --yes")
        with pytest.raises(OSError, match="STALE"):
            root.read("/squashed")
    assert cluster.exec(1, "cat", f"{MOUNT_POINT}/{directory}/squashed").stdout == "x"


@pytest.mark.long
def test_concurrent_clients_read_their_data_and_crash_no_server(run: CommandLine) -> None:
    churn_concurrently(FLOATING_ADDRESSES[:2], "/team", rounds=100)
    assert [server["restarts"] for server in run.data("share nfs list")["servers"]] == [0, 0, 0]


@pytest.mark.long
def test_central_names_reach_the_running_samba(cluster: Lab, run: CommandLine) -> None:
    sid = cluster.exec(1, "net", "getlocalsid").stdout.split()[-1]
    run("drift --enforce nodes/netbios-name/node1 --yes")
    cluster.exec(1, "net", "conf", "setparm", "global", "workgroup", "REGISTRY")
    run("etcd put /cluster/config/smb/workgroup office --yes")
    run("drift --enforce nodes/workgroup/node1 --yes")
    for n in (1, 2, 3):
        login = f"--user={SMB_USER}%{SMB_PASSWORD}"
        answer = cluster.hub("rpcclient", login, "--command=lsaquery 5; lsaquery 3", cluster.address(n)).stdout
        assert all(text in answer for text in ("NASLAB", sid, "OFFICE")), answer


@pytest.mark.long
def test_central_nfs_version_reaches_the_running_ganesha(cluster: Lab, run: CommandLine) -> None:
    run("etcd put /cluster/config/nfs/version 3 --yes")
    assert "team uses NFS 4" in run("drift --enforce share/nfs/version --yes", Exit.INVALID)
    run("share nfs set team --versions 3 --yes")
    run("drift --enforce share/nfs/version --yes")
    assert cluster.sh(2, "rpcinfo -t localhost nfs 4", check=False).returncode
    run("etcd put /cluster/config/nfs/version 4.1 --yes")
    run("drift --enforce share/nfs/version --yes")
    cluster.sh(2, f"rpcinfo -t localhost nfs 4 && grep 'Minor_Versions = 0, 1;' {CONFIG_FILE}")
    run("share nfs set team --versions 3,4 --yes")
    NfsClient(ADDRESS, "/team", version=4).close()


@pytest.mark.long
def test_lost_directory_is_reported_and_its_replacement_is_exported(cluster: Lab, run: CommandLine) -> None:
    directory = f"{MOUNT_POINT}/old scans"
    run("share nfs create scans --volume files --directory 'old scans' --ro 10.77.0.1 --yes")
    check_exports(cluster)
    cluster.exec(1, "rmdir", directory)
    check_exports(cluster)
    wait_until_served(run, "scans", [])
    cluster.exec(1, "mkdir", directory)
    check_exports(cluster)
    wait_until_served(run, "scans", [])
    run("share nfs setup --yes")
    wait_until_served(run, "scans")
    NfsClient(ADDRESS, "/scans").close()
    run("share nfs delete scans --yes")


@pytest.mark.long
def test_crashed_server_restarts_and_loads_an_export_when_its_volume_returns(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(1, "gluster volume create spare node1:/bricks/d1/spare && gluster volume start spare")
    run("share nfs create spare --volume spare --ro 10.77.0.1 --yes")
    cluster.exec(1, "gluster", "--mode=script", "volume", "stop", "spare")
    wait_until_served(run, "spare", [])
    cluster.exec(2, "systemctl", "kill", "--signal=KILL", "nfs-ganesha")
    wait_until_served(run, "team")
    listing = run.data("share nfs list")
    assert [server["restarts"] for server in listing["servers"]] == [0, 1, 0]
    assert "node2" not in listing["exports"][-1]["served_by"]
    run("share nfs create brief --volume files --ro 10.77.0.1 --yes")
    run("share nfs delete brief --yes")
    cluster.exec(1, "gluster", "volume", "start", "spare")
    wait_until_served(run, "spare")
    run("share nfs delete spare --yes")


@contextmanager
def slow_start_moves_no_address(cluster: Lab) -> Iterator[None]:
    """Delay Ganesha on two nodes by three of CTDB's checks, and require that all nodes stay as they are."""
    drop_in = "/run/systemd/system/nfs-ganesha.service.d"
    delay = f"mkdir -p {drop_in} && printf '[Service]\\nExecStartPre=/bin/sleep 18\\n' >{drop_in}/slow.conf"
    wait_for_ctdb(cluster.spec)
    for n in (2, 3):
        cluster.sh(n, f"{delay} && systemctl daemon-reload && ctdb setvar MonitorInterval 5")
    seen: set[str] = set()
    finished = threading.Event()

    def watch() -> None:
        while not finished.wait(1):
            seen.add(cluster.sh(1, "ctdb -X status; ctdb -X ip all", check=False).stdout)

    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        yield
    finally:
        finished.set()
        watcher.join()
        for n in (2, 3):
            cluster.sh(n, f"rm -r {drop_in} && systemctl daemon-reload && ctdb setvar MonitorInterval 15")
    assert len(seen) == 1, seen


@pytest.mark.long
def test_slow_restart_of_all_servers_moves_no_address(cluster: Lab, run: CommandLine) -> None:
    with slow_start_moves_no_address(cluster):
        run("share nfs set team --versions 3 --yes")
        run("share nfs set team --versions 3,4 --yes")


@pytest.mark.long
def test_hung_server_loses_its_address_until_it_is_repaired(cluster: Lab, run: CommandLine) -> None:
    cluster.exec(3, "systemctl", "kill", "--signal=STOP", "nfs-ganesha")
    wait_until_served(run, "team", ["node1", "node2"])
    assert wait_until(lambda: not floating_addresses_on(cluster, 3), 180, pause=1)
    assert "restart NFS-Ganesha (node3)" in run("share nfs setup --yes --ensure")
    wait_until_served(run, "team")
    wait_for_ctdb(cluster.spec)


def problem_titles(run: CommandLine) -> list[str]:
    return [problem["title"] for problem in run.data("status")["problems"]]


@pytest.mark.long
@pytest.mark.parametrize(
    ("edit", "is_served"),
    [("/^EXPORT/,$s/Protocols = 3, 4/Protocols = 3/", False), ("s/Export_Id = 1;/Export_Id = 900;/", True)],
    ids=["version", "ID"],
)
def test_export_that_was_edited_by_hand_is_judged_by_a_mount(
    cluster: Lab, run: CommandLine, edit: str, is_served: bool
) -> None:
    def can_mount() -> bool:
        url = f"nfs://{wait_for_floating_address(cluster, 2)}/team?version=4"
        return not cluster.hub("nfs-ls", url, check=False, timeout=120).returncode

    cluster.exec(2, "sed", "-i", edit, CONFIG_FILE)
    cluster.exec(2, "systemctl", "restart", "nfs-ganesha", timeout=120)
    try:
        wait_until_served(run, "team")
        assert can_mount() is is_served
        failure = set() if is_served else {"NFS export /team on node2 does not exist"}
        titles = {title for title in problem_titles(run) if "NFS" in title}
        assert titles == {"NFS exports were changed by hand on node2", *failure}
    finally:
        run("share nfs setup --yes")
    assert wait_until(can_mount, 120, pause=2)
    assert not [title for title in problem_titles(run) if "NFS" in title]


@pytest.mark.long
@pytest.mark.parametrize(("port", "is_served"), [(892, True), (2049, False)])
def test_mount_service_is_probed_at_the_port_that_rpcbind_names(
    cluster: Lab, run: CommandLine, port: int, is_served: bool
) -> None:
    cluster.exec(2, "sed", "-i", f"s/MNT_Port = 20048/MNT_Port = {port}/", CONFIG_FILE)
    cluster.exec(2, "systemctl", "restart", "nfs-ganesha", timeout=120)
    try:
        wait_until_served(run, "team")
        url = f"nfs://{wait_for_floating_address(cluster, 2)}/team?version=3"
        assert wait_until(lambda: not cluster.hub("nfs-ls", url, check=False).returncode, 10, pause=2) is is_served
        critical = [problem["text"] for problem in run.data("status")["problems"] if problem["severity"] == "critical"]
        assert bool(critical) is not is_served
        assert all("rpcbind names port 2049 instead of 20048" in text for text in critical)
    finally:
        run("share nfs setup --yes")
