"""A Samba domain controller on a node outside the cluster, and clients with its accounts."""

from __future__ import annotations

from dataclasses import dataclass

from tests.lab.cluster import Lab
from tests.lab.package_source import PackageSource
from tests.lab.procs import wait_until
from tests.lab.roots import NodeOS
from tests.lab.shell import Completed

REALM = "LAB.TEST"
WORKGROUP = "LAB"
GROUP = "Office Staff"
MEMBER = "carol"
OUTSIDER = "dave"
PASSWORDS = {"Administrator": "Lab %Admin$'1\\", MEMBER: "Lab-Carol-1", OUTSIDER: "Lab-Dave-1"}
_CONTROLLER_PACKAGES = ("winbind", "samba-ad-provision", "samba-dsdb-modules")
SOURCE = PackageSource(
    "domain", (*_CONTROLLER_PACKAGES, "libnss-winbind", "smbclient", "libfaketime"), debian13_packages=("samba-ad-dc",)
)
_INSTALL = 'apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "$@"'
_TIMEOUT = 600


def install(lab: Lab, n: int, *packages: str) -> None:
    lab.exec(n, "sh", "-c", _INSTALL, "sh", *packages, timeout=_TIMEOUT)


@dataclass(frozen=True)
class DomainController:
    lab: Lab
    n: int

    @property
    def address(self) -> str:
        return self.lab.address(self.n)

    def provision(self) -> None:
        """Create the domain with its accounts, and start the controller."""
        self.prepare_nodes()
        further_packages = () if self.lab.spec.os == NodeOS.HOST else SOURCE.debian13_packages
        install(self.lab, self.n, *_CONTROLLER_PACKAGES, *further_packages)
        self.lab.sh(self.n, "systemctl disable --now smbd nmbd winbind; rm /etc/samba/smb.conf")
        self.samba_tool(
            "domain",
            "provision",
            f"--realm={REALM}",
            f"--domain={WORKGROUP}",
            f"--host-ip={self.address}",
            f"--adminpass={PASSWORDS['Administrator']}",
            "--option=dns forwarder=",
            "--option=prefork children=1",
        )
        for user in (MEMBER, OUTSIDER):
            self.samba_tool("user", "create", user, PASSWORDS[user])
        self.samba_tool("group", "add", GROUP)
        self.samba_tool("group", "addmembers", GROUP, MEMBER)
        self.lab.sh(self.n, "cp /var/lib/samba/private/krb5.conf /etc/krb5.conf && systemctl unmask samba-ad-dc")
        self.start()

    def prepare_nodes(self) -> None:
        """Give all nodes the package source, and the controller as their DNS server."""
        SOURCE.add_to(self.lab)
        for n in self.lab.spec.numbers:
            self.lab.exec(n, "tee", "/etc/resolv.conf", text=f"nameserver {self.address}\n")

    def samba_tool(self, *words: str) -> str:
        return self.lab.exec(self.n, "samba-tool", *words, timeout=_TIMEOUT).stdout

    def start(self) -> None:
        self.lab.exec(self.n, "systemctl", "start", "samba-ad-dc", timeout=_TIMEOUT)
        is_ready = "net ads info && ss -Hltn sport = :445 | grep ."
        assert wait_until(lambda: self.lab.sh(self.n, is_ready, check=False).returncode == 0, _TIMEOUT, pause=2)

    def stop(self) -> None:
        self.lab.exec(self.n, "systemctl", "stop", "samba-ad-dc", timeout=_TIMEOUT)

    def smbclient(self, user: str, address: str, share: str, commands: str, *, kerberos: bool = False) -> Completed:
        """Connect from the workstation to the server NAS at this address."""
        config = self.lab.paths.root / "krb5.conf"
        config.write_text(
            f"[libdefaults]\ndefault_realm = {REALM}\ndns_lookup_kdc = false\ndns_lookup_realm = false\n"
            f"dns_canonicalize_hostname = false\n[realms]\n{REALM} = {{\nkdc = {self.address}\n}}\n"
        )
        account = f"{user}@{REALM}" if kerberos else f"{WORKGROUP}\\{user}"
        return self.lab.hub(
            *("env", f"KRB5_CONFIG={config}", "KRB5CCNAME=MEMORY:", "smbclient", f"//nas.{REALM.lower()}/{share}"),
            f"--ip-address={address}",
            f"--user={account}%{PASSWORDS[user]}",
            f"--use-kerberos={'required' if kerberos else 'off'}",
            f"--command={commands}",
            check=False,
            timeout=_TIMEOUT,
        )
