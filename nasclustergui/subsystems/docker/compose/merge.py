"""Merge an override file into a Compose file, as `docker stack deploy -c a.yml -c b.yml` does.

Both must be in the long form that `schema` produces. Two quirks of Docker's merge are not reproduced: it concatenates
two health check commands, and it drops ports that share a number or have no published port.
"""

from collections.abc import Callable, Hashable
from typing import Any

from nasclustergui.core.yaml_lines import YamlPath
from nasclustergui.subsystems.docker.compose.schema import FreeFormMapping

OnIgnored = Callable[[YamlPath], None]

_REPLACED_LISTS = ("command", "entrypoint", "test", "aliases")  # replaced as a whole; other lists are joined
_ZERO_OVERRIDES = ("replicas", "parallelism", "retries", "max_attempts")  # any other 0 counts as "not set"
# Lists whose entries are replaced one by one, each with the function that identifies an entry.
_MERGE_KEYS: dict[str, Callable[[dict[str, Any]], Hashable]] = {
    "ports": lambda port: (port.get("published") or -port["target"], port.get("protocol", "tcp")),
    "volumes": lambda mount: mount["target"],
    "secrets": lambda secret: secret["source"],
    "configs": lambda config: config["source"],
}


def merge_files(base: dict[str, Any], override: dict[str, Any], on_ignored: OnIgnored) -> dict[str, Any]:
    """Return the merged file.

    `on_ignored` is called with the path of each empty value that does not override an earlier one.
    """
    merged = dict(base)
    for section in ("networks", "volumes", "secrets", "configs"):
        merged[section] = base.get(section, {}) | override.get(section, {})
    merged["services"] = _merge_mappings(
        base.get("services", {}), override.get("services", {}), ("services",), on_ignored
    )
    return merged


def _merge_mappings(base: dict[str, Any], override: dict[str, Any], path: YamlPath, on_ignored: OnIgnored) -> Any:
    merged = type(base)(base)
    for key, value in override.items():
        # In user-defined mappings such as labels, even an empty value overrides the earlier one.
        empty_overrides = isinstance(base, FreeFormMapping) and path[-1] != "environment"
        if key not in base or empty_overrides:
            merged[key] = value
        else:
            merged[key] = _merge_values(base[key], value, (*path, key), on_ignored)
    return merged


def _merge_values(base: Any, override: Any, path: YamlPath, on_ignored: OnIgnored) -> Any:
    key = str(path[-1])
    if isinstance(base, dict):
        if path[2:] == ("logging",) and _drivers_differ(base, override):
            return override
        if len(path) == 4 and path[2] == "ulimits":
            return override
        return _merge_mappings(base, override, path, on_ignored)
    if isinstance(base, list) and key in _MERGE_KEYS:
        replaced = {_MERGE_KEYS[key](entry) for entry in override}
        return [entry for entry in base if _MERGE_KEYS[key](entry) not in replaced] + override
    if _is_unset(override, key):
        if not _is_unset(base, key):
            on_ignored(path)
        return base
    if isinstance(base, list) and key not in _REPLACED_LISTS:
        joined = list({repr(entry): entry for entry in base + override}.values())
        return ["ALL"] if key.startswith("cap_") and "ALL" in joined else joined
    return override


def _drivers_differ(base: dict[str, Any], override: dict[str, Any]) -> bool:
    return bool(base.get("driver") and override.get("driver") and base["driver"] != override["driver"])


def _is_unset(value: Any, key: str) -> bool:
    return not value and not (key in _ZERO_OVERRIDES and value == 0)
