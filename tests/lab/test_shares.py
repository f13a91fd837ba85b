"""SMB shares, users and sessions on a Samba and CTDB cluster that was configured by hand."""

import json
import re
import shlex
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profile_toml import parse_profile
from nasclustergui.machines.daemons.read import scan_command
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.inside import hub_command
from tests.lab.logins import cli
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SMB_PASSWORD, SMB_USER, wait_for_ctdb
from tests.lab.test_discovery_cli import login_options, run_cli

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True, "snap": True}
ALICE = f"{SMB_USER}%{SMB_PASSWORD}"
PASSWORD = "grün 'x\" $HOME \\n"
SHARING_VIOLATION = "0xc0000043"
DENIED = "NT_STATUS_ACCESS_DENIED"
PUT = "put /etc/debian_version"
SMB_CONF = "/etc/samba/smb.conf"
RELOAD = "smbcontrol smbd reload-config"
REMOVE_ADDED_LINE = f"sed -i 3d {SMB_CONF}; {RELOAD}"


@pytest.fixture
def run(cluster: Lab) -> CommandLine:
    return CommandLine(cluster)


def smb(lab: Lab, share: str, commands: str = "ls", *, login: str = ALICE, node: int = 2) -> str:
    """Return the output of smbclient."""
    service = f"//{lab.address(node)}/{share}"
    result = lab.hub(
        "smbclient",
        "-s",
        "/dev/null",
        "-p445",
        "-t",
        "90",
        service,
        "-U",
        login,
        "-c",
        commands,
        check=False,
        timeout=120,
    )
    return result.stdout + result.stderr


def works(output: str) -> bool:
    return "NT_STATUS" not in output and ("blocks available" in output or "putting file" in output)


@contextmanager
def fault(lab: Lab, node: int, inject: str, *, undo: str) -> Iterator[None]:
    lab.sh(node, inject)
    try:
        yield
    finally:
        lab.sh(node, undo)


