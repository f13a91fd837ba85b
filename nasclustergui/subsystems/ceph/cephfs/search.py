"""What the search finds of CephFS."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem
from nasclustergui.core.text import printable
from nasclustergui.subsystems.ceph.cephfs.model import CLIENTS_TAB, DIRECTORIES_TAB, FILE_SYSTEMS_TAB
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.objects import open_action_id


def search_items(state: CephState) -> Iterator[SearchItem]:
    for file_system in state.file_systems:
        action = open_action_id(FILE_SYSTEMS_TAB, file_system.name)
        yield SearchItem(file_system.name, action, icon="folder-tree", category="CephFS")
    for directory in state.cephfs.directories:
        if directory.quota_fraction is not None or directory.snapshots:
            action = open_action_id(DIRECTORIES_TAB, directory.location)
            title = printable(directory.location)
            yield SearchItem(title, action, icon="folder", category=_("Directory"), keywords="cephfs quota")
    for key in state.cephfs.keys if state.file_systems else ():
        yield SearchItem(key.entity, open_action_id(CLIENTS_TAB, key.entity), icon="key-round", category="CephFS")
