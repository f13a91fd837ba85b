"""The check of the space for a new kernel, with stand-ins for apt and for a df that has only POSIX's options."""

import subprocess

import pytest

from nasclustergui.core.resources import resource_text
from tests.support.platforms import needs_linux

STAND_INS = r"""free_kib=$1
apt_get() { :; }
apt_repair() { :; }
with_upgrade_action() { case $* in *--download-only) echo downloaded ;; *) echo 'Inst linux-image-7.0.1' ;; esac; }
du() { echo "20 file"; }
df() { [ "$1" = -Pk ] && printf 'Header\n/dev/sda1 500000 400000 %s 80%% /\n' "$free_kib"; }
"""


@needs_linux("the tools of a node")
@pytest.mark.parametrize(("free_kib", "output"), [("61440", "downloaded"), ("61439", "needs 60 MiB and has 59 MiB")])
def test_new_kernel_must_fit(tmp_path, free_kib, output):
    script = STAND_INS + resource_text("packages", "download_updates.sh").replace("/boot", str(tmp_path))
    result = subprocess.run(["sh", "-c", script, "sh", free_kib], capture_output=True, text=True, check=False)
    assert result.stdout.endswith(f"{output}\n")
