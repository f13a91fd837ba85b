"""The immutable settings of networks, volumes and configs, in a comparable form."""

from base64 import b64decode
from collections.abc import Mapping
from typing import Any
from zlib import crc32

from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secret_patterns

DRIVER_OPTION_PREFIX = "driver_opts."
_ASSIGNED_BY_DOCKER = "com.docker.network.driver.overlay.vxlanid_list"


def object_settings(kind: str, raw: Mapping[str, Any]) -> tuple[tuple[str, str], ...]:
    """Extract the settings from an API object, under their Compose file names. Secrets are masked."""
    settings: dict[str, str] = {}
    if kind in ("network", "volume"):
        settings["driver"] = raw.get("Driver") or ""
        for name, value in (raw.get("Options") or {}).items():
            if name != _ASSIGNED_BY_DOCKER:
                settings[DRIVER_OPTION_PREFIX + name] = (
                    SECRET_MASK if is_secret_name(name) else mask_secret_patterns(value or "")
                )
    if kind == "network":
        ipam = raw.get("IPAM") or {}
        settings["internal"] = "true" if raw.get("Internal") else "false"
        settings["attachable"] = "true" if raw.get("Attachable") else "false"
        settings["ipam.driver"] = ipam.get("Driver") or "default"
        settings["ipam.subnet"] = " ".join(sorted(pool.get("Subnet", "") for pool in ipam.get("Config") or ()))
    if kind == "config" and (data := (raw.get("Spec") or {}).get("Data")):
        settings["checksum"] = checksum(b64decode(data))
    return tuple(sorted(settings.items()))


def checksum(content: bytes) -> str:
    return f"{crc32(content):08x}"
