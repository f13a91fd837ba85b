"""What a cluster backup saves of the scaling engine. Its policies are in the cluster store."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.machines.programs.catalog import SCALING_ENGINE
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="scaling",
        title=_("Scaling"),
        stage=RebuildStage.MONITORING,
        units=("nascluster-scaling.service",),
        paths=SCALING_ENGINE.paths,
        packages=("python3", "etcd-client"),
    )
