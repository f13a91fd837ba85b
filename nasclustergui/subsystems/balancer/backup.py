"""What a cluster backup saves of HAProxy and keepalived."""

from collections.abc import Iterator

from nasclustergui.machines.programs.catalog import BACKEND_SYNC_AGENT
from nasclustergui.machines.service_catalog import HAPROXY, KEEPALIVED
from nasclustergui.subsystem.backup import BackupService
from nasclustergui.subsystem.rebuild import RebuildStage

# Certificates, maps and scripts in other directories, and the setting that lets HAProxy bind to a virtual IP.
_LIST_REFERENCES = r"""{
  grep -rhv '^\s*#' /etc/haproxy /etc/keepalived | grep -oE '/(etc|opt|usr/local)/[A-Za-z0-9_.-]+/[A-Za-z0-9_./-]+'
  grep -l ip_nonlocal_bind /etc/sysctl.conf /etc/sysctl.d/*.conf
} 2>/dev/null | grep -vE '^/etc/ssl/certs/?$' | sed 's/^/@path /'"""
_LOAD_SYSCTL = "cat /etc/sysctl.d/*.conf /etc/sysctl.conf 2>/dev/null | grep ip_nonlocal_bind | sysctl -q -p -"


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="balancer",
        title="HAProxy/keepalived",
        stage=RebuildStage.FRONTEND,
        units=("haproxy.service", "keepalived.service", "nascluster-follow@*.service"),
        paths=(
            "/etc/haproxy",
            "/etc/default/haproxy",
            "/etc/keepalived",
            "/etc/default/keepalived",
            "/etc/nascluster-follow",
            *BACKEND_SYNC_AGENT.paths,
        ),
        packages=(*HAPROXY.packages, *KEEPALIVED.packages, "python3"),
        ports=(KEEPALIVED,),
        in_use_test="test -s /etc/keepalived/keepalived.conf || grep -E '^(frontend|listen)' /etc/haproxy/haproxy.cfg",
        facts_script=_LIST_REFERENCES,
        finish_script=_LOAD_SYSCTL,
        is_required=True,
    )
