"""How Consul stops when the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.consul.model import ConsulState


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask(
        "consul",
        PowerStage.COORDINATION,
        "Consul",
        units=("consul.service",),
        processes=("consul",),
        script=load_compact_script("consul", "power.sh"),
    )


def shutdown_consequences(state: ConsulState) -> Iterator[Consequence]:
    text = _(
        "Recent versions do not start a server that was off for longer than server_rejoin_age_max, by default 7 days."
    )
    yield Consequence(Severity.INFO, _("The Consul agents are killed, so that they do not leave their cluster"), text)
