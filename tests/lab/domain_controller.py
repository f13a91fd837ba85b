"""A Samba domain controller on a node outside the cluster, and clients with its accounts."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from tests.lab.cluster import Lab
from tests.lab.package_source import PackageSource
from tests.lab.procs import wait_until
from tests.lab.roots import NodeOS
from tests.lab.services.shares import FLOATING_ADDRESSES, VOLUME
from tests.lab.shell import Completed
from tests.lab.smb_cluster import run_app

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

    @property
    def _client_config(self) -> Path:
        return self.lab.paths.root / "krb5.conf"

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
            "--option=tls enabled=no",
        )
        for user in (MEMBER, OUTSIDER):
            self.samba_tool("user", "create", user, PASSWORDS[user])
        self.samba_tool("group", "add", GROUP)
        self.samba_tool("group", "addmembers", GROUP, MEMBER)
        self.lab.sh(self.n, "cp /var/lib/samba/private/krb5.conf /etc/krb5.conf && systemctl unmask samba-ad-dc")
        self.start()

    def prepare_nodes(self) -> None:
        """Give all nodes the package source, and point them and the workstation to the controller."""
        self._client_config.write_text(
            f"[libdefaults]\ndefault_realm = {REALM}\ndns_lookup_kdc = false\ndns_lookup_realm = false\n"
            f"dns_canonicalize_hostname = false\n[realms]\n{REALM} = {{\nkdc = {self.address}\n}}\n"
        )
        SOURCE.add_to(self.lab)
        for n in self.lab.spec.numbers:
            self.lab.exec(n, "tee", "/etc/resolv.conf", text=f"nameserver {self.address}\n")

    def samba_tool(self, *words: str) -> str:
        return self.lab.exec(self.n, "samba-tool", *words, timeout=_TIMEOUT).stdout

    def start(self) -> None:
        self.lab.exec(self.n, "systemctl", "start", "samba-ad-dc", timeout=_TIMEOUT)
        is_ready = "net ads info && for port in 53 88 135 389 445; do ss -Hltn sport = :$port | grep . || exit; done"
        assert wait_until(lambda: self.lab.sh(self.n, is_ready, check=False).returncode == 0, _TIMEOUT, pause=2)

    def stop(self) -> None:
        self.lab.exec(self.n, "systemctl", "stop", "samba-ad-dc", timeout=_TIMEOUT)

    def smbclient(
        self,
        user: str,
        address: str,
        share: str,
        commands: str,
        *,
        kerberos: bool = False,
        server: str = "nas.lab.test",
    ) -> Completed:
        """Connect from the workstation to the server at this address."""
        account = f"{user}@{REALM}" if kerberos else f"{WORKGROUP}\\{user}"
        return self.lab.hub(
            *(
                "env",
                f"KRB5_CONFIG={self._client_config}",
                "KRB5CCNAME=MEMORY:",
                "smbclient",
                f"//{server}/{share}",
            ),
            f"--ip-address={address}",
            f"--user={account}%{PASSWORDS[user]}",
            f"--use-kerberos={'required' if kerberos else 'off'}",
            f"--command={commands}",
            check=False,
            timeout=_TIMEOUT,
        )

    def login_options(self, user: str = "Administrator", password: str = "") -> tuple[str, ...]:
        """Return the options with which the application logs in to the domain."""
        file = self.lab.paths.root / "domain-password"
        file.touch(mode=0o600)
        file.write_text(password or PASSWORDS[user])
        return ("--domain-user", user, "--password-file", str(file))

    def assert_only_the_group_writes(self, share: str, addresses: tuple[str, ...] = FLOATING_ADDRESSES) -> None:
        def check(address: str, kerberos: bool) -> None:
            written = self.smbclient(
                MEMBER, address, share, f"put /etc/hostname {address}-{kerberos}", kerberos=kerberos
            )
            assert written.returncode == 0, (address, kerberos, written.stdout, written.stderr)
            refused = self.smbclient(OUTSIDER, address, share, "ls", kerberos=kerberos)
            assert "tree connect failed: NT_STATUS_ACCESS_DENIED" in refused.stdout + refused.stderr

        with ThreadPoolExecutor() as pool:
            checks = [pool.submit(check, address, kerberos) for address in addresses for kerberos in (False, True)]
        for finished in checks:
            finished.result()

    def member_ids(self, n: int) -> str:
        """Return the IDs of the user and the group on a node."""
        script = 'id -u "$0" && getent group "$1" | cut -d: -f3'
        return self.lab.exec(n, "sh", "-c", script, f"{WORKGROUP}\\{MEMBER}", f"{WORKGROUP}\\{GROUP}").stdout


def create_group_share(lab: Lab, name: str) -> None:
    run_app(lab, "share", "create", name, VOLUME, "--user", f"@{WORKGROUP}\\{GROUP}", "--yes")
