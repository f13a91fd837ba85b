"""A monitor refuses to start unless its free space, in whole percent, exceeds the limit in ceph.conf."""

from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest

from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.ceph.boot_readiness import fault_effects


@pytest.mark.parametrize(
    ("free_blocks", "config", "blocks"), [(59, "", True), (60, "", False), (40, "mon_data_avail_crit = 1", False)]
)
def test_free_space(tmp_path: Path, free_blocks: int, config: str, blocks: bool) -> None:
    (tmp_path / "config").write_text(config)
    script: dict[str, Any] = {"__name__": "check_start"}
    exec(resource_text("ceph", "check_start.py"), script)
    script.update(
        run=Mock(return_value=Mock(returncode=0, stdout=f"mon_data = {tmp_path}\nkeyring = k\n{config}")),
        file_faults=Mock(return_value=[]),
    )
    space = Mock(f_blocks=1000, f_bavail=free_blocks)
    with patch("os.statvfs", return_value=space, create=True), patch("os.readlink", return_value="ceph-mon"):
        faults, _login = script["check_packaged"]("mon", "0", "a", is_reboot=True)
        assert script["check_cephadm"]("mon", str(tmp_path)) == faults
    effects = fault_effects("node1", [{"daemon": "mon.a", "faults": faults}])
    assert ["too little free space" in effect.text for effect in effects] == ([True] if blocks else [])
