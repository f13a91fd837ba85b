"""The context shared by all parts of the storage page."""

from nasclustergui.core.disks import Disk
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.heal.history import HealHistory
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebalance.history import TaskHistory
from nasclustergui.ui.jobs import background_reader
from nasclustergui.ui.jobs.runner import JobRunner


class StorageContext(background_reader.BackgroundReader[Pool]):
    """Gives the page's widgets background access to the pool, and holds their shared data. GUI thread only.

    Attributes:
        cluster_name: The profile name, for plans.
        profile: Provides the cluster's name and colour in dialogs; None in tests.
        disks: The latest reading of the disks available for bricks.
        heal_history: The history of heal backlogs since the application started.
        task_history: The same for rebalances and brick removals.
        usage_scans: The scans whose results have not been shown yet, by volume UUID and directory.
    """

    def __init__(
        self, cluster: str, profile: Profile | None = None, jobs: JobRunner | None = None, pool: Pool | None = None
    ) -> None:
        """Without `jobs` and `pool`, every query fails with a "no connection" error."""
        super().__init__(jobs, None if pool is None else lambda: pool)
        self.cluster_name = cluster
        self.profile = profile
        self.disks: tuple[Disk, ...] = ()
        self.heal_history = HealHistory()
        self.task_history = TaskHistory()
        self.usage_scans: dict[str, Job] = {}
