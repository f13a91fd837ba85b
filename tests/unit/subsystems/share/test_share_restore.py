"""What the cluster backup notes of Samba's settings, and what the restore makes of it."""

import subprocess
import sys
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import parse_tagged_lines
from nasclustergui.subsystem.backup import RestoreProgress, RestoreSteps, RestoreTarget, SavedService
from nasclustergui.subsystems.share.backup import backup_services

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="The script runs on the nodes.")
MEMBER = """Server role: ROLE_DOMAIN_MEMBER
[global]
\tnetbios name = NAS
\trealm = AD.EXAMPLE.COM
\tworkgroup = AD
\tidmap config ad : backend = rid
\tidmap config ad : range = 10000 - 999999
"""
ACCOUNTS = {"user": ("root:x:0:0::/root:/bin/sh",), "group": ("root:x:0:",)}


def restore_steps(testparm_output: str, *units: str) -> RestoreSteps:
    service = next(backup_services())
    script = f'output=$1\ntimeout() {{ [ "$2" != testparm ] || echo "$output"; }}\n{service.facts_script}\necho @end'
    output = subprocess.run(("sh", "-c", script, "sh", testparm_output), capture_output=True, text=True, check=True)
    saved = SavedService(facts=parse_tagged_lines(Result(0, output.stdout)) | ACCOUNTS, enabled_units=units)
    target = RestoreTarget({"node1": saved}, data={}, created_at=0, addresses={}, progress=RestoreProgress(""))
    node = Mock(run=Mock(return_value=Result(0, output.stdout)))
    node.name = "node1"
    return service.read_steps(Mock(nodes={"node1": node}), target, Job("restore"))


def test_a_clustered_member_is_restored_unless_it_needs_a_keytab() -> None:
    steps = restore_steps(MEMBER, "ctdb.service")
    assert not steps.is_skipped
    assert [step.title for step in steps.before_start] == ["Enable winbind"]
    assert "libnss-winbind" in str(steps.installation[0].command)
    assert restore_steps(f"{MEMBER}\tkerberos method = system keytab", "ctdb.service").is_skipped


def test_a_member_without_ctdb_is_told_how_to_join_with_the_same_ids() -> None:
    (advice,) = restore_steps(MEMBER).left_out
    assert "“share setup --netbios-name NAS”" in advice
    assert "“share domain join AD.EXAMPLE.COM --reuse-account --id-range 10000-999999”" in advice


@pytest.mark.parametrize("settings", [MEMBER.replace("= rid", "= tdb"), "ROLE_DOMAIN_MEMBER"])
def test_other_id_mappings_are_not_promised(settings: str) -> None:
    (advice,) = restore_steps(settings).left_out
    assert "restore the ID mapping by hand" in advice
    assert "--id-range" not in advice


@pytest.mark.parametrize(("value", "is_announced"), [("yes", True), ("no", False)])
def test_announcements_are_set_up_again(value: str, is_announced: bool) -> None:
    steps = restore_steps(f"[global]\n\tnascluster:announce = {value}")
    assert any(step.title == "Start and enable nascluster-announce" for step in steps.preparation) is is_announced
    assert bool(steps.ports) is is_announced
    assert not steps.left_out
