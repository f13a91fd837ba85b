"""The plan of a restore, and the answers of its program."""

import json
import re
import shlex
import subprocess
import sys
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.file_server.restore.driver import FileRestoreDriver
from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec, RestoreLocation, default_point
from nasclustergui.cluster.file_server.restore.plans import plan_restore_files
from nasclustergui.cluster.file_server.restore.program import (
    MAX_REQUEST_BYTES,
    parse_answer,
    program_command,
    program_source,
)
from nasclustergui.console.plan_command import plan_lines
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.core.text import elide_scripts
from tests.plans.file_restore import examples
from tests.support.restore_scenes import BACKUP, INACTIVE, OVERWRITING, PREVIEW, SHARE, SNAPSHOT


def test_only_overwriting_is_destructive_and_it_names_the_files():
    beside, overwriting = examples()
    assert (beside.risk, overwriting.risk) == (Risk.SAFE, Risk.DESTRUCTIVE)
    text = "\n".join(plan_lines(overwriting))
    assert "2 files are overwritten: /web-1.txt and 1 more. Those with other content stay" in text
    assert "/2026\\xff" in text
    assert "import" not in text
    assert not overwriting.steps[0].command.has_secret


def test_overwritten_content_is_lost_only_on_request():
    spec = FileRestoreSpec(SHARE, BACKUP, ("web",), overwrite=True, discards_replaced=True)
    plan = plan_restore_files(spec, OVERWRITING, "lab")
    assert "1 has newer changes, which are lost" in "\n".join(plan_lines(plan))
    assert json.loads(plan.steps[0].command.argv[-1])["kept_label"] == ""


def test_snapshot_of_replaced_files_is_the_last_choice():
    precaution = replace(SNAPSHOT, id="before-restore_20270131-020000", time=SNAPSHOT.time + 60)
    assert default_point([precaution, BACKUP]) == BACKUP


@pytest.mark.parametrize("missing", [0, 1])
def test_restore_is_done_only_with_all_planned_files(missing):
    (step,) = next(examples()).steps
    answer = json.dumps({"files": PREVIEW.files - missing, "size": 1, "altered_links": []})
    driver = FileRestoreDriver({step.node: Mock(run=Mock(return_value=Result(0, answer)))})
    job = Job("restore")
    driver.run(step.node, step.command, job)
    assert bool(driver.verify(*step.postconditions, step, job)) == bool(missing)


def test_unconfirmed_backup_is_no_default_and_has_a_warning():
    unconfirmed = replace(BACKUP, time=BACKUP.time + 1, is_confirmed=False)
    assert default_point([unconfirmed, BACKUP]) == BACKUP
    assert default_point([unconfirmed]) is None
    spec = FileRestoreSpec(RestoreLocation.of_volume("data"), unconfirmed, ("",))
    assert "may lack files" in "\n".join(plan_lines(plan_restore_files(spec, PREVIEW, "lab")))


def test_partial_backup_and_old_restic_are_named():
    spec = FileRestoreSpec(RestoreLocation.of_volume("data"), BACKUP, ("",))
    text = "\n".join(plan_lines(plan_restore_files(spec, replace(PREVIEW, limitations=("sparse-files",)), "lab")))
    assert spec.paths == ["web"]
    assert "only these folders: /web" in text
    assert "Sparse files take up their full size" in text


def test_paths_within_chosen_folders_are_dropped():
    assert FileRestoreSpec(SHARE, SNAPSHOT, ("web/a/b", "web/a b", "web/a", "web/a")).paths == ["web/a", "web/a b"]


def test_typed_paths_stay_in_the_share():
    assert SHARE.volume_path("//a/./b/") == "web/a/b"
    with pytest.raises(InvalidInput):
        SHARE.volume_path("a/../../other")


@pytest.mark.parametrize(
    ("point", "path"), [(INACTIVE, "web"), (SNAPSHOT, "x" * MAX_REQUEST_BYTES)], ids=["inactive", "long"]
)
def test_impossible_requests_are_refused(point, path):
    with pytest.raises(InvalidInput):
        plan_restore_files(FileRestoreSpec(SHARE, point, (path,)), PREVIEW, "lab")


def test_program_is_sent_on_standard_input_and_folded_in_the_plan():
    (step,) = next(examples()).steps
    assert step.command.stdin == program_source()
    assert elide_scripts(step.command_text) == f"printf '%s' … | {step.command}"
    assert shlex.split(step.command_text)[2] == program_source().decode()


def test_exported_script_carries_the_program():
    plan = next(examples())
    profile = Profile(name="lab", nodes=(NodeProfile(name=plan.steps[0].node, host="192.0.2.1"),))
    assert f"printf '%s' {shlex.quote(program_source().decode())} | ssh " in to_script(plan, profile)


@pytest.mark.skipif(sys.platform != "linux", reason="the program runs on Linux")
def test_sent_program_needs_nothing_installed():
    command = program_command("list", BACKUP, path="", limit=0, search="")
    source = command.stdin.replace(b"/usr/local/sbin/nascluster-backup", b"/nonexistent/nascluster-backup")
    process = subprocess.run([sys.executable, *command.argv[1:]], input=source, capture_output=True, check=False)
    assert (process.returncode, process.stderr) == (1, b"")
    assert "/nonexistent/nascluster-backup" in json.loads(process.stdout)["detail"]


def test_each_cause_has_a_sentence_of_its_own():
    causes = {"unheard-of", *re.findall(r'Failure\("([a-z-]+)"', program_source().decode())}
    sentences = set()
    for cause in causes:
        with pytest.raises(NasError) as raised:
            parse_answer("node1", Result(1, json.dumps({"cause": cause})), dict)
        sentences.add(str(raised.value))
    assert len(sentences) == len(causes)


@pytest.mark.parametrize("result", [Result(0, ""), Result(0, "[]"), Result(1, '{"files": 1}'), Result(143, "")])
def test_broken_answer_is_no_success(result):
    with pytest.raises(UnexpectedOutput):
        parse_answer("node1", result, lambda answer: answer["files"])


def test_backup_from_the_future_is_the_last_choice():
    future = replace(BACKUP, time=BACKUP.time + 10**7, is_future=True)
    assert default_point([future, BACKUP]) == BACKUP
    assert default_point([future]) == future
