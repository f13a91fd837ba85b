"""A boot refills an OSD's directory on tmpfs from its disk, but a restart uses the directory as it is."""

from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest

from nasclustergui.core.resources import resource_text


@pytest.mark.parametrize("lost", ["keyring", "whoami"])
@pytest.mark.parametrize(
    ("is_reboot", "activates_itself", "is_refused"), [(True, False, False), (False, True, False), (False, False, True)]
)
def test_lost_file(tmp_path: Path, lost: str, is_reboot: bool, activates_itself: bool, is_refused: bool) -> None:
    for name in {"block", "fsid", "keyring", "whoami"} - {lost}:
        (tmp_path / name).write_text("content")
    script: dict[str, Any] = {"__name__": "check_start"}
    exec(resource_text("ceph", "check_start.py"), script)
    script.update(
        run=Mock(return_value=Mock(returncode=0, stdout=f"osd_data = {tmp_path}\nkeyring = a,b")),
        is_rebuilt_at_boot=Mock(return_value=True),
        activates_itself=Mock(return_value=activates_itself),
        can_access=Mock(return_value=True),
    )
    with patch("os.readlink", return_value=__file__):
        faults, _login = script["check_packaged"]("osd", "0", "3", is_reboot=is_reboot)
    assert faults == ([("missing", str(tmp_path / lost))] if is_refused else [])
