"""Fill a volume and damage its bricks behind GlusterFS's back. Lab nodes run it as `python3 - VERB ARGUMENT…`."""

import json
import os
import random
import shutil
import struct
import sys
import uuid
from pathlib import Path

FOLDERS = 20
FILES = [f"/d{number % FOLDERS}/f{number}" for number in range(100)]
AWKWARD_FILES = ["/d1/line\nbreak", "/d1/latin\udce9", "/d1/-rf $(x) %41", "/d1.ä"]
FILE_DAMAGES = ["bit", "zeros", "empty", "longer", "lost", "unlinked", "gfid", "owner", "mode", "acl", "ntacl", "xattr"]
DIRECTORY_DAMAGES = ["owner", "mode", "acl", "ntacl"]
_ACL_ENTRIES = [(0x01, 6, -1), (0x02, 4, 1234), (0x04, 4, -1), (0x10, 4, -1), (0x20, 4, -1)]


def content_of(path: str) -> bytes:
    generator = random.Random(os.fsencode(path))
    return generator.randbytes(generator.choice([10, 5000, 300_000]))


def fill(root: str, file_count: int = len(FILES)) -> None:
    for name in FILES[:file_count] + AWKWARD_FILES:
        path = Path(root + name)
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(content_of(name))
        os.setxattr(path, "user.DOSATTRIB", b"archive")
    Path(root, "link").symlink_to("d1")
    os.mkfifo(f"{root}/fifo")


def check(root: str) -> None:
    """Fail unless everything is as `fill` has left it."""
    for name in FILES + AWKWARD_FILES:
        path = Path(root + name)
        assert path.read_bytes() == content_of(name), path
        assert os.getxattr(path, "user.DOSATTRIB") == b"archive", path
        for entry, mode in ((path, 0o644), (path.parent, 0o755)):
            assert (entry.stat().st_uid, entry.stat().st_mode & 0o777) == (0, mode), entry
            assert not {"security.NTACL", "system.posix_acl_access"}.intersection(os.listxattr(entry)), entry
    assert os.readlink(f"{root}/link") == "d1"


def choose_damages(seed: int) -> dict[str, tuple[int, str]]:
    """Return the position of a brick and the kind of damage for 100 paths."""
    generator = random.Random(seed)
    kinds = {path: generator.choice(FILE_DAMAGES) for path in generator.sample(FILES, 85) + AWKWARD_FILES}
    kinds |= {f"/d{number}": generator.choice(DIRECTORY_DAMAGES) for number in generator.sample(range(FOLDERS), 10)}
    kinds["/link"] = "lost"
    return {path: (generator.randrange(3), kind) for path, kind in kinds.items()}


def handle_of(brick: str, path: Path) -> Path:
    gfid = str(uuid.UUID(bytes=os.getxattr(path, "trusted.gfid", follow_symlinks=False)))
    return Path(brick, ".glusterfs", gfid[:2], gfid[2:4], gfid)


def damage(brick: str, name: str, kind: str) -> None:
    path = Path(brick + name)
    before = path.lstat()
    match kind:
        case "bit":
            data = bytearray(path.read_bytes())
            data[len(data) // 2] ^= 1
            path.write_bytes(data)
        case "zeros":
            path.write_bytes(bytes(before.st_size))
        case "empty":
            os.truncate(path, 0)
        case "longer":
            os.truncate(path, before.st_size + 1)
        case "lost":
            handle_of(brick, path).unlink(missing_ok=True)
            path.unlink()
        case "unlinked":
            path.unlink()
        case "tree":
            for entry in (path, *path.rglob("*")):
                handle_of(brick, entry).unlink(missing_ok=True)
            shutil.rmtree(path)
        case "gfid":
            handle_of(brick, path).unlink(missing_ok=True)
            os.setxattr(path, "trusted.gfid", uuid.uuid4().bytes)
        case "owner":
            os.chown(path, 1234, -1)
        case "mode":
            path.chmod(0o777)
        case "acl":
            entries = b"".join(struct.pack("<HHi", *entry) for entry in _ACL_ENTRIES)
            os.setxattr(path, "system.posix_acl_access", struct.pack("<I", 2) + entries)
        case "ntacl":
            os.setxattr(path, "security.NTACL", b"everyone")
        case "xattr":
            os.removexattr(path, "user.DOSATTRIB")
        case _:
            raise ValueError(kind)
    if path.exists():
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def damage_all(brick: str, kinds_as_json: str) -> None:
    for name, kind in json.loads(kinds_as_json).items():
        damage(brick, name, kind)


if __name__ == "__main__":
    {"fill": fill, "check": check, "damage": damage_all}[sys.argv[1]](*sys.argv[2:])
