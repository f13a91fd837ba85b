"""The locations of the application's files on this workstation."""

import re
from pathlib import Path
from typing import TYPE_CHECKING

import platformdirs

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile

APP = "nasclustergui"
CREDENTIAL_REPLACEMENT_NAME = "replacement.json"


def config_dir() -> Path:
    """Return the directory for settings and profiles: ~/.config/nasclustergui on Linux."""
    return Path(platformdirs.user_config_dir(APP, appauthor=False, roaming=True))


def data_dir() -> Path:
    """Return the directory for persistent data: ~/.local/share/nasclustergui on Linux."""
    return Path(platformdirs.user_data_dir(APP, appauthor=False))


def clusters_dir() -> Path:
    return config_dir() / "clusters"


def cluster_folder_name(cluster: str) -> str:
    """Return the cluster's name reduced to safe characters, plus a hash that makes it unique."""
    from hashlib import blake2b  # Loads OpenSSL, which the first paint does not need.

    slug = re.sub(r"[^a-z0-9]+", "-", cluster.casefold()).strip("-")[:40]
    return f"{slug}-{blake2b(cluster.encode(), digest_size=4).hexdigest()}".strip("-")


def certificates_dir() -> Path:
    """Return the directory with the certificates, one folder per cluster. See `local.authority`."""
    return config_dir() / "certificates"


def settings_file() -> Path:
    return config_dir() / "settings.toml"


def columns_file() -> Path:
    """Return the path of the remembered table columns."""
    return config_dir() / "columns.json"


def audit_file() -> Path:
    """Return the path of the audit log."""
    return data_dir() / "audit.jsonl"


def timeline_dir() -> Path:
    """Return the directory with the stored events, one folder per cluster. See `local.timeline_store`."""
    return data_dir() / "timeline"


def probes_dir(cluster: str) -> Path:
    """Return the directory with what probes have observed of a cluster. See `local.reached_services`."""
    return data_dir() / "probes" / cluster_folder_name(cluster)


def cluster_records_dir(cluster: str) -> Path:
    """Return the directory with a cluster's description, and with what is known of its backups."""
    return data_dir() / "cluster-records" / cluster_folder_name(cluster)


def description_file(cluster: str) -> Path:
    """Return the path of the description from which the setup last ran."""
    return cluster_records_dir(cluster) / "description.toml"


def bugs_file() -> Path:
    """Return the path of the bug log."""
    return data_dir() / "bugs.log"


def updates_file() -> Path:
    """Return the path of the cached result of the update check."""
    return data_dir() / "updates.json"


def crashes_dir() -> Path:
    """Return the directory with one crash file per running instance. See `local.crashes`."""
    return data_dir() / "running"


def local_certificate_dir(profile: Profile) -> Path:
    """Return the folder for the cluster's certificates. A renamed profile keeps the folder that it refers to."""
    current = Path(profile.etcd.ca).parent
    return current if current.parent == certificates_dir() else certificates_dir() / cluster_folder_name(profile.name)


def credential_replacement_file(profile: Profile) -> Path:
    """Return the file that exists while a replacement of the cluster's credentials is unfinished."""
    return local_certificate_dir(profile) / CREDENTIAL_REPLACEMENT_NAME
