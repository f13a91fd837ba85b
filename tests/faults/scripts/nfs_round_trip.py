"""Write, read and delete a file with libnfs. Arguments: ADDRESS EXPORT VERSION."""

import os
import sys

from tests.lab.nfs_client import NfsClient

if __name__ == "__main__":
    address, export, version = sys.argv[1:]
    try:
        NfsClient(address, export, version=int(version)).round_trip(f"/client-{os.urandom(6).hex()}")
    except OSError as error:
        if "NFS4ERR_GRACE" not in str(error):  # the server works, and a kernel's client would wait
            sys.exit(str(error))
