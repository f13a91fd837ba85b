"""Find client keys that cannot access any pool. The probes use the admin key, so they would not notice."""

import re
from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.model import CephState, KeyWithoutPools

_CAPABILITY = re.compile(r"\s+caps: \[(\w+)\] ?(.*)")
_CEPHADM_AGENTS = ("client.agent.", "client.node-proxy.")  # cephadm gives their keys no capabilities.
_RBD_PROFILE = re.compile(r"profile[ =]rbd(?![\w-])")


def parse_capabilities(listing: str) -> dict[str, dict[str, str]]:
    """Return each key's capabilities by daemon type, from the output of `commands.key_capabilities`."""
    keys: dict[str, dict[str, str]] = {}
    capabilities: dict[str, str] = {}
    for line in listing.splitlines():
        if match := _CAPABILITY.fullmatch(line):
            capabilities[match[1]] = match[2].strip()
        else:
            capabilities = keys.setdefault(line, {})
    return keys


def keys_without_pools(listing: str) -> Iterator[KeyWithoutPools]:
    """Yield the clients without OSD capabilities, except those that are evidently for administration or monitoring."""
    for name, capabilities in parse_capabilities(listing).items():
        if not name.startswith("client.") or name.startswith(_CEPHADM_AGENTS) or capabilities.get("osd"):
            continue
        monitor = capabilities.get("mon", "")
        if _RBD_PROFILE.search(monitor) or "rw" in capabilities.get("mds", ""):
            yield KeyWithoutPools(name, is_for_storage=True)
        elif not capabilities.get("mgr") and "profile" not in monitor and "command" not in monitor:
            yield KeyWithoutPools(name)


def key_problems(state: CephState) -> Iterator[Problem]:
    storage_keys = [key for key in state.keys_without_pools if key.is_for_storage]
    if keys := storage_keys or state.keys_without_pools:
        yield Problem(
            key="ceph/client-keys",
            severity=Severity.WARN if storage_keys else Severity.INFO,
            title=_("These Ceph keys have no OSD capabilities: {names}").format(
                names=summarize_names(key.name for key in keys)
            ),
            text=_("Their clients can neither read nor write data."),
            advice=(_("Unless that is intended, run “ceph auth caps”. It replaces all capabilities of a key."),),
            action=Action("ceph.pools", subject="", label=_("Show details")),
            subject="Ceph",
        )
