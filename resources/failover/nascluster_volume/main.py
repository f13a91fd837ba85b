"""The command line."""

from __future__ import annotations

import argparse
import sys

from nascluster_volume import operations
from nascluster_volume.agent import Agent
from nascluster_volume.flush_library import build_libraries
from nascluster_volume.nfs_server import NfsServer
from nascluster_volume.pool import Pool
from nascluster_volume.referral_files import prepare_samba
from nascluster_volume.volume import Volume, VolumeError, read_volume

_PATIENT_SECONDS = 60


def main() -> int:
    parser = argparse.ArgumentParser(prog="nascluster-volume")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("build-libraries")
    commands.add_parser("prepare-referrals")
    for command in ("serve", "export", "create", "flush", "grow", "retry", "delete"):
        subparser = commands.add_parser(command)
        subparser.add_argument("name")
        if command in ("create", "grow"):
            subparser.add_argument("bytes", type=int)
    try:
        _run(parser.parse_args())
    except (VolumeError, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0


def _run(options: argparse.Namespace) -> None:
    if options.command == "build-libraries":
        build_libraries()
        return
    if options.command == "prepare-referrals":
        prepare_samba()
        return
    if options.command == "serve":
        Agent(read_volume(options.name)).run()
        return
    volume = Volume(options.name, address="")  # It need not be defined yet, or any more.
    if options.command == "export":
        NfsServer(volume).run()
    elif options.command == "create":
        operations.create(Pool(_PATIENT_SECONDS), volume, options.bytes)
    elif options.command == "flush":
        operations.flush(Pool(), volume)
    elif options.command == "grow":
        operations.grow(Pool(_PATIENT_SECONDS), volume, options.bytes)
    elif options.command == "retry":
        operations.retry(Pool(_PATIENT_SECONDS), volume)
    else:
        operations.delete(Pool(_PATIENT_SECONDS), volume)
