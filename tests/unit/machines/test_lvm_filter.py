"""The filter for RBD devices, judged by LVM's own parser."""

import os
import shutil
import subprocess

import pytest

from nasclustergui.machines.lvm_filter import lvm_filter_step

pytestmark = pytest.mark.skipif(not shutil.which("lvmconfig"), reason="needs LVM")
OWN = '["a|^/dev/sd|","a|.*|"]'
REJECTION = '"r|^/dev/rbd|"'


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ('# global_filter = [ "r|rbd|" ]', {"global_filter": REJECTION}),
        (f"global_filter = {OWN}", {"global_filter": OWN, "filter": REJECTION}),
        (f"filter = {OWN}", {"global_filter": REJECTION, "filter": OWN}),
        (f"filter = {OWN}\nglobal_filter = {OWN}", {"global_filter": OWN, "filter": OWN}),
        ('global_filter = ["r|/dev/rbd.*|"]', {"global_filter": '"r|/dev/rbd.*|"'}),
        ('types = ["rbd", 1024]', {"global_filter": '"r|^/dev/rbd/failover-volumes/|"'}),
    ],
)
def test_filter_is_added_once_beside_the_administrators_own(tmp_path, settings, expected):
    def run(argv):
        environment = {**os.environ, "LVM_SYSTEM_DIR": str(tmp_path)}
        return subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)

    (tmp_path / "lvm.conf").write_text(f"devices {{\nscan_lvs = 0\n{settings}\n}}\n")
    step = lvm_filter_step("node1")
    for command in (step.command, step.command, step.postconditions[0].command):
        result = run(command.argv)
        assert result.returncode == 0, result.stderr
    result = run(("lvmconfig", "devices"))
    values = dict(line.strip().split("=", 1) for line in result.stdout.splitlines() if "filter=" in line)
    assert {name: value.strip("[]") for name, value in values.items()} == {
        name: value.strip("[]") for name, value in expected.items()
    }
    assert "scan_lvs=0" in result.stdout
    assert "duplicate" not in result.stderr
