"""`share import` from a standalone Samba into clustered shares, judged by Samba's clients."""

import os
from collections.abc import Iterator
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.plan import Plan, bullet_list
from nasclustergui.subsystems.share.file_import.commands import import_directory
from nasclustergui.subsystems.share.file_import.dialogs.import_files import ImportFilesDialog
from nasclustergui.subsystems.share.file_import.stages import ImportStage, ImportStep
from nasclustergui.subsystems.share.subsystem import SHARE
from tests.lab import share_permissions
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, problem_titles
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD, VOLUME, wait_for_ctdb
from tests.lab.smb_cluster import run_app
from tests.lab.standalone_nas import COPY_PROGRAMS, PC_DRIVE, RENAMED, StandaloneNas, running_nas

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 512, "etcd": False, "shares": True}
NODE = 3
QUOTA = ("gluster", "volume", "quota", VOLUME)


@pytest.fixture(scope="module")
def run(cluster: Lab) -> CommandLine:
    share_permissions.prepare(cluster)
    cluster.exec(1, "net", "conf", "setparm", "office", "vfs objects", "streams_xattr acl_xattr glusterfs_fuse")
    cluster.exec(1, *QUOTA, "enable", timeout=300)
    cluster.exec(1, *QUOTA, "limit-usage", "/office", "100MB", timeout=300)
    COPY_PROGRAMS.add_to(cluster, NODE)
    return CommandLine(cluster)


