"""The names that round trips reserve. The application's lists leave them out."""

from nasclustergui.core.internal_names import PROBES

PROBE_ACCOUNT = "nascluster-probe"
PROBE_DIRECTORY = f"{PROBES}/shares"


def probe_share_name(volume: str) -> str:
    """Return the name of the hidden SMB share, and of the hidden NFS export, for round trips on a volume."""
    return f"{PROBE_ACCOUNT}-{volume}"


def is_probe_share(name: str) -> bool:
    return name.lower().startswith(probe_share_name(""))
