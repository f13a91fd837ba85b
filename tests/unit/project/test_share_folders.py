"""The folders of the share subsystem import each other in no cycle."""

from graphlib import TopologicalSorter

import grimp

from tests.support.source import PACKAGE

SHARE = "nasclustergui.subsystems.share"


def test_folders_have_an_order() -> None:
    graph = grimp.build_graph(PACKAGE.name, cache_dir=None)
    folders = [f"{SHARE}.{path.parent.name}" for path in (PACKAGE / "subsystems/share").glob("*/__init__.py")]
    for folder in folders:
        graph.squash_module(folder)
    imports = {folder: graph.find_modules_directly_imported_by(folder) & set(folders) - {folder} for folder in folders}
    order = list(TopologicalSorter(imports).static_order())  # A CycleError names the folders.
    assert order.index(f"{SHARE}.model") < order.index(f"{SHARE}.config") < order.index(f"{SHARE}.smb")
