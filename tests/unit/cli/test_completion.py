"""Tab completion, through the script that `completion` prints."""

import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from nasclustergui.__main__ import main
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.local.profiles import save_profile
from tests.support.source import PACKAGE

# Calls the function that the script has registered, as Bash does when Tab is pressed.
PRESS_TAB = """
eval "$(nasclustergui completion bash)"
read -ra registration <<< "$(complete -p nasclustergui)"
export COMP_LINE=$1 COMP_POINT=${#1} COMP_TYPE=9
"${registration[-2]}" nasclustergui
printf '%s\\n' "${COMPREPLY[@]}"
"""


@pytest.mark.parametrize("shell", ["bash", "zsh", "fish", "powershell"])
def test_script_is_printed_without_a_profile(shell: str, capsys) -> None:
    assert main(["completion", shell]) == 0
    assert "_ARGCOMPLETE" in capsys.readouterr().out


def test_bash_does_not_fall_back_to_file_names(capsys) -> None:
    assert main(["completion", "bash"]) == 0
    (registration,) = (line for line in capsys.readouterr().out.splitlines() if line.strip().startswith("complete "))
    assert "default" not in registration.split()


@pytest.mark.extended
@pytest.mark.skipif(sys.platform != "linux" or not shutil.which("bash"), reason="needs a current Bash")
@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("--cluster lab share group ", {"list", "show", "create", "set", "delete"}),
        ("etcd del", {"delete", "delete-prefix"}),
        ("etcd put key --dr", {"--dry-run"}),
        ("setup off", {"office.toml"}),
        ("audit list --file off", {"office.toml"}),
        ("certificates import-ca ca.crt off", {"office.toml"}),
        ("gluster volume show off", set()),
        ("gluster volume geo-replication data ", {"status"}),
        ("gluster volume geo-replication data far::copy st", {"status", "start", "stop"}),
        ("gluster volume quota data enable ", set()),
        ("gluster volume rebalance data re", {"repair"}),
        ("--cluster off", {"offsite"}),
        ("status --cluster ./off", {"./office.toml"}),
    ],
)
def test_bash_completes(line: str, expected: set[str], tmp_path: Path) -> None:
    program = tmp_path / "nasclustergui"
    program.write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} -P -m nasclustergui "$@"\n')
    program.chmod(0o755)
    (tmp_path / "office.toml").touch()
    save_profile(Profile("offsite", (NodeProfile("node1", "10.0.0.1"),)))
    done = subprocess.run(
        ("bash", "-c", PRESS_TAB, "bash", f"nasclustergui {line}"),
        env=os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}", "PYTHONPATH": str(PACKAGE.parent)},
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=True,
    )
    assert set(done.stdout.split()) == expected
