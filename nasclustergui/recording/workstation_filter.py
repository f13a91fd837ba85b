"""Removes this workstation's paths and certificates from an exported recording."""

import json
import os
import re

from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.core.profile import Profile
from nasclustergui.local.paths import certificates_dir, data_dir
from nasclustergui.recording.text_transform import transform_body

_CERTIFICATE_PATTERN = re.compile(r"-----BEGIN CERTIFICATE-----[^-]*+-----END CERTIFICATE-----")
_OWN_FILES = "own_files"  # The key under which the profile's certificates are recorded; see `remote.etcd.certs`.
_ALSO_ON_NODES = ("/etc/", "/dev/")  # Paths below these are left unchanged, since they may refer to files on a node.


class WorkstationFilter:
    """Replaces the files named in the profile with their base names, and the home directory with "~"."""

    def __init__(self, profile: Profile) -> None:
        files = [profile.etcd.ca, profile.etcd.cert, profile.etcd.key, profile.ssh.known_hosts, profile.ssh.config]
        files += [profile.prometheus.ca, profile.loki.ca]
        files += profile.ssh.identity_files
        files += [file for node in profile.nodes for file in node.identity_files]
        paths = {form for file in files if file for form in (file, os.path.expanduser(file))}
        private = (path for path in paths if os.path.dirname(path) and not path.startswith(_ALSO_ON_NODES))
        names = {path: os.path.basename(path) for path in private}
        names |= {str(folder): folder.name for folder in (data_dir(), certificates_dir())}
        home = os.path.expanduser("~")
        if home not in ("/", "/root", "~"):  # These identify no one, and the nodes have them too.
            names[os.path.join(home, "")] = "~/"
        self._replacements = sorted(names.items(), key=lambda pair: len(pair[0]), reverse=True)
        self._encoded_paths = [json.dumps(path)[1:-1].encode() for path in names]

    def __call__(self, request: str, body: bytes) -> bytes:
        """Filter recorded data. `request` is the key or the stream name that it is stored under."""
        if request == _OWN_FILES:
            body = transform_body(body, lambda text: _CERTIFICATE_PATTERN.sub(SECRET_MASK, text))
        if any(path in body for path in self._encoded_paths):
            body = transform_body(body, self._without_paths)
        return body

    def _without_paths(self, text: str) -> str:
        for path, name in self._replacements:
            text = text.replace(path, name)
        return text
