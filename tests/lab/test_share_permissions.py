"""ACLs, as the application and real SMB clients see them."""

import json
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundle_script
from nasclustergui.core.resources import Script, resource_text
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.model.permissions import Operation
from nasclustergui.subsystems.share.permissions.commands import ACL_MODULES
from nasclustergui.subsystems.share.permissions.effective_access import effective_access
from nasclustergui.subsystems.share.permissions.read import read_acls, read_login
from nasclustergui.subsystems.share.permissions.share_rules import ShareRules
from nasclustergui.subsystems.share.storage.acl_storage import share_storage
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.lab import share_permissions as scene
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}
STORAGE = {"posix": "", "windows": scene.WINDOWS, "ignoring": f"{scene.WINDOWS}\nacl_xattr:ignore system acls = yes"}
RULES = (
    "",
    "",
    "",
    "",
    "valid users = @sales\nread list = Bob",
    "invalid users = carol\nadmin users = bob",
    "read only = yes\nwrite list = +clerks",
    "force group = clerks",
    "force group = +sales",
    "force user = bob\nread list = alice",
    "force user = carol\nadmin users = alice",
    "comment = share permissions",
)
SHARE_ACL = "S-1-22-2-3001:ALLOWED/0/READ,S-1-22-1-2002:ALLOWED/0/CHANGE"
MODULES = (*ACL_MODULES, "acl")
# Unlike the application, this also sets the ACLs of single files.
CREATE_FILES = """
import json, os, sys
script, options, acls = json.load(sys.stdin)
exec(script)
names = vars(sys.modules["acl"])
store = names["PosixAcls"]() if options is None else names["WindowsAcls"](options)
os.umask(0)
for path, acl in acls.items():
    print("text", file=open(path, "w")) if path.endswith("file") else os.mkdir(path)
for path, acl in acls.items():
    store.write(os.open(path, os.O_RDONLY), acl)
"""


@pytest.fixture(scope="module")
def run(cluster: Lab) -> CommandLine:
    scene.prepare(cluster)
    return CommandLine(cluster)


def smbcacls(lab: Lab, n: int, share: str, *arguments: str) -> str:
    return lab.hub("smbcacls", f"//{lab.address(n)}/{share}", f"--user=alice%{SMB_PASSWORD}", *arguments).stdout


