"""How monitoring stops, so that it sends no alerts when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.monitoring.commands import managed_data_dir
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    units = ("*alertmanager.service", "prometheus.service", "nascluster-probes.timer")
    yield PowerTask(
        "monitoring",
        PowerStage.AUTOMATION,
        "Prometheus",
        units=units,
        processes=("prometheus",),
        script=load_compact_script("monitoring", "power.sh"),
        arguments=(f"{managed_data_dir(ALERTMANAGER)}/nflog",),
    )
