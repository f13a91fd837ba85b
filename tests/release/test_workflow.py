"""What can be checked of the workflow without running it."""

import os
import re
import subprocess
from fnmatch import filter as matching_names

import yaml

from tests.release.requirements import conda_program, require_commands
from tests.tools.parts import ROOT

WORKFLOW = ROOT / ".github" / "workflows" / "packages.yml"
JOBS = yaml.safe_load(WORKFLOW.read_text("utf-8"))["jobs"]
STEPS = [step for job in JOBS.values() for step in job["steps"]]


def test_actionlint_reports_nothing() -> None:
    require_commands("shellcheck")  # Without it, actionlint silently leaves out the scripts.
    command = (conda_program("actionlint", "1.7.12"), *WORKFLOW.parent.iterdir())
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout + result.stderr


def test_scripts_and_tests_that_it_names_exist() -> None:
    commands = "\n".join(step.get("run", "") for step in STEPS)
    names = set(re.findall(r"\b(?:packaging|tests(?!/output))/[\w./-]+", commands))
    assert {"packaging/release", "tests/gui"} <= names
    assert [name for name in names if not (ROOT / name).exists()] == []
    assert [name for name in matching_names(names, "packaging/*") if not os.access(ROOT / name, os.X_OK)] == []


def test_secrets_are_used_only_for_tags() -> None:
    conditions = [
        f"{step.get('if')} {value}" for step in STEPS for value in step.get("env", {}).values() if "secrets." in value
    ]
    assert len(conditions) == WORKFLOW.read_text("utf-8").count("secrets.")
    assert all("github.ref_type == 'tag'" in condition for condition in conditions)


def test_publishing_waits_for_every_test() -> None:
    assert set(JOBS["publish"]["needs"]) == set(JOBS) - {"build", "publish"}
    assert [name for name, job in JOBS.items() if "permissions" in job] == ["publish"]
