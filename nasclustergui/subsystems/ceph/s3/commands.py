"""Build the commands that read and change users and buckets. Secret keys are in no argument and no kept output."""

import json
from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.profile import CephProfile
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.commands import STEP_TIMEOUT
from nasclustergui.subsystems.ceph.s3.model import PROBE_NAME, Zone

# Every change to a user prints all of its secret keys.
_DISCARD_OUTPUT = '"$@" >/dev/null'
_DISCARD_OUTPUT_WITH_KEY_ID = 'id=$1; shift; "$@" --access-key "$id" >/dev/null'


def admin(profile: CephProfile, zone: Zone, *arguments: str, timeout: float | None = STEP_TIMEOUT) -> Command:
    """Build a `radosgw-admin` command. Without a zone, it could create one called "default" with pools of its own."""
    return commands.radosgw_admin(profile, *arguments, *zone_options(zone), timeout=timeout)


def zone_options(zone: Zone) -> list[str]:
    names = {"zone": zone.name, "zonegroup": zone.zonegroup, "realm": zone.realm}
    return [f"--rgw-{option}={name}" for option, name in names.items() if name]


def change_user(profile: CephProfile, zone: Zone, user_id: str, *arguments: str, key_id: str = "") -> Command:
    command = admin(profile, zone, *arguments, f"--uid={user_id}")
    wrapper = (_DISCARD_OUTPUT_WITH_KEY_ID, "sh", key_id) if key_id else (_DISCARD_OUTPUT, "sh")
    return replace(command, argv=("sh", "-c", *wrapper, *command.argv))


def user_with_secrets(profile: CephProfile, zone: Zone, user_id: str) -> Command:
    return replace(admin(profile, zone, "user", "info", f"--uid={user_id}"), include_in_recording=False)


def bucket_usages(profile: CephProfile, zone: Zone, *, bucket: str = "", timeout: float) -> Command:
    """Build the command that measures one bucket, or all in one process."""
    selection = (f"--bucket={bucket}",) if bucket else ()
    command = admin(profile, zone, "bucket", "stats", *selection, timeout=timeout)
    return replace(command, include_in_recording=False, read_only=True)


def list_zone(
    profile: CephProfile,
    zones: Sequence[str],
    *,
    users: Sequence[str] | None = None,
    buckets: Sequence[str] | None = None,
    timeout: float,
) -> Command:
    """Build the command that lists the first of these zones that exists. None stands for all users or buckets."""
    request = json.dumps({"zones": list(zones), "users": users, "buckets": buckets})
    command = commands.python_script(profile, "list_object_store.py")
    return replace(command, stdin=request.encode(), timeout=timeout, read_only=True)


def s3_request(
    profile: CephProfile, zone: Zone, arguments: Sequence[str], *, owner: str, gateways: Sequence[str], body: str
) -> Command:
    """Build the command for `s3_request.py`."""
    arguments = (*arguments, *(f"--gateway={url}" for url in gateways))
    command = _script_as_user(profile, zone, "s3_request.py", arguments, owner)
    return replace(command, stdin=f"{body}\n".encode() if body else b"")


def round_trip(profile: CephProfile, zone: Zone, *, url: str, server_name: str, time_limit: float) -> Command:
    """Build the command for `s3_round_trip.py`."""
    arguments = (PROBE_NAME, f"--gateway={url}", f"--server-name={server_name}", f"--time-limit={time_limit:.1f}")
    command = _script_as_user(profile, zone, "s3_round_trip.py", arguments, PROBE_NAME)
    return replace(command, include_in_recording=False)


def _script_as_user(profile: CephProfile, zone: Zone, script: str, arguments: Sequence[str], user_id: str) -> Command:
    read_key = user_with_secrets(profile, zone, user_id).argv
    return Command(("python3", "-c", commands.script_text(script), *arguments, "--", *read_key), timeout=STEP_TIMEOUT)
