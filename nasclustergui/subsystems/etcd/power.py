"""How etcd stops and starts with the whole cluster."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.etcd.diagnosis.checks import MembersStarted
from nasclustergui.subsystems.etcd.diagnosis.read import endpoint_nodes
from nasclustergui.subsystems.etcd.planning import DRIVER


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    yield PowerTask(
        "etcd", PowerStage.COORDINATION, "etcd", units=("etcd.service",), processes=("etcd",), blocks_start=False
    )


def start_postconditions(profile: Profile, without: tuple[str, ...]) -> Iterator[Postcondition]:
    check = MembersStarted(endpoint_nodes(profile), without)
    yield check.as_postcondition(_("The etcd members are online"), driver=DRIVER)
