"""A package source on a lab node, with small packages for the real apt and dpkg."""

from tests.lab.cluster import Lab

_RESET = r"""set -e
dpkg-query -W -f '${Package} ${Maintainer}\n' | sed -n 's/ lab$//p' | xargs -r dpkg --purge --force-all
rm -rf /srv/packages /etc/apt/sources.list.d/* /var/lib/apt/lists/* /usr/sbin/policy-rc.d*
apt-get clean
mkdir -p /srv/packages
: > /srv/packages/Packages
echo 'deb [trusted=yes] copy:/srv/packages ./' > /etc/apt/sources.list
"""
_PUBLISH = r"""set -e
cd /srv/packages
mkdir -p "$1/DEBIAN"
printf %s "$2" > "$1/DEBIAN/control"
printf '#!/bin/sh\n%s\n' "$3" | install /dev/stdin "$1/DEBIAN/postinst"
dpkg-deb -Znone --build "$1"
checksum=$(sha256sum < "$1.deb" | cut -c -64)
printf '%sFilename: ./%s.deb\nSize: %s\nSHA256: %s\n\n' "$2" "$1" "$(stat -c %s "$1.deb")" "$checksum" >> Packages
"""


class PackageSource:
    """Replaces the node's package sources, and removes the packages of an earlier instance."""

    def __init__(self, lab: Lab, n: int) -> None:
        self._lab = lab
        self._n = n
        lab.sh(n, _RESET, timeout=120)

    def publish(self, name: str, version: int, *fields: str, postinst: str = "") -> None:
        lines = (f"Package: {name}", f"Version: {version}", "Architecture: all", "Maintainer: lab", *fields)
        control = "\n".join((*lines, "Description: test\n"))
        self._lab.exec(self._n, "sh", "-c", _PUBLISH, "sh", f"{name}_{version}", control, postinst)

    def add_outdated(self, name: str, *fields: str, postinst: str = "") -> None:
        """Install version 1, and publish version 2 with the given control fields and script."""
        self.publish(name, 1)
        self._lab.exec(self._n, "dpkg", "--install", f"/srv/packages/{name}_1.deb", timeout=120)
        self.publish(name, 2, *fields, postinst=postinst)

    def installed_version(self, name: str) -> str:
        return self._lab.exec(self._n, "dpkg-query", "-W", "-f", "${Version}", name, check=False).stdout
