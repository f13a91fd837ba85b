"""Decide which volume options keep clients from reading suspect replicas.

GlusterFS can only prefer the same position in all replica sets. Each node publishes the positions of its suspect bricks
in an option of its own, so that all nodes come to the same result.
"""

from __future__ import annotations

from collections.abc import Collection

from nascluster_node.glusterd import StoredVolume

SUSPECT_PREFIX = "user.nascluster-suspect-"  # followed by the peer's UUID
SAVED_OPTION = "user.nascluster-reads"  # The administrator's values of READ_OPTIONS
# In the order of their reset: clients forget the preferred position only when choose-local changes.
READ_OPTIONS = ("cluster.read-subvolume-index", "cluster.choose-local")
_DEFAULT = "default"
_NONE = "none"  # GlusterFS cannot reset a user option.


def _value_of(volume: StoredVolume, option: str) -> str | None:
    return volume.settings.get(option, None if option in READ_OPTIONS else _NONE)


def is_routed(volume: StoredVolume) -> bool:
    options = (SAVED_OPTION, *(SUSPECT_PREFIX + brick.peer for brick in volume.bricks))
    return any(_value_of(volume, option) != _NONE for option in options)


def _saved_values(volume: StoredVolume) -> dict[str, str | None]:
    saved = volume.settings.get(SAVED_OPTION, _NONE)
    values = [] if saved == _NONE else saved.split(",")
    return {READ_OPTIONS[index]: None if value == _DEFAULT else value for index, value in enumerate(values)}


def overtaken_changes(before: StoredVolume, after: StoredVolume) -> dict[str, str | None]:
    """Return what undoes a change that took effect only after another node had restored the options."""
    if _saved_values(after):
        return {}
    return {option: value for option, value in _saved_values(before).items() if _value_of(after, option) != value}


def option_changes(
    volume: StoredVolume, uuid: str, own_positions: Collection[int], connected: Collection[str]
) -> dict[str, str | None]:
    """Return the options to change, in order. None resets one."""
    published = {brick.peer: volume.settings.get(SUSPECT_PREFIX + brick.peer, "") for brick in volume.bricks}
    published[uuid] = ",".join(map(str, sorted(own_positions))) if volume.data_replicas > 1 else ""
    suspect = {int(word) for words in published.values() for word in words.split(",") if word.isdecimal()}
    data_positions = set(range(volume.data_replicas))
    trusted = data_positions - suspect
    offline = {brick.position for brick in volume.bricks if brick.peer not in connected}
    saved = volume.settings.get(SAVED_OPTION, _NONE)
    wanted: dict[str, str | None] = {}
    if trusted and trusted != data_positions:
        if saved == _NONE:
            wanted[SAVED_OPTION] = ",".join(volume.settings.get(option, _DEFAULT) for option in READ_OPTIONS)
        wanted[READ_OPTIONS[0]] = str(min(trusted - offline or trusted))
        wanted[READ_OPTIONS[1]] = "off"
    elif saved != _NONE:
        wanted.update(_saved_values(volume))
        wanted[SAVED_OPTION] = _NONE
    wanted[SUSPECT_PREFIX + uuid] = published[uuid] or _NONE
    return {option: value for option, value in wanted.items() if _value_of(volume, option) != value}