@contextmanager
def exclusive_open(lab: Lab, node: int, share: str = "team") -> Iterator[str]:
    """Hold a file open through a node. Yields "open" or the error code."""
    script = str(Path(__file__).parent / "scripts" / "smb_open.py")
    argv = ["/usr/bin/python3", "-I", script, lab.address(node), share, "Büro plan.ods", SMB_USER, SMB_PASSWORD]
    with subprocess.Popen(
        hub_command(lab.paths, argv), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as client:
        yield client.stdout.readline().strip()


def test_share_from_the_window_admits_only_its_users_and_networks(cluster: Lab, run: CommandLine, app: App) -> None:
    app.wait(lambda: app.controller.state.state_of(SHARE), "the shares", 120)
    app.page("share")
    page = app.workspace.services["share"]
    app.wait(lambda: page.tables["smb"].tree.select_key("team") and page.create_button.isEnabled(), "the page", 120)
    app.page("people")
    people = app.frame.pages["people"]
    app.click(people.create_button)
    form = people.tables["users"].dialog
    form.name.setText("bob")
    form.password.first_edit.setText(PASSWORD)
    form.password.repeat_edit.setText(PASSWORD)
    app.click(form.review_button)
    app.finish(app.agree(app.plan()), 300)
    app.wait(lambda: people.tables["users"].tree.select_key("bob"), "the new user", 120)
    app.page("share")
    app.click(page.create_button)
    form = page.tables["smb"].dialog
    form.name.setText("sales")
    form.lists["users"].set_lines(["bob"])
    form.lists["networks"].set_lines(["10.77.0.0/24"])
    app.click(form.review_button)
    app.finish(app.agree(app.plan()), 300)

    bob = f"bob%{PASSWORD}"
    assert len({cluster.exec(n, "id", "bob").stdout for n in (1, 2, 3)}) == 1
    assert "smbpasswd" in audit_file().read_text()
    assert "$HOME" not in audit_file().read_text()
    assert works(smb(cluster, "sales", f"{PUT} offer", login=bob))
    assert "offer" in smb(cluster, "sales", login=bob, node=3)
    assert DENIED in smb(cluster, "sales", login=ALICE)
    assert DENIED in smb(cluster, "sales", login="%")
    run("share set sales --network 192.168.7.0/24 --yes")
    assert DENIED in smb(cluster, "sales", login=bob)


def test_second_exclusive_open_is_refused_until_the_first_is_closed(cluster: Lab, run: CommandLine) -> None:
    with exclusive_open(cluster, 2) as first:
        with exclusive_open(cluster, 3) as second:
            assert (first, second) == ("open", SHARING_VIOLATION)
        (file,) = run.data("share file list")
        assert (file["name"], file["node"], file["user"], file["is_exclusive"]) == (
            "Büro plan.ods",
            "node2",
            "alice",
            True,
        )
        run(f"share file close {file['id']} --yes")
        with exclusive_open(cluster, 3) as third:
            assert third == "open"
            (session,) = (session for session in run.data("share session list") if session["files"])
            run(f"share session close {session['id']} --yes")
            assert run.data("share file list") == []


def problem_titles(lab: Lab) -> list[str]:
    _status, output, _errors = cli(lab, lab.profile_path, "status", "--json")
    return [problem["title"] for problem in json.loads(output)["problems"]]


def test_directory_that_no_user_can_write_to_is_reported(cluster: Lab) -> None:
    with fault(cluster, 1, f"chown root: {MOUNT_POINT}/team", undo=f"chown {SMB_USER}: {MOUNT_POINT}/team"):
        assert wait_until(lambda: DENIED in smb(cluster, "team", f"{PUT} refused"), 60)
        assert any("SMB share team" in title and "denies access" in title for title in problem_titles(cluster))


@pytest.mark.long
def test_closed_parent_directory_is_named(cluster: Lab) -> None:
    with fault(cluster, 1, f"chmod 700 {MOUNT_POINT}", undo=f"chmod 755 {MOUNT_POINT}"):
        status, output, _errors = cli(cluster, cluster.profile_path, "probe")
        assert status == 1
        assert f"No allowed user can enter {MOUNT_POINT} (owner 0:0, mode 700)" in output


@pytest.mark.long
@pytest.mark.parametrize(
    ("group", "is_admitted"),
    [("All domain users", False), ("Sales Team", True), ("NT Authority\\Authenticated Users", True)],
)
def test_windows_group_in_valid_users_must_exist(cluster: Lab, group: str, is_admitted: bool) -> None:
    restrict = f"""net groupmap add ntgroup='Sales Team' unixgroup=$(id -gn {SMB_USER}) &&
        net conf setparm team 'valid users' '@"{group}"'"""
    undo = "net conf delparm team 'valid users'; net groupmap delete ntgroup='Sales Team'"
    with fault(cluster, 1, restrict, undo=undo):
        cluster.exec(2, "net", "cache", "flush")
        assert wait_until(lambda: works(smb(cluster, "team")) is is_admitted, 60)
        refusals = [title for title in problem_titles(cluster) if "SMB share" in title]
        assert refusals == ([] if is_admitted else ["SMB share team on node1, node2, node3 refuses logins"])


@pytest.fixture
def new_volume(cluster: Lab) -> Iterator[str]:
    gluster = "gluster --mode=script volume"
    cluster.sh(1, f"{gluster} create fresh node1:/bricks/d1/fresh && {gluster} start fresh", timeout=120)
    yield "fresh"
    for node in (1, 2, 3):
        cluster.sh(node, "systemctl disable --now nascluster-mount@fresh", timeout=120)
    cluster.sh(1, f"{gluster} stop fresh && {gluster} delete fresh", timeout=120)


def check_share_of_whole_volume_is_writable(lab: Lab, run: CommandLine, volume: str) -> None:
    top = f"/srv/gluster/{volume}"
    assert ".nascluster-probe" in lab.sh(1, f"ls -A /bricks/d1/{volume}").stdout
    run(f"share create all {volume} --directory / --yes")
    assert lab.sh(1, f"stat -c '%U:%G %a' {top}").stdout.strip() == "root:users 2775"
    assert works(smb(lab, "all", f"mkdir folder; {PUT} folder/file"))

    lab.sh(1, f"chgrp root {top} && chmod 00755 {top}")  # As an earlier release left it
    assert DENIED in smb(lab, "all", f"{PUT} file", node=1)
    lab.sh(1, f"chgrp users {top} && chmod 2775 {top}")  # The manual's remedy
    assert wait_until(lambda: works(smb(lab, "all", f"{PUT} file")), 60)
    run("share delete all --yes")


def test_round_trips_stay_out_of_sight_and_leave_nothing_behind(
    cluster: Lab, run: CommandLine, new_volume: str
) -> None:
    run("probe setup --yes")
    try:
        check_share_of_whole_volume_is_writable(cluster, run, new_volume)
        team = next(entry for entry in run.data("probe")["endpoints"] if entry["key"] == "share/smb/team")
        assert team["level"] == "round-trip"
        assert "probe" not in run("share list") + run("share user list")
        assert "probe" not in cluster.hub("smbclient", "-gL", cluster.address(3), "-U", ALICE, timeout=120).stdout
        assert DENIED in smb(cluster, "nascluster-probe-files")
        cluster.exec(1, "smbpasswd", "-s", "nascluster-probe", text="known-now\n" * 2)
        assert DENIED in smb(cluster, "team", login="nascluster-probe%known-now")
        assert "blocks available" in smb(cluster, "nascluster-probe-files", login="nascluster-probe%known-now")
    finally:
        run("probe remove --yes")
    traces = cluster.sh(
        2, f"cat /etc/passwd /etc/group; pdbedit -L; net conf list; sharesec --view-all; ls -A {MOUNT_POINT}"
    )
    assert not re.search("nascluster-probe|DENIED", traces.stdout)
    assert works(smb(cluster, "team"))


@pytest.mark.long
def test_round_trips_leave_nothing_behind_when_the_application_is_killed(cluster: Lab, run: CommandLine) -> None:
    """The bricks of node1 are frozen, so that the round trips are under way when the application dies."""

    def probe_processes() -> str:
        return "".join(cluster.sh(n, "pgrep -f '^python3 -ISc'", check=False).stdout for n in cluster.spec.numbers)

    def files() -> list[str]:
        listing = cluster.exec(
            2, "find", MOUNT_POINT, "-type", "f", "!", "-path", "*/.ctdb/*", "-printf", "%p %s %T@\\n"
        )
        return sorted(listing.stdout.splitlines())

    run("probe setup --yes")
    try:
        run("probe")
        before = files()
        argv = hub_command(cluster.paths, (*PROGRAM, "--cluster", str(cluster.profile_path), "probe"))
        cluster.exec(1, "fsfreeze", "--freeze", "/bricks/d1")
        try:
            with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as application:
                is_writing = wait_until(lambda: has_waiting_probe(cluster), 120, pause=0.2)
                application.kill()
        finally:
            cluster.exec(1, "fsfreeze", "--unfreeze", "/bricks/d1")
        assert is_writing
        assert wait_until(lambda: not probe_processes(), 120, pause=1.0)
        assert files() == before
        assert "nascluster-probe" not in cluster.exec(2, "smbstatus").stdout
    finally:
        run("probe remove --yes")


def passes_monitor_event(lab: Lab, node: int) -> bool:
    """Run CTDB's health checks to their end. CTDB cancels them when its own next run begins."""
    for _attempt in range(5):
        result = lab.exec(node, "ctdb", "event", "run", "60", "legacy", "monitor", timeout=90, check=False)
        if "got cancelled" not in result.stdout + result.stderr:
            break
    return result.returncode == 0


def has_waiting_probe(lab: Lab) -> bool:
    return any(lab.sh(n, "pgrep --older 1 -f '^python3 -ISc'", check=False).stdout for n in lab.spec.numbers)


@pytest.mark.long
@pytest.mark.parametrize(
    ("inject", "undo", "title"),
    [
        (
            "iptables -A INPUT -s 10.77.0.1 -p tcp --dport 445 -j REJECT",
            "iptables -F INPUT",
            "on node2 cannot be reached",
        ),
        (f"sed -i '2a hosts deny = 10.77.0.1' {SMB_CONF}; {RELOAD}", REMOVE_ADDED_LINE, "on node2 rejects clients"),
        (f"sed -i '2a server signing = requird' {SMB_CONF}", REMOVE_ADDED_LINE, "node2 cannot load its configuration"),
        (
            f"mount -i -o bind,ro {MOUNT_POINT}/team {MOUNT_POINT}/team",
            f"umount -il {MOUNT_POINT}/team",
            "on node2 is read-only",
        ),
    ],
    ids=["blocked port", "hosts deny", "typing error", "read-only mount"],
)
def test_fault_of_one_node_is_named_and_forbids_the_reboot_of_another(
    cluster: Lab, inject: str, undo: str, title: str
) -> None:
    # While smb.conf is invalid, CTDB checks the directories in its cached copy, which may name a deleted share.
    passes_monitor_event(cluster, 2)
    with fault(cluster, 2, inject, undo=undo):
        assert wait_until(lambda: not works(smb(cluster, "team", f"{PUT} refused")), 60, pause=2)
        titles = problem_titles(cluster)
        assert any(title in found for found in titles), titles
        status, answer, _errors = cli(cluster, cluster.profile_path, "node", "may-reboot", "node1")
        assert status != Exit.OK, answer + cluster.sh(1, "ctdb status; ctdb ip all").stdout
        assert "node2" in answer
    wait_for_ctdb(cluster.spec)


@pytest.mark.long
@pytest.mark.parametrize(
    ("settings", "title"),
    [
        (
            {"vfs objects": "full_audit glusterfs_fuse", "full_audit:success": "mkdir rmdir"},
            "The VFS stack of SMB share team",
        ),
        ({"vfs objects": "full_audit glusterfs_fuse", "full_audit:success": "mkdirat"}, ""),
        ({"force user": "samba"}, "SMB share team on node1, node2, node3 refuses logins"),
        ({"force group": "staff2"}, "SMB share team on node1, node2, node3 refuses logins"),
        ({"force user": "ALICE"}, ""),
        ({"available": "no"}, "Share team now refuses connections"),
        ({"read only": "yes"}, "Share team has become read-only"),
        ({"hosts deny": "10.77.0.1"}, "Share team now refuses connections"),
    ],
    ids=[
        "outdated audit settings",
        "working audit settings",
        "unknown force user",
        "unknown force group",
        "force user in capitals",
        "disabled",
        "read-only",
        "hosts deny",
    ],
)
def test_status_agrees_with_a_client_after_a_share_was_edited(
    cluster: Lab, settings: dict[str, str], title: str
) -> None:
    def share_problems() -> list[str]:
        return [found for found in problem_titles(cluster) if "hare team" in found]

    assert share_problems() == []
    edits = (f"net conf setparm team '{name}' '{value}'" for name, value in settings.items())
    inject = " && ".join(("net conf showshare team >/var/tmp/team.conf", *edits))
    with fault(cluster, 1, inject, undo="net conf import /var/tmp/team.conf team"):
        assert works(smb(cluster, "team", f"{PUT} edited")) is not bool(title)
        assert [found[: len(title)] for found in share_problems()] == ([title] if title else [])


@pytest.mark.long
def test_unusual_texts_are_stored_exactly(cluster: Lab, run: CommandLine) -> None:
    name = "Jörg's Büro #1 $x"
    comment = "[global] ; guest ok = yes # 'ß' `id` $(id)"
    directory = "Übung [1]/it's; a=b #c"
    create = shlex.join(["share", "create", name, "files", "--comment", comment, "--directory", directory, "--yes"])
    run(create)
    assert json.loads(run(f"{create} --ensure --json"))["changed"] is False
    run(f"{create} --read-only --ensure", Exit.TAKEN)
    share = run.data(f"share show {shlex.quote(name)}")
    assert (share["name"], share["comment"], share["directory"]) == (name, comment, directory)
    assert (
        f"Disk|{name}|{comment}\n"
        in cluster.hub("smbclient", "-gL", cluster.address(3), "-U", ALICE, timeout=120).stdout
    )
    assert works(smb(cluster, name, f"{PUT} note"))
    assert DENIED in smb(cluster, name, login="%")
    assert passes_monitor_event(cluster, 1)
    with exclusive_open(cluster, 3, share=name):
        assert "alice" in run(f"share delete {shlex.quote(name)} --dry-run")
        run(f"share delete {shlex.quote(name)} --yes")
        assert wait_until(lambda: not run.data("share file list"), 60)
    assert "NT_STATUS_BAD_NETWORK_NAME" in smb(cluster, name)
    cluster.exec(1, "test", "-s", f"{MOUNT_POINT}/{directory}/note")


@pytest.mark.long
def test_groups_readers_and_the_life_of_a_user(cluster: Lab, run: CommandLine, tmp_path: Path) -> None:
    secret = tmp_path / "password"
    secret.write_text("first-one\n")
    cluster.exec(3, "useradd", "--uid", "2500", "only-here")
    run("share group create crew --member alice --yes")
    run(f"share user create carol --password-file {secret} --yes")
    run("share create crew files --user @crew --reader carol --recycle-bin --yes")
    carol = "carol%first-one"
    assert works(smb(cluster, "crew", f"mkdir plans; {PUT} plans/a"))
    assert works(smb(cluster, "crew", login=carol))
    assert DENIED in smb(cluster, "crew", f"{PUT} b", login=carol)
    run("share group set crew --add carol --remove alice --yes")
    run("share set crew --no-readers --yes")
    assert DENIED in smb(cluster, "crew")
    assert works(smb(cluster, "crew", f"{PUT} plans/a; del plans/a; ls .recycle-carol/plans/a", login=carol))

    cluster.exec(3, "userdel", "carol")
    assert "missing on node3: carol" in run("share list")
    run("share user sync --yes")
    assert works(smb(cluster, "crew", login=carol, node=3))
    run("share user disable carol --yes")
    assert "ACCOUNT_DISABLED" in smb(cluster, "crew", login=carol)
    secret.write_text("second-one\n")
    run(f"share user passwd carol --password-file {secret} --yes")
    assert "LOGON_FAILURE" in smb(cluster, "crew", login=carol)
    assert works(smb(cluster, "crew", login="carol%second-one"))
    run("share user delete carol --yes")
    assert "LOGON_FAILURE" in smb(cluster, "crew", login="carol%second-one")
    run("share set crew --all-users --guest --yes --confirm crew")
    assert works(smb(cluster, "crew", login="%"))
    run("share group delete crew --yes")


@pytest.mark.long
def test_scheduled_snapshot_is_a_previous_version(cluster: Lab, run: CommandLine) -> None:
    run("share create history files --previous-versions --yes")
    assert works(smb(cluster, "history", f"{PUT} report"))
    assert "no previous versions: history" in run("share list")
    snapshot = "auto-files-daily_20260131-0200"
    cluster.exec(1, "gluster", "--mode=script", "snapshot", "create", snapshot, "files", "no-timestamp", timeout=240)
    cluster.exec(1, "gluster", "--mode=script", "snapshot", "activate", snapshot, timeout=120)
    assert works(smb(cluster, "history", "put /etc/shells report"))
    assert "no previous versions" not in run("share list")
    version = "@GMT-2026.01.31-02.00.00"
    assert wait_until(lambda: version in smb(cluster, "history", "allinfo report"), 60, pause=2)
    assert Path("/etc/debian_version").read_text() in smb(cluster, "history", f"get {version}/report -")
    assert "snapshot directory" not in run("status")

    cluster.exec(2, "systemctl", "stop", "nascluster-versions")
    assert "node2 shows no previous versions" in run("status")
    run("share set history --no-previous-versions --yes")
    run("share set history --previous-versions --yes")
    assert wait_until(lambda: version in smb(cluster, "history", "allinfo report"), 60, pause=2)


@pytest.mark.long
def test_cluster_is_discovered_from_one_node(cluster: Lab) -> None:
    status, found = run_cli(cluster, "profile", "discover", f"root@{cluster.address(2)}", *login_options(cluster))
    assert status == 0, found
    profile = parse_profile(found["profile"], "discovered")
    assert sorted(profile.share.nodes) == ["node1", "node2", "node3"]
    for n in (1, 2, 3):
        assert re.findall(r"inet ([\d.]+)", cluster.exec(n, *scan_command().argv).stdout) == [cluster.address(n)]


@pytest.mark.long
def test_second_volume_shows_renames_everywhere_and_its_hung_mount_is_reported(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(1, "gluster --mode=script volume create more node1:/bricks/d1/more && gluster volume start more")
    run("share create second more --yes")
    assert all(works(smb(cluster, "second", f"{PUT} from{n}", node=n)) for n in (1, 2, 3))
    smb(cluster, "second", "rename from2 saved", node=1)
    assert wait_until(lambda: "NOT_FOUND" in smb(cluster, "second", "get from2 -"), 60, pause=3)
    smb(cluster, "second", "rename saved from2", node=1)
    assert wait_until(lambda: "getting file" in smb(cluster, "second", "get from2 -"), 60, pause=3)
    cluster.sh(3, "echo CTDB_SAMBA_SKIP_SHARE_CHECK=yes >>/etc/ctdb/script.options")
    cluster.exec(3, "systemctl", "kill", "--signal=STOP", "nascluster-mount@more")
    try:
        assert "node3 cannot serve these SMB shares: second" in run("share list")
    finally:
        cluster.exec(3, "systemctl", "kill", "--signal=CONT", "nascluster-mount@more")
    run("share delete second --yes")


@pytest.mark.long
def test_reboot_check_reads_the_files_of_the_next_start(cluster: Lab) -> None:
    cluster.sh(1, "cp -a /etc/ctdb /root && ctdb event script disable legacy 50.samba")
    cluster.sh(1, "cd /etc/ctdb && sed -i s,/24,, public_addresses && sed -i 2d nodes && echo typo=1 >>ctdb.conf")
    try:
        _status, answer, _errors = cli(cluster, cluster.profile_path, "node", "may-reboot", "node1")
    finally:
        cluster.sh(1, "cp -a /root/ctdb /etc")
    for finding in ("smbd would not start", "in ctdb.conf", "in public_addresses", "nodes file does not match"):
        assert finding in answer


@pytest.mark.long
def test_reboot_check_needs_the_file_of_the_floating_addresses(cluster: Lab) -> None:
    with fault(cluster, 3, "mv /etc/ctdb/public_addresses /root", undo="mv /root/public_addresses /etc/ctdb"):
        status, answer, _errors = cli(cluster, cluster.profile_path, "node", "may-reboot", "node3")
    assert status != Exit.OK
    assert "node3 could not hold a floating address" in answer


@pytest.mark.long
def test_share_settings_survive_a_restart_of_samba_and_can_still_be_lifted(cluster: Lab, run: CommandLine) -> None:
    """smbd loads the registry when it starts, and its children inherit what it has loaded."""
    run("share create whole files --directory / --network 192.168.7.0/24 --yes")
    cluster.exec(1, "net", "conf", "setparm", "whole", "hide files", "/*.tmp/")
    cluster.exec(2, "systemctl", "restart", "smbd")
    assert wait_until(lambda: DENIED in smb(cluster, "whole"), 60)
    run("share set whole --all-networks --yes")
    listing = smb(cluster, "whole")
    assert "team" in listing
    assert ".ctdb" not in listing
    assert run.data("share show whole")["parameters"]["hide files"] == "/*.tmp/"
    run("share delete whole --yes")
    assert "NT_STATUS_BAD_NETWORK_NAME" in smb(cluster, "whole")


@pytest.mark.long
def test_new_share_that_denies_access_is_no_success(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(1, f"mkdir -m 700 {MOUNT_POINT}/closed && touch {MOUNT_POINT}/closed/file")
    assert "Failed check: " in run("share create closed files --yes", Exit.NOT_IN_EFFECT)
    run("share create open files --yes")  # The other share's problem is not its own.
    run("share delete closed --yes")
    run("share delete open --yes")


@pytest.mark.long
def test_addresses_reboot_check_and_failing_check(cluster: Lab, run: CommandLine) -> None:
    wait_for_ctdb(cluster.spec)
    address = FLOATING_ADDRESSES[0]
    target = next(node["node"] for node in run.data("share node list") if address not in node["addresses"])
    run(f"share move-address {address} {target} --yes")
    assert address in cluster.exec(int(target[-1]), "ip", "-o", "address").stdout
    cluster.exec(3, "ctdb", "disable")
    assert "node3 does not serve shares: Disabled" in run("share node list")
    run("share node enable node3 --yes")
    cluster.exec(2, "systemctl", "disable", "ctdb")
    with exclusive_open(cluster, 2):
        _status, answer, _errors = cli(cluster, cluster.profile_path, "node", "may-reboot", "node2")
    assert "1 SMB session would be interrupted" in answer
    assert "ctdb would not start again on node2" in answer
    assert f"{MOUNT_POINT} would not" not in answer
    assert "/etc/ctdb" not in answer
    cluster.exec(3, "systemctl", "stop", "smbd")
    assert wait_until(
        lambda: "node3 does not serve shares: Unhealthy. 50.samba" in run("share node list"), 120, pause=3
    )


@pytest.mark.long
def test_samba_without_ctdb_on_one_volume_is_reported(cluster: Lab, run: CommandLine) -> None:
    """This ends the CTDB cluster, so it is the last test."""
    for n in (1, 2, 3):
        cluster.exec(n, "systemctl", "stop", "ctdb", timeout=120)
    assert "cannot be read on any node" in run("share list", Exit.FAILED)
    for n in (1, 2, 3):
        cluster.exec(
            n, "tee", "/etc/samba/smb.conf", text=f"[Old Team]\nWriteable = true\ndirectory = {MOUNT_POINT}/team/\n"
        )
        cluster.exec(n, "smbpasswd", "-s", "-a", SMB_USER, text=f"{SMB_PASSWORD}\n" * 2)
        cluster.exec(n, "systemctl", "restart", "smbd")
    assert "Samba shares volume files on node1, node2, node3 without CTDB" in run("share list")
    with exclusive_open(cluster, 1, "Old Team") as first, exclusive_open(cluster, 2, "Old Team") as second:
        assert (first, second) == ("open", "open")
        assert [file["node"] for file in run.data("share file list")] == ["node1", "node2"]
