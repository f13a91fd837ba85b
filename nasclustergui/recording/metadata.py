"""The metadata of a recording."""

import time
from dataclasses import replace
from typing import Any

from nasclustergui import __version__
from nasclustergui.core.profile import CephProfile, Profile, ServerProfile, SshDefaults
from nasclustergui.local.profile_toml import format_profile


def recording_metadata(profile: Profile) -> dict[str, Any]:
    """Return the metadata for a new recording: the version, the time and the profile.

    Login details, existing servers and local paths are removed from the profile.
    """
    nodes = tuple(replace(node, user="", jump="", identity_files=()) for node in profile.nodes)
    etcd = replace(profile.etcd, ca="", cert="", key="", user="")
    public_profile = replace(
        profile,
        nodes=nodes,
        etcd=etcd,
        ssh=SshDefaults(config=""),
        prometheus=ServerProfile(),
        loki=ServerProfile(),
        ceph=CephProfile(profile.ceph.nodes),
    )
    return {"profile": format_profile(public_profile), "program": __version__, "made": time.time()}
