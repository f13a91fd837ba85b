"""Print Ceph's OSDs, its pools' usage, and the images in one pool, as JSON. The argument is that pool."""

import json
import sys

import rados
import rbd

SECONDS = "20"


def main() -> None:
    limits = dict.fromkeys(("client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"), SECONDS)
    with rados.Rados(conffile="", conf=limits) as cluster:

        def query(prefix: str) -> object:
            status, output, message = cluster.mon_command(json.dumps({"prefix": prefix, "format": "json"}), b"")
            if status:
                sys.exit(f"ceph {prefix}: {message or status}")
            return json.loads(output)

        images = {}
        if cluster.pool_exists(sys.argv[1]):
            with cluster.open_ioctx(sys.argv[1]) as pool:
                for name in rbd.RBD().list(pool):
                    with rbd.Image(pool, name, read_only=True) as image:
                        images[name] = image.size()
        answers = {"map": query("osd dump"), "metadata": query("osd metadata"), "usage": query("df"), "images": images}
        json.dump(answers, sys.stdout)


if __name__ == "__main__":
    try:
        main()
    except (rados.Error, rbd.Error) as error:
        sys.exit(str(error))
