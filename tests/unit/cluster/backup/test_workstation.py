"""Back up a workstation, and restore it in another home directory."""

from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.cluster.backup import reminder, sessions
from nasclustergui.cluster.backup.model import BackupGap
from nasclustergui.cluster.backup.workstation import read_workstation
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, NameTaken, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.local.audit import AuditEntry, AuditLog
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.authority import StoredAuthority
from nasclustergui.local.files import save_text
from nasclustergui.local.paths import audit_file, credential_replacement_file
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.model import BackupJob, BackupNode, BackupState, BackupTarget, TargetKind
from nasclustergui.subsystems.etcd.certificates.plans import plan_import_authority
from tests.support.cluster_backups import BACKUP, PROFILE, SAMPLE_FILE, SAMPLE_PASSPHRASE
from tests.support.platforms import is_private, needs_posix


def restore(backup=BACKUP, *, may_replace=False) -> Profile:
    with closing(sessions.LocalRestoreSession(backup, SAMPLE_FILE)) as session:
        session.executor.run(session.prepare_restore(may_replace=may_replace), Job(""), typed_confirmation="office")
        return load_profile(session.file)


@needs_posix("OpenSSH's client")
def test_another_home_needs_nothing_of_the_old_one(tmp_path, monkeypatch):
    ssh = Path.home() / ".ssh"
    save_text(ssh / "config", f"Host nas\n HostName 192.0.2.1\n Port 2222\n User anna\n IdentityFile {ssh}/nas\n")
    save_text(ssh / "nas", "private")
    save_text(ssh / "known_hosts", "[192.0.2.1]:2222 ssh-ed25519 AAAA\nunrelated ssh-ed25519 BBBB\n")
    AuditLog(audit_file()).write(AuditEntry("start", "office", title="Earlier"))
    profile = Profile("office", (NodeProfile("node1", "nas", role="manager"),), read_only=True)
    profile = replace(
        profile, ssh=replace(profile.ssh, config=str(ssh / "config"), known_hosts=str(ssh / "known_hosts"))
    )
    with closing(SshNodes(profile)) as nodes:
        saved, gaps = read_workstation(profile, nodes)
    assert not gaps
    for variable in ("HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"):
        monkeypatch.setenv(variable, str(tmp_path))

    restored = restore(replace(BACKUP, workstation=saved))
    assert restored.read_only
    assert restored.nodes == (NodeProfile("node1", "192.0.2.1", user="anna", port=2222, role="manager"),)
    (key,) = map(Path, restored.ssh.identity_files)
    assert key.is_relative_to(tmp_path)
    assert (key.read_text(), key.stat().st_mode & 0o777) == ("private", 0o600)
    assert Path(restored.ssh.known_hosts).read_text() == "[192.0.2.1]:2222 ssh-ed25519 AAAA\n"
    assert "Earlier" in audit_file().read_text()
    assert verify_log(audit_file()).intact


def test_other_content_is_replaced_only_on_request_and_is_kept():
    key = StoredAuthority.for_profile(restore()).key_file
    with pytest.raises(AlreadyInEffect):
        restore()
    key.write_text("newer")
    with pytest.raises(NameTaken, match=r"ca\.key"):
        restore()
    restore(may_replace=True)
    assert key.read_bytes() == BACKUP.workstation.credentials["authority/ca.key"]
    assert Path(f"{key}.before-restore-1").read_text() == "newer"
    assert "content of" not in audit_file().read_text()


def test_extraction(tmp_path):
    with closing(sessions.LocalRestoreSession(BACKUP, SAMPLE_FILE)) as session:
        session.executor.run(session.prepare_extraction(tmp_path / "out"), Job(""))
    assert (tmp_path / "out/nodes/node2/etcd.tar.gz").read_text() == "archive"
    assert (tmp_path / "out/etcd/snapshot.gz").read_text() == "snapshot"


@pytest.mark.extended
def test_an_incomplete_backup_is_written_but_is_no_success(tmp_path, monkeypatch):
    monkeypatch.setattr(sessions, "read_backup", lambda *_arguments: replace(BACKUP, gaps=(BackupGap("No node3."),)))
    with closing(sessions.BackupSession(replace(PROFILE, read_only=True), None)) as session:
        plan = session.read_and_plan(tmp_path / "new", Secret(SAMPLE_PASSPHRASE), Job(""))
        with pytest.raises(PostconditionFailed) as failure:
            session.executor.run(plan, Job(""))
    assert "No node3." in failure.value.message_with_hint
    assert is_private(tmp_path / "new")
    assert "incomplete" in reminder.reminder_data(ClusterState(PROFILE))["reminder"]


def test_a_backup_is_incomplete_while_credentials_are_being_replaced():
    save_text(credential_replacement_file(PROFILE), "{}")
    with closing(SshNodes(PROFILE)) as nodes:
        _saved, gaps = read_workstation(PROFILE, nodes)
    assert BackupGap("The replacement of the credentials is unfinished.") in gaps


def test_the_reminder(monkeypatch):
    monkeypatch.setattr(reminder, "wall_time", lambda: BACKUP.created_at)
    state = ClusterState(PROFILE)
    assert "no backup" in reminder.reminder_text(reminder.load_record("office"), state)
    restore()
    record = reminder.load_record("office")
    assert reminder.reminder_text(record, state) == ""
    assert "lacks node1" in reminder.reminder_text(replace(record, items=record.items[1:]), state)
    assert "is from" in reminder.reminder_text(replace(record, created_at=record.created_at - 31 * 86400), state)


def test_importing_the_ca_connects_a_workstation_without_a_certificate():
    discovered = replace(PROFILE, etcd=EtcdProfile(PROFILE.etcd.endpoints))
    steps = plan_import_authority(discovered, "/ca.crt", "/ca.key").steps
    assert [step.command.argv[2] for step in steps] == ["import-ca", "issue-workstation", "connect"]
    assert len(plan_import_authority(PROFILE, "/ca.crt", "/ca.key").steps) == 1


def test_the_reminder_names_a_job_and_admits_what_it_could_not_list():
    job = BackupJob("nightly", BackupTarget(TargetKind.DISK))
    state = ClusterState(
        PROFILE, states_by_subsystem={"backup": BackupState((BackupNode("node1", noted_jobs=(job,)),))}
    )
    for errors, verb in (({}, "lacks"), ({"backup": NasError("Timed out.")}, "may lack")):
        items = tuple(reminder.current_items(ClusterState(PROFILE, read_errors=errors)))
        record = reminder.BackupRecord(0, "file", is_complete=True, items=items)
        assert reminder.reminder_text(record, state) == f"The last cluster backup {verb} backup job nightly."


def test_revoked_credentials_are_named_even_after_a_newer_backup(monkeypatch):
    StoredAuthority.for_profile(restore()).key_file.write_text("newer")
    monkeypatch.setattr(reminder, "wall_time", lambda: BACKUP.created_at + 1)
    reminder.note_replaced_credentials("office")
    reminder.save_record("office", reminder.BackupRecord(BACKUP.created_at + 2, "file", is_complete=True))
    with pytest.raises(NameTaken) as refusal:
        restore()
    assert "lock this workstation out" in refusal.value.hint
    with closing(sessions.LocalRestoreSession(BACKUP, SAMPLE_FILE)) as session:
        assert "revoked" in session.prepare_restore(may_replace=True).consequences[0].title