def test_windows_acl_is_the_same_for_the_application_and_clients(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(1, f"cd {MOUNT_POINT}/office && mkdir -p Büro/2027 && echo x | tee Büro/file Büro/2027/file")
    smbcacls(cluster, 2, "office", "Büro", "--set", "ACL:NAS\\bob:ALLOWED/OI|CI/READ,ACL:NAS\\alice:ALLOWED/OI|CI/FULL")
    entries = run.data("share permissions show office Büro")["entries"]
    assert {(entry["name"], entry["level"]) for entry in entries} == {("NAS\\bob", "read"), ("NAS\\alice", "full")}

    change = "share permissions set office Büro --allow @clerks=modify --deny bob=write --allow 'creator owner=full'"
    run(f"{change} --yes")
    assert "already has" in run(f"{change} --yes --ensure")
    assert "3 changed" in run("share permissions set office Büro --recursive --open-narrower --yes --confirm office")
    for n, folder in ((1, "Büro"), (2, "Büro\\2027")):
        assert "clerks:ALLOWED/OI|CI/RWXD" in smbcacls(cluster, n, "office", "Büro")
        assert "clerks:ALLOWED/I/RWXD" in smbcacls(cluster, n, "office", f"{folder}\\file")
        assert scene.client_errors(cluster, n, "office", folder, "bob")["create_files"]
        cluster.sh(n, f"cd {MOUNT_POINT}/office/Büro && echo x | tee file 2027/file")
        assert not scene.client_errors(cluster, n, "office", folder, "carol")["create_files"]
        cluster.sh(n, f"cd {MOUNT_POINT}/office/Büro && echo x | tee file 2027/file")
    assert "denied to NAS\\bob" in run("share permissions explain office Büro --user bob")
    assert "inherited" in run("share permissions set office Büro/2027 --remove bob --yes", Exit.INVALID)
    run("share permissions set office Büro/2027 --no-inherit --remove bob --yes")
    assert "bob" not in smbcacls(cluster, 2, "office", "Büro\\2027")
    run("share permissions set office Büro/2027 --inherit --yes")
    assert "bob:DENIED/OI|CI|I/" in smbcacls(cluster, 2, "office", "Büro\\2027")
    assert "no user or group" in run("share permissions set office --allow @gone=read --yes", Exit.INVALID)


def test_posix_acl_is_the_same_for_the_application_and_clients(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(1, f"cd {MOUNT_POINT}/team && mkdir plans && echo x >plans/file && chown -R alice plans")
    smbcacls(cluster, 2, "team", "plans", "--add", "ACL:NAS\\bob:ALLOWED/0/READ")
    entries = run.data("share permissions show team plans")["entries"]
    assert ("bob", "read") in {(entry["name"], entry["level"]) for entry in entries}
    change = "--mode 2750 --remove bob --allow carol=modify"
    run(f"share permissions set team plans {change} --recursive --yes --confirm team")
    for n in cluster.spec.numbers:
        assert "carol:ALLOWED/OI|CI/FULL" in smbcacls(cluster, n, "team", "plans")
        assert scene.client_errors(cluster, n, "team", "plans", "bob")["list"]
    assert not any(scene.client_errors(cluster, 2, "team", "plans", "carol").values())
    run("share permissions set team plans --remove carol --owner bob --owner @sales --yes")
    assert cluster.exec(1, "stat", "-c", "%U %G %a", f"{MOUNT_POINT}/team/plans").stdout == "bob sales 2750\n"
    assert scene.client_errors(cluster, 2, "team", "plans", "carol")["create_files"] == "0xc0000022"


def test_read_only_attribute_is_explained(cluster: Lab, run: CommandLine) -> None:
    commands = "put /etc/debian_version kept; setmode kept +r"
    cluster.hub("smbclient", f"//{cluster.address(1)}/team", f"--user=alice%{SMB_PASSWORD}", "-c", commands)
    assert "read-only attribute" in run("share permissions explain team kept --user alice")


@pytest.mark.parametrize("share", ["team", "office"])
def test_links_are_not_followed(cluster: Lab, run: CommandLine, share: str) -> None:
    outside = f"{MOUNT_POINT}/outside-{share}"
    links = f"ln -s {outside} folder && ln -s {outside}/a soft && ln {outside}/b hard && mkfifo pipe && touch own"
    cluster.sh(1, f"mkdir {outside} && touch {outside}/a {outside}/b && mkdir {MOUNT_POINT}/{share}/links")
    cluster.sh(1, f"cd {MOUNT_POINT}/{share}/links && {links}")
    before = cluster.exec(1, "ls", "-ld", outside, f"{outside}/a", f"{outside}/b").stdout
    output = run(f"share permissions set {share} links --allow bob=modify --recursive --yes --confirm {share}")
    assert "1 changed, 0 unchanged, 4 skipped" in output
    assert "is a link" in run(f"share permissions set {share} links/folder --allow bob=modify --yes", Exit.FAILED)
    assert cluster.exec(1, "ls", "-ld", outside, f"{outside}/a", f"{outside}/b").stdout == before


def test_replacing_outlives_the_connection_and_continues_after_the_job_has_died(cluster: Lab, run: CommandLine) -> None:
    def finished_files() -> int:
        return int(cluster.sh(1, "cat /var/lib/nascluster-permissions/* | wc -c").stdout) // 8

    cluster.sh(1, f"cd {MOUNT_POINT}/office && mkdir many && cd many && seq 1500 | xargs touch", timeout=600)
    line = "share permissions set office many --allow bob=modify --recursive --yes --confirm office"
    with ThreadPoolExecutor() as pool:
        first_run = pool.submit(run, line, Exit.UNKNOWN)
        assert wait_until(finished_files, 120)
        cluster.exec(1, "pkill", "-KILL", "--full", "^sshd.*@notty")
        assert "continues by itself" in first_run.result()
    at_disconnection = finished_files()
    assert wait_until(lambda: finished_files() > at_disconnection, 60)
    cluster.sh(1, "pkill -KILL --full '^/usr/bin/python3 -Ic .*tree_job'")
    assert finished_files() < 1500
    assert "0 skipped, 0 failed" in run(line)
    assert all("bob:ALLOWED/I/RWXD" in smbcacls(cluster, 2, "office", f"many/{n}") for n in (1, 750, 1500))


def create_combinations(lab: Lab, storage: str) -> list[tuple[str, str]]:
    """Create a share for each set of rules, with a generated folder and file for each user."""
    random = Random(storage)
    sids = [lab.exec(1, "net", "lookup", "name", user).stdout.split()[0] for user in scene.USERS]
    shares = {f"{storage}{number}": rules for number, rules in enumerate(RULES)}
    for share, rules in shares.items():
        scene.add_share(lab, share, f"{STORAGE[storage]}\n{rules}")
    lab.exec(1, "sharesec", list(shares)[-1], "--replace", SHARE_ACL)
    combinations = [(share, user) for share in shares for user in scene.USERS]
    acls = {
        f"{MOUNT_POINT}/{share}/{user}{file}": scene.random_posix_acl(random, is_folder=not file)
        if storage == "posix"
        else scene.random_windows_acl(random, sids)
        for share, user in combinations
        for file in ("", "/file")
    }
    options = dict(line.split(" = ") for line in STORAGE[storage].splitlines()[1:]) or None
    script = bundle_script(
        Script("", name="main"), {name: resource_text("share", "permissions", f"{name}.py") for name in MODULES}
    )
    lab.exec(1, "python3", "-c", CREATE_FILES, text=json.dumps([script, options, to_json_data(acls)]), timeout=600)
    return combinations


@pytest.mark.usefixtures("run")
@pytest.mark.parametrize("storage", STORAGE)
def test_effective_access_agrees_with_a_client(cluster: Lab, session: Session, storage: str) -> None:
    combinations = create_combinations(cluster, storage)
    job = Job("explain")
    state = session.require_manager(SHARE).read_once(job)
    node = session.nodes["node1"]
    differences = []
    outcomes = set()

    def compare(share: str, user: str) -> None:
        rules = ShareRules(state.require_share(share), state.nodes[0], user)
        login = read_login(node, rules, job)
        decisions = {}
        for path in (user, f"{user}/file"):
            permissions = read_acls(node, share_storage(rules.node, rules.share), path, job)
            decisions |= effective_access(rules, login, permissions).decisions
        errors = scene.client_errors(cluster, 2, share, user, user)
        for operation, decision in decisions.items():
            outcomes.add((operation, decision.is_allowed))
            if decision.is_allowed == bool(errors[operation]):
                differences.append(f"{share} {user} {operation}: {errors[operation] or 'works'}; {decision.reason}")
                print(differences[-1], permissions)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda combination: compare(*combination), combinations))
    assert not differences, "\n".join(differences)
    assert len(outcomes) == 2 * len(Operation)
