"""What the daily renewal asks Samba to register, with stand-ins for the programs that it calls."""

import subprocess

import pytest

from nasclustergui.core.resources import resource_text
from tests.support.platforms import needs_linux

STAND_INS = r"""addresses=$1 registry=${2-}
testparm() { case $2 in *security) echo ADS ;; *realm) echo AD.EXAMPLE.ORG ;; *) echo NAS ;; esac; }
ctdb() { printf '|Public IP|Node|\n|192.0.2.10|0|\n|192.0.2.11|1|\n'; }
getent() { for address in $addresses; do printf '%s   STREAM nas\n%s   DGRAM\n' "$address" "$address"; done; }
net() { if [ "$1" = conf ]; then printf %s "$registry"; else echo "$@"; fi; }
"""


@needs_linux("the tools of a node")
@pytest.mark.parametrize(
    ("addresses", "is_renewed"),
    [("192.0.2.10 192.0.2.11", True), ("192.0.2.11", True), ("192.0.2.10 192.0.2.110", False), ("", False)],
)
def test_only_existing_records_of_the_floating_addresses_are_renewed(addresses, is_renewed):
    script = STAND_INS + resource_text("share", "domain", "renew_dns.sh")
    result = subprocess.run(["sh", "-c", script, "sh", addresses], capture_output=True, text=True, check=False)
    expected = f"ads dns register nas.ad.example.org {addresses} --machine-pass --force\n"
    assert result.stdout == (expected if is_renewed else "")


@needs_linux("the tools of a node")
def test_names_of_failover_volumes_are_renewed_too():
    script = STAND_INS + resource_text("share", "domain", "renew_dns.sh")
    registry = "[global]\n\tnascluster:dnsname:fast = nas-fast.ad.example.org\n"
    argv = ["sh", "-c", script, "sh", "192.0.2.11", registry]
    lines = subprocess.run(argv, capture_output=True, text=True, check=True).stdout.splitlines()
    assert [line.split()[3] for line in lines] == ["nas.ad.example.org", "nas-fast.ad.example.org"]
