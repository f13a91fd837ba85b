"""How Docker and its containers stop when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.docker.model import DockerState


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask(
        "docker",
        PowerStage.CONTAINERS,
        "Docker",
        units=("docker.s[eo]*",),  # The service and its socket together
        processes=("dockerd",),
        script=load_compact_script("docker", "power.sh"),
    )


def shutdown_consequences(state: DockerState) -> Iterator[Consequence]:
    if any(engine.autolock for engine in state.engines):
        text = _("Make sure that you have the unlock key. Without it, the swarm cannot be started again.")
        yield Consequence(Severity.WARN, _("The swarm will be locked after the start"), text)
