"""The cluster flags that can be set."""

from collections.abc import Collection

from nasclustergui.core.i18n import N_

# The effect of each flag, not yet translated
FLAG_EFFECTS = {
    "noout": N_("OSDs that are down are not marked out, so their data is not rebuilt"),
    "noin": N_("OSDs that start are not marked in"),
    "nodown": N_("Failed OSDs are not marked down, so I/O to them hangs"),
    "noup": N_("OSDs that start are not marked up"),
    "norebalance": N_("Misplaced data is not moved"),
    "nobackfill": N_("Backfill is suspended"),
    "norecover": N_("Recovery is suspended"),
    "noscrub": N_("Scheduled scrubs are suspended"),
    "nodeep-scrub": N_("Scheduled deep scrubs are suspended"),
    "nosnaptrim": N_("The space of deleted snapshots is not freed"),
    "pause": N_("All reads and writes of all clients stop"),
}


def is_flag_set(flag: str, flags: Collection[str]) -> bool:
    """Return whether the flag is among those of the OSD map, which lists "pause" as "pauserd" and "pausewr"."""
    return flag in flags or (flag == "pause" and "pausewr" in flags)
