"""The profile that is handed to another administrator."""

from pathlib import Path

from nasclustergui.core.profile import NodeProfile, Profile, ServerProfile
from nasclustergui.session.certificate_driver import administrator_profile


def test_existing_servers_are_kept_without_login_and_local_files() -> None:
    server = ServerProfile("https://metrics.example.org", user="anna", ca="/home/anna/ca.crt", tenant="nas")
    profile = Profile("test", (NodeProfile("node1", "10.0.0.1"),), prometheus=server, loki=server)
    shared = administrator_profile(profile, Path("~/ben"))
    assert shared.prometheus == shared.loki == ServerProfile(server.url, tenant="nas")
