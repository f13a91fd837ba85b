"""The librados client of the scripts that launch.sh runs. It is pasted in where they import it."""

import argparse
import os
import sys

import rados

OPERATION_TIMEOUT = 11  # Seconds until librados gives up a request, so that requests never pile up.


def ceph_arguments():
    """Return the options that the profile passes to `ceph`, and the script's own."""
    return sys.argv[2:] + os.environ.get("CEPH_ARGS", "").split()


def create_client(arguments, name=None):
    """Return a client that is not connected yet. `name` replaces the user that the arguments name."""
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--version", action="store_true")
    parser.add_argument("--cluster")
    parser.add_argument("--conf", "-c", default="")
    parser.add_argument("--id", "--user", default="admin")
    parser.add_argument("--name", "-n")
    options, others = parser.parse_known_args(arguments)
    client = rados.Rados(
        name=name or options.name or f"client.{options.id}", clustername=options.cluster, conffile=options.conf
    )
    client.conf_parse_argv(others)
    client.conf_set("log_file", "")
    client.conf_set("admin_socket", "")
    return client


def connect(arguments):
    client = create_client(arguments)
    client.conf_set("client_mount_timeout", str(OPERATION_TIMEOUT))
    client.conf_set("rados_osd_op_timeout", str(OPERATION_TIMEOUT))
    client.connect()
    return client
