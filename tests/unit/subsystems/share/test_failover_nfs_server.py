"""What the holder of a failover volume gives its NFS server. tests/lab runs the server itself."""

import shutil
import sys
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from nasclustergui.core.resources import bundled_path
from nasclustergui.subsystems.share.nfs.config import render_config
from nasclustergui.subsystems.share.nfs.syntax import find_syntax_error
from tests.support.failover_nfs import CONFIG, EXPORT

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("failover"))
    for binding in ("rados", "rbd"):
        patch.setitem(sys.modules, binding, MagicMock())
    from nascluster_volume import nfs_unit
    from nascluster_volume.nfs_clients import ClientList
    from nascluster_volume.volume import Volume


def test_each_volume_gets_only_its_own_settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(nfs_unit, "CONFIG_FILE", tmp_path / "nascluster.conf")
    assert nfs_unit.read_config(Volume("fast", "")) == ""
    other = replace(EXPORT, name="films", volume="faster", directory="films", id=4, volume_port=2051)
    nfs_unit.CONFIG_FILE.write_text(render_config(replace(CONFIG, exports=(*CONFIG.exports, other))))
    text = nfs_unit.read_config(Volume("fast", ""))
    assert (find_syntax_error(text), text.count("Export_Id"), text.count("NFS_Port = 2050;")) == (None, 1, 1)
    assert f'Path = "{nfs_unit.RUNTIME}/fast/files/projects";' in text
    assert nfs_unit.read_config(Volume("files", "")) == ""


def test_clients_may_reclaim_until_a_grace_period_has_ended(tmp_path: Path) -> None:
    current = tmp_path / ".ctdb/nfs/v4recov"
    mark = current / "client/reclaim_complete"
    mark.parent.mkdir(parents=True)
    mark.touch()
    clients = ClientList(tmp_path)
    for _start in range(2):
        clients.prepare_start()
        assert mark.exists()
        shutil.rmtree(mark.parent)  # As Ganesha does
    clients.end_grace()
    clients.prepare_start()
    assert list(current.iterdir()) == []
