"""The options with which a volume uses TLS. They take effect when its bricks start."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.checks import VolumeExists
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.plans.steps import gluster_step
from nasclustergui.subsystems.gluster.pool import gluster_change_command
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.tls.model import TLS_OPTIONS


def volume_tls_step(volume: str, node: str, *, enable: bool) -> Step:
    value = "on" if enable else "off"
    title = _("Turn on TLS for {volume}") if enable else _("Turn off TLS for {volume}")
    command = gluster_change_command("volume", "set", volume, *(word for name in TLS_OPTIONS for word in (name, value)))
    step = gluster_step(title.format(volume=volume), node, command, preconditions=[VolumeExists(volume)])
    return step.with_postconditions(*(option_is(volume, name, value) for name in TLS_OPTIONS))


def inherited_tls_steps(volume: str, node: str, state: GlusterState) -> Iterator[Step]:
    if state.tls_nodes:
        yield volume_tls_step(volume, node, enable=True)
