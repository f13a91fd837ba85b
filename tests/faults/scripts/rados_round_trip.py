"""Write and read objects in all placement groups of a small pool. Arguments: CONFIGURATION USER POOL.

It needs the system's Python, which has Ceph's bindings.
"""

import os
import sys

OBJECTS = 32

if __name__ == "__main__":
    import rados

    configuration, user, pool_name = sys.argv[1:]
    content = os.urandom(30_000)
    with rados.Rados(conffile=configuration, rados_id=user) as cluster, cluster.open_ioctx(pool_name) as pool:
        names = [f"client-{os.getpid()}-{number}" for number in range(OBJECTS)]
        for write in [pool.aio_write_full(name, content) for name in names]:
            write.wait_for_complete()
            if write.get_return_value() < 0:
                sys.exit(f"write: {os.strerror(-write.get_return_value())}")
        if any(pool.read(name, len(content)) != content for name in names):
            sys.exit("read: wrong content")
        for removal in [pool.aio_remove(name) for name in names]:
            removal.wait_for_complete()
