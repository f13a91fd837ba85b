"""A state in which shares can be measured and tuned."""

from dataclasses import replace

from nasclustergui.subsystems.gluster.options.model import OptionSet
from nasclustergui.subsystems.gluster.options.plans import OptionTarget
from nasclustergui.subsystems.share.nfs.round_trips import with_probe_exports
from nasclustergui.subsystems.share.volume_options import SPEED_OPTIONS
from tests.recorded.pools import state, volume
from tests.support.nfs import CONFIG, SERVING, with_servers
from tests.support.shares import NODES, WITH_ROUND_TRIPS

MEASURABLE = with_servers(
    replace(WITH_ROUND_TRIPS, nfs=SERVING.nfs), *NODES, config=with_probe_exports(WITH_ROUND_TRIPS, CONFIG, ["files"])
)


def volume_options(options: dict[str, str] | None = None) -> OptionTarget:
    files = replace(volume(), name="files", options={**SPEED_OPTIONS, **(options or {})})
    return OptionTarget(files, OptionSet("files"), state(files), "lab")
