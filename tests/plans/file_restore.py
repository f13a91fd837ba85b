"""Example plans that restore files."""

from collections.abc import Iterator

from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec
from nasclustergui.cluster.file_server.restore.plans import plan_restore_files
from nasclustergui.core.plan import Plan
from tests.support.restore_scenes import BACKUP, FOLDER, OVERWRITING, PREVIEW, SHARE, SNAPSHOT


def examples() -> Iterator[Plan]:
    yield plan_restore_files(FileRestoreSpec(SHARE, SNAPSHOT, (FOLDER.path,)), PREVIEW, "lab")
    yield plan_restore_files(FileRestoreSpec(SHARE, BACKUP, (FOLDER.path,), overwrite=True), OVERWRITING, "lab")
