"""Print JSON about Samba's configuration.

Usage: smb_conf.py files     the text of smb.conf and of the files that it includes, by path
       smb_conf.py digest    a checksum of the settings in effect, wherever they are defined
"""

import hashlib
import json
import os
import re
import sys

from nascluster_node.commands import run_command


def read_files(path: str, files: dict[str, str]) -> dict[str, str]:
    if path not in files and os.path.isfile(path):
        with open(path, encoding="utf-8", errors="surrogateescape", newline="") as file:
            files[path] = file.read()
        for included in re.findall(r"^[ \t]*include[ \t]*=[ \t]*(/.*\S)", files[path], re.IGNORECASE | re.MULTILINE):
            read_files(included, files)
    return files


def digest() -> str:
    section = b""
    settings = []
    for line in run_command("testparm", "-s").stdout.split(b"\n"):
        if line.startswith(b"["):
            section = line
        if line and not line.startswith((b"\tinclude =", b"\tcopy =")):
            settings.append(section + line)
    return hashlib.sha256(b"\n".join(sorted(settings))).hexdigest()


json.dump(digest() if sys.argv[1] == "digest" else read_files("/etc/samba/smb.conf", {}), sys.stdout)
