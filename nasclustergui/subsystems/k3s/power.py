"""How K3s and its pods stop when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask(
        "k3s",
        PowerStage.CONTAINERS,
        "K3s",
        units=("k3s.service", "k3s-agent.service"),
        processes=("k3s-server", "k3s-agent"),
        script=load_compact_script("k3s", "power.sh"),
    )