@pytest.fixture(scope="module")
def old(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[StandaloneNas]:
    """Each of its IDs is somebody else's on the cluster."""
    network = cluster.paths.hub_netns_file
    with running_nas(tmp_path_factory.mktemp("old"), "10.77.0.50", first_id=2001, network=network) as nas:
        yield nas


def ssh_source(old: StandaloneNas, folder: str) -> str:
    files = f"--ssh-key {old.directory}/key --known-hosts {old.directory}/known_hosts"
    return f"ssh://root@{old.address}/srv/data/{folder} {files} --node node{NODE}"


def last_run(run: CommandLine, share: str) -> dict[str, Any]:
    return run.data(f"share import show {share}")["runs"][-1]


def test_office_moves_in_over_ssh(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    share = f"//{cluster.address(2)}/office"
    old.add_sample_files()
    old.sh("echo first | tee edited updated deleted")
    assert "Not mapped: group:4242, user:4242" in run(f"share import create office {ssh_source(old, 'office')} --yes")
    assert 90 < run.data("share import show office")["survey"]["free_bytes"] / 2**20 < 100
    run("share import copy office --yes")

    assert old.smbclient(share, "get updated -; put /etc/issue edited") == "first\n"
    old.sh("echo second | tee edited updated two; rm deleted; chmod 750 names")
    run("share import set office --map user:4242=bob --yes")
    run("share import check office --yes")
    output = run("share import copy office --delete --yes --confirm office", Exit.FAILED)
    assert "do not match" in output
    assert "Files that do not match include edited." in output
    findings = run.data("share import report office")["findings"]
    assert {item["detail"] for item in findings if item["kind"] == "renamed"} == {
        f"names/{n}" for n in RENAMED.values()
    }
    assert {item["path"]: item["kind"] for item in findings if item["kind"] != "renamed"} == {
        "edited": "conflict",
        "deleted": "deleted",
        "links/outside": "outside-link",
        "links/pipe": "special-file",
    }
    assert old.smbclient(share, "get edited -; rename edited mine") == old.run("cat", "/etc/issue")
    assert "Files copied: 1 " in run("share import copy office --yes")
    run("share import verify office --yes")
    run("share import finish office --yes")
    assert "Finished and verified" in run("share import list")
    assert not cluster.sh(
        NODE, f"grep -rl PRIVATE /var/lib/nascluster-import; ls -A {MOUNT_POINT} | grep import; :"
    ).stdout

    assert old.smbclient(share, "get updated -; get orphan -", user="bob") == "second\norphan\n"
    assert old.smbclient(share, "get names\\café.txt -") == b"caf\xe9.txt".hex()
    cluster.sh(1, f"cd {MOUNT_POINT}/office && test two -ef links/one && test $(stat -c %b sparse) -lt 1000")
    assert old.view_of_samples(cluster.address(2)) == old.view_of_samples(old.address)
    assert old.rights_in_samples(cluster.address(2)) == old.rights_in_samples(old.address)


def test_new_stream_counts_as_a_change(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    """GlusterFS keeps the change time when an extended attribute is set."""
    old.sh("mkdir ../notes; cd ../notes; echo first | tee marked read; ln read link; setfattr -n user.own -v 1 read")
    share_permissions.add_share(cluster, "notes", "")
    share = f"//{cluster.address(1)}/notes"
    run(f"share import create notes {ssh_source(old, 'notes')} --yes")
    run("share import copy notes --yes")
    assert old.smbclient(share, "get read -") == "first\n"
    cluster.exec(1, "setfattr", "-n", "user.DosStream.tag:$DATA", "-v", "red", f"{MOUNT_POINT}/notes/marked")
    old.sh("cd ../notes; echo second | tee marked read")
    assert "on the cluster: 1." in run("share import copy notes --yes", Exit.FAILED)
    assert old.smbclient(share, "get marked -; get read -; get link -").split() == ["first", "second", "second"]


def test_smb_source_is_writable_in_a_team_share(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    old.sh("mkdir -p plans/2027; echo plan >plans/2027/file")
    share_permissions.add_share(cluster, "common", "force group = users")
    cluster.exec(1, "install", "-d", "-m", "2770", "-g", "users", f"{MOUNT_POINT}/common")
    login = f"--source-user bob --password-file {old.directory}/password --node node{NODE}"
    assert "no such share" in run(f"share import create common //{old.address}/ofice {login} --yes", Exit.FAILED)
    assert run.data("share show common")["import_status"] is None
    run(rf"share import create common '\\{old.address}\office\plans' {login} --folder old --yes")
    assert run.data("share show common")["import_status"] == "nothing-copied"
    assert "Import: nothing copied yet" in run("share summary common")
    run("share import copy common --yes")
    assert run.data("share summary common")["import_status"] == "unfinished"
    assert "checksums: 1 " in run("share import verify common --yes")
    assert not any(share_permissions.client_errors(cluster, 1, "common", "old\\2027", "carol").values())


def test_recycle_bin_works_below_a_closed_top_folder(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    old.sh("install -d -m 755 closed; install -d -o carol closed/own; install -o carol /etc/issue closed/own/draft")
    run(f"share create closed {VOLUME} --purpose windows --admin alice --user alice --user carol --recycle-bin --yes")
    login = f"--source-user alice --password-file {old.directory}/password --node node{NODE}"
    run(f"share import create closed //{old.address}/office/closed {login} --permissions source --yes")
    run("share import copy closed --yes")
    run("share set closed --comment moved --yes")

    share = f"//{cluster.address(2)}/closed"
    assert "ACCESS_DENIED" in old.smbclient(share, "mkdir new; ls", "carol")
    old.smbclient(share, "del own\\draft", "carol")
    assert old.smbclient(share, "get .recycle-carol\\own\\draft -", "carol") == old.sh("cat /etc/issue")
    run("share import finish closed --yes --confirm closed")


def test_upgrade_repairs_an_import_of_an_earlier_release(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    old.sh("mkdir -p 'PC files/data' 'PC files/$Recycle.Bin'; touch 'PC files/readme'")
    old.store_windows_acls({"PC files/data": PC_DRIVE})
    run(f"share create drive {VOLUME} --purpose windows --admin alice --yes")
    login = f"--password-file {old.directory}/password --node node{NODE}"
    run(f"share import create drive smb://alice@{old.address}/office/PC%20files {login} --permissions source --yes")
    run("share import copy drive --yes")
    run("share import finish drive --yes --confirm drive")
    assert cluster.exec(1, "ls", f"{MOUNT_POINT}/drive").stdout.split() == ["data", "readme"]
    title = "The imported permissions of share drive need a repair"
    assert title not in problem_titles(cluster)

    untranslated = os.getxattr(old.files / "PC files/data", "security.NTACL").hex()
    cluster.exec(1, "setfattr", "-n", "security.NTACL", "-v", f"0x{untranslated}", f"{MOUNT_POINT}/drive/data")
    cluster.exec(NODE, "rm", f"{import_directory('drive')}/repaired.json")
    share = f"//{cluster.address(2)}/drive"
    assert "ACCESS_DENIED" in old.smbclient(share, "put /etc/issue data\\file; get data\\file -; pwd", "bob")
    assert title in problem_titles(cluster)
    upgrade = run_app(cluster, "cluster", "upgrade", "--yes")
    assert "Repair the imported permissions of share drive" in upgrade
    assert title not in problem_titles(cluster)
    assert not any(share_permissions.client_errors(cluster, 2, "drive", "data", "carol").values())
    run("share import repair drive --yes")


def open_import_dialog(app: App, share: str) -> ImportFilesDialog:
    app.workspace.run_action(f"share.smb.import-files:{share}")
    app.wait(lambda: any(isinstance(dialog, ImportFilesDialog) for dialog in app.dialogs()), "the dialog")
    return next(dialog for dialog in app.dialogs() if isinstance(dialog, ImportFilesDialog))


def wait_for_step(app: App, dialog: ImportFilesDialog, step: ImportStep) -> None:
    app.wait(lambda: dialog.isVisible() and dialog.step is step and dialog.review_button.isEnabled(), step.name, 240)


def run_step(app: App, dialog: ImportFilesDialog, step: ImportStep) -> Plan:
    wait_for_step(app, dialog, step)
    app.click(dialog.review_button)
    review = app.plan()
    plan = review.plan
    app.agree(review)
    assert dialog.isVisible()
    return plan


def test_dialog_leads_from_the_source_to_the_switch(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    old.sh("mkdir -p projects/#recycle; cd projects; echo first | tee kept changed shown unshown '#recycle/old'")
    old.sh("chown bob projects/kept; chmod 600 projects/kept")
    share_permissions.add_share(cluster, "projects", f"{share_permissions.WINDOWS}\nadmin users = alice")
    with App.on(cluster) as app:
        dialog = open_import_dialog(app, "projects")
        dialog.settings.node.setCurrentIndex(dialog.settings.node.findData(f"node{NODE}"))
        app.type(dialog.settings.source, rf' "\\{old.address}\office\projects" ')
        app.type(dialog.settings.user, "alice")
        app.type(dialog.settings.password, "wrong password")
        wait_for_step(app, dialog, ImportStep.SAVE)
        app.click(dialog.review_button)
        app.wait(lambda: "refused the login" in dialog.fields["password"].error_text, "the refusal")
        assert app.workspace.plan_dialog is None
        app.type(dialog.settings.password, SMB_PASSWORD)
        run_step(app, dialog, ImportStep.SAVE)

        wait_for_step(app, dialog, ImportStep.COPY)
        assert dialog.status.summary.values_by_name()["Files"].startswith("4 ")
        app.wait(
            lambda: app.controller.state.state_of(SHARE).import_status("projects") == "nothing-copied", "the status"
        )
        run_step(app, dialog, ImportStep.COPY)
        wait_for_step(app, dialog, ImportStep.BEGIN_SWITCH)
        old.sh("cd projects; echo second >changed; rm shown")
        app.click(dialog.review_button)
        assert not dialog.review_button.isEnabled()
        app.click(dialog.status.is_source_closed)
        run_step(app, dialog, ImportStep.LIST_DELETIONS)
        wait_for_step(app, dialog, ImportStep.FINAL_PASS)

        app.click(dialog.cancel_button)
        old.sh("rm projects/unshown")
        dialog = open_import_dialog(app, "projects")
        plan = run_step(app, dialog, ImportStep.FINAL_PASS)
        assert [note.text for note in plan.consequences if "bypassing" in note.title] == [bullet_list(["shown"])]
        wait_for_step(app, dialog, ImportStep.LIST_DELETIONS)
        assert cluster.exec(1, "ls", f"{MOUNT_POINT}/projects").stdout.split() == ["changed", "kept", "unshown"]
        for step in (ImportStep.LIST_DELETIONS, ImportStep.FINAL_PASS, ImportStep.VERIFY, ImportStep.FINISH):
            run_step(app, dialog, step)
        wait_for_step(app, dialog, ImportStep.CLOSE)
        assert dialog.stage is ImportStage.FINISHED
        share = dialog.status.addresses["Windows"].text().replace("\\", "/")
        app.wait(lambda: app.controller.state.state_of(SHARE).import_status("projects") is None, "the status")
    assert run.data("share import show projects")["is_verified"]
    assert cluster.exec(1, "ls", f"{MOUNT_POINT}/projects").stdout.split() == ["changed", "kept"]
    assert old.smbclient(share, "get changed -; get kept -", user="bob") == "second\nfirst\n"
    assert "ACCESS_DENIED" in old.smbclient(share, "get kept -; pwd", user="carol")


def test_pass_completes_after_each_failure(cluster: Lab, run: CommandLine, old: StandaloneNas) -> None:
    def start_and_wait_for_data() -> None:
        run("share import copy team --yes --no-wait")
        is_receiving = f"pgrep rsync && find {MOUNT_POINT}/.nascluster-import-* -size +100k | grep large"
        assert wait_until(
            lambda: not cluster.exec(NODE, "sh", "-c", is_receiving, check=False).returncode, 300, pause=2
        )

    old.sh("mkdir ../media; head -c 70M /dev/urandom >../media/large")
    run(f"share import create team {ssh_source(old, 'media')} --bwlimit 100 --yes")
    for n in cluster.spec.numbers:
        cluster.sh(n, "fallocate -l $(($(df -m --output=avail /bricks/d1 | tail -1) - 40))M /bricks/d1/filler")
    assert "no space left" in run("share import copy team --yes", Exit.FAILED)
    for n in cluster.spec.numbers:
        cluster.exec(n, "rm", "/bricks/d1/filler")

    start_and_wait_for_data()
    with old.unplugged():
        is_running = ("pgrep", "-f", "nascluster-import copy")
        assert wait_until(lambda: bool(cluster.exec(NODE, *is_running, check=False).returncode), 600, pause=3)
    assert last_run(run, "team")["cause"] == "source-unreachable"

    start_and_wait_for_data()
    run("share import cancel team --yes")
    assert last_run(run, "team")["cause"] == "cancelled"
    start_and_wait_for_data()
    cluster.poweroff(NODE)
    cluster.poweron(NODE)
    wait_for_ctdb(cluster.spec)
    assert last_run(run, "team")["state"] == "interrupted"
    assert "The import into team failed" in problem_titles(cluster)
    assert run.data("share show team")["import_status"] == "failed"
    assert "large" not in old.smbclient(f"//{cluster.address(1)}/team", "ls")

    run("share import set team --bwlimit 0 --yes")
    run("share import copy team --yes")
    old.smbclient(f"//{cluster.address(1)}/team", "get large ../received")
    old.run("cmp", "../media/large", "../received")


def test_source_volume_that_hides_files_deletes_nothing(cluster: Lab, run: CommandLine) -> None:
    cluster.sh(
        NODE,
        """set -e
        gluster --mode=script volume create former node1:/bricks/d1/former node2:/bricks/d1/former
        gluster volume start former
        mkdir -p /mnt/former
        mount -t glusterfs localhost:/former /mnt/former
        for number in $(seq 20); do echo $number >/mnt/former/$number; done""",
        timeout=300,
    )
    share_permissions.add_share(cluster, "moved", "")
    run(f"share import create moved /mnt/former --node node{NODE} --yes")
    run("share import copy moved --yes")
    cluster.sh(2, "kill -9 $(cat /run/gluster/vols/former/*.pid)")
    assert "hides files" in run("share import copy moved --delete --yes --confirm moved", Exit.FAILED)
    assert len(cluster.exec(1, "ls", f"{MOUNT_POINT}/moved").stdout.split()) == 20
