"""Every program that the application leaves on a node. Their features decide where they are installed."""

from nasclustergui.core.i18n import N_
from nasclustergui.core.resources import bundled_path, load_compact_script, resource_text
from nasclustergui.machines.programs.model import UNITS_DIR, NodeProgram

_HEARTBEAT = "/usr/local/lib/nascluster"
_BRICK_GUARD = "/usr/local/lib/nascluster-brick-guard"
_VERIFY = "/usr/local/lib/nascluster-verify"
_BOOT_GUARD = "/usr/local/lib/nascluster-boot-guard"
_BOOT_GUARD_DROP_IN = f"{UNITS_DIR}/glusterd.service.d/nascluster-boot-guard.conf"
_SNAPSHOT = "/usr/local/sbin/nasclustergui-snapshot"
_RECYCLE = "/usr/local/lib/nascluster-recycle"
BIN_GUARD_DROP_IN = f"{UNITS_DIR}/smbd.service.d/nascluster-bin-guard.conf"
_CHANGES = "/usr/local/lib/nascluster-changes"
_ANNOUNCE = "/usr/local/lib/nascluster-announce"
_DNS = "/usr/local/lib/nascluster-dns"
_IMPORT = "/usr/local/lib/nascluster-import"
_NFS_EVENTS = "/etc/ctdb/events/legacy/09.nascluster-nfs.script"
_FAILOVER = "/usr/local/lib/nascluster-volume"
FAILOVER_EVENTS = "/etc/ctdb/events/legacy/09.nascluster-volumes.script"
_FAILOVER_DROP_IN = f"{UNITS_DIR}/ctdb.service.d/nascluster-volumes.conf"
_FAILOVER_SAMBA_DROP_IN = f"{UNITS_DIR}/smbd.service.d/nascluster-volumes.conf"
_SUBVOLUMES = "/usr/local/lib/nascluster-subvolumes"
_HOMES = "/usr/local/lib/nascluster-homes"
_VERSIONS = "/usr/local/lib/nascluster-versions"
_RESCUE = "/usr/local/lib/nascluster-rescue"
_CEPH_CRASH = "/usr/local/lib/nascluster-ceph-crash"
_CEPH_CRASH_DROP_IN = f"{UNITS_DIR}/ceph-crash.service.d/nascluster.conf"
_BACKUP = "/usr/local/lib/nascluster-backup"
_BACKUP_RUNNER = "/usr/local/sbin/nascluster-backup"
_FOLLOW = "/usr/local/lib/nascluster-follow"
_FOLLOW_MODULES = ("follower.py", "haproxy_backend.py", "health_checks.py", "instances.py")
_SCALING = "/usr/local/lib/nascluster-scaling"
_EXPORTER = "/usr/local/lib/nascluster-exporter"
_PROBES = "/usr/local/lib/nascluster-probes"
_COLLECTORS = "/usr/local/lib/nascluster-bricks"
_LOG_FILTER = "/usr/local/lib/nascluster-prometheus-alertmanager"
_TEAMS_RELAY = "/etc/prometheus/nascluster-prometheus-alertmanager/teams_relay.py"
_SMARTD = "/usr/local/lib/nascluster-smartd"
_UPS = "/usr/local/lib/nascluster-ups"

_HEARTBEAT_UNIT = "nascluster-heartbeat.service"
_HAS_VOLUMES = "ls /var/lib/glusterd/vols/*/info"
_VERIFY_UNITS = (
    *("nascluster-verify-agent@.service", "nascluster-verify.service", "nascluster-verify@.service"),
    *("nascluster-verify-agent.socket", "nascluster-verify.timer", "nascluster-verify-watch.service"),
)
_RECYCLE_UNITS = ("nascluster-recycle.service", "nascluster-recycle.timer")
_SUBVOLUMES_UNITS = ("nascluster-subvolumes.service", "nascluster-subvolumes.timer")
_CHANGES_UNITS = ("nascluster-changes.service", "nascluster-changes.timer", "nascluster-changes-alarm.service")
_HOMES_UNITS = ("nascluster-homes.service", "nascluster-homes.timer")
_ANNOUNCE_UNITS = ("nascluster-announce.service", "nascluster-announce-wsd.service", "nascluster-announce-mdns.service")
_DNS_UNITS = ("nascluster-dns.service", "nascluster-dns.timer")
_SMARTD_UNITS = ("nascluster-smartd.service", "nascluster-disk-health.service", "nascluster-disk-health.timer")
_COLLECTOR_NAMES = (
    *("bricks", "ceph_health", "certificates", "downtime", "failed_disks", "failover_faults", "network", "runs"),
    *("share_alarms", "share_space", "split_brain", "updates", "ups", "virtual_ips"),
)
_PROBES_UNITS = ("nascluster-probes.service", "nascluster-probes.timer")


def _copies(target: str, source: str, *names: str) -> dict[str, str]:
    """Return resources of the folder `source` as files of the directory `target`. A name may be a pattern."""
    folder = bundled_path(source)
    found = (path.relative_to(folder).as_posix() for name in names for path in sorted(folder.glob(name)))
    return {f"{target}/{name}": resource_text(source, name) for name in found}


def _store_module(target: str) -> dict[str, str]:
    return _copies(target, "cluster_store", "cluster_store.py")


def _haproxy_script(statements: str) -> str:
    return load_compact_script("balancer", "service.pl", "haproxy.pl") + statements


ETCD_HEARTBEAT = NodeProgram(
    name="heartbeat",
    title=N_("Heartbeat"),
    version=1,
    own_files=lambda: (
        _copies(_HEARTBEAT, "heartbeat", "heartbeat.sh") | _copies(UNITS_DIR, "heartbeat", _HEARTBEAT_UNIT)
    ),
    main_file=f"{_HEARTBEAT}/heartbeat.sh",
    paths=(_HEARTBEAT,),
    units=(_HEARTBEAT_UNIT,),
    services=(_HEARTBEAT_UNIT,),
    packages=("etcd-client",),
    presence_test=f"grep '^ExecStart=.*/heartbeat.sh' {UNITS_DIR}/{_HEARTBEAT_UNIT}",
    removal_command="node heartbeat remove",
)
CONSUL_HEARTBEAT = NodeProgram(
    name="consul-heartbeat",
    title=N_("Heartbeat"),
    version=1,
    own_files=lambda: {
        **_store_module(_HEARTBEAT),
        **_copies(_HEARTBEAT, "heartbeat", "heartbeat.py"),
        f"{UNITS_DIR}/{_HEARTBEAT_UNIT}": resource_text("heartbeat", "nascluster-heartbeat-consul.service"),
    },
    main_file=f"{_HEARTBEAT}/heartbeat.py",
    paths=(_HEARTBEAT,),
    units=(_HEARTBEAT_UNIT,),
    services=(_HEARTBEAT_UNIT,),
    presence_test=f"grep '^ExecStart=.*/heartbeat.py' {UNITS_DIR}/{_HEARTBEAT_UNIT}",
    removal_command="node heartbeat remove",
)
BRICK_GUARD: NodeProgram = NodeProgram(
    name="brick-guard",
    title=N_("Brick guard"),
    version=9,
    own_files=lambda: {
        **_copies(_BRICK_GUARD, "gluster", "nascluster_guard/*.py", "restart_glusterd_only.sh"),
        **_copies(UNITS_DIR, "gluster", "nascluster-brick-guard.service"),
        f"{_BRICK_GUARD}/version": f"{BRICK_GUARD.version}\n",
    },
    main_file=f"{_BRICK_GUARD}/nascluster_guard/__main__.py",
    paths=(_BRICK_GUARD,),
    units=("nascluster-brick-guard.service",),
    services=("nascluster-brick-guard.service",),
    version_file=f"{_BRICK_GUARD}/version",
    in_use_test=_HAS_VOLUMES,
)
REPLICA_VERIFICATION = NodeProgram(
    name="verify",
    title=N_("Replica verification"),
    version=9,
    own_files=lambda: {
        **_copies(_VERIFY, "verify", "nascluster-verify", "nascluster_verify/*.py"),
        **_copies(UNITS_DIR, "verify", *_VERIFY_UNITS),
    },
    main_file=f"{_VERIFY}/nascluster-verify",
    paths=(_VERIFY,),
    units=_VERIFY_UNITS,
    services=("nascluster-verify-agent.socket",),
    tasks=("nascluster-verify@*.service", "nascluster-verify-agent@*.service"),
    in_use_test=_HAS_VOLUMES,
)
BOOT_GUARD = NodeProgram(
    name="boot-guard",
    title=N_("Boot guard"),
    version=3,
    own_files=lambda: {
        **_copies(_BOOT_GUARD, "gluster", "boot_guard.py", "restart_glusterd_only.sh"),
        **_copies(UNITS_DIR, "gluster", "nascluster-late-disks.service"),
        _BOOT_GUARD_DROP_IN: resource_text("gluster", "boot_guard.conf"),
    },
    main_file=f"{_BOOT_GUARD}/boot_guard.py",
    paths=(_BOOT_GUARD, _BOOT_GUARD_DROP_IN),
    units=("nascluster-late-disks.service",),
    in_use_test=_HAS_VOLUMES,
)
SNAPSHOT_SCRIPT = NodeProgram(
    name="snapshot",
    title=N_("Script for scheduled snapshots"),
    version=2,
    own_files=lambda: {_SNAPSHOT: resource_text("gluster", "scheduled_snapshot.sh")},
    main_file=_SNAPSHOT,
    paths=(_SNAPSHOT,),
    units=("nasclustergui-snapshot-*",),
    packages=(),
    removal_command="gluster snapshot schedule",
)
RECYCLE_BIN_CLEANER = NodeProgram(
    name="recycle",
    title=N_("Guard and cleaner of the recycle bins"),
    version=6,
    own_files=lambda: {
        **_copies(_RECYCLE, "share", "recycle_bins.py", "start_smbd.py", "rescue_file.py", "nascluster_bins/*.py"),
        **_copies(UNITS_DIR, "share", *_RECYCLE_UNITS),
        BIN_GUARD_DROP_IN: resource_text("share", "smbd_bin_guard.conf"),
    },
    main_file=f"{_RECYCLE}/recycle_bins.py",
    paths=(_RECYCLE, BIN_GUARD_DROP_IN),
    units=_RECYCLE_UNITS,
    presence_test=f"test -e {_RECYCLE}/recycle_bins.py || test -e {UNITS_DIR}/{_RECYCLE_UNITS[0]}",
    in_use_test="test -s /etc/ctdb/nodes",
    removal_command="share teardown",
)
ANNOUNCEMENTS = NodeProgram(
    name="announce",
    title=N_("Network announcements"),
    version=4,
    own_files=lambda: {
        **_copies(_ANNOUNCE, "share/announcements", "announce.py"),
        **_copies(UNITS_DIR, "share/announcements", *_ANNOUNCE_UNITS),
    },
    main_file=f"{_ANNOUNCE}/announce.py",
    paths=(_ANNOUNCE,),
    units=_ANNOUNCE_UNITS,
    services=("nascluster-announce.service",),
    packages=("wsdd2", "avahi-daemon"),
    removal_command="share server set",
)
CHANGE_COLLECTOR = NodeProgram(
    name="changes",
    title=N_("Change log of the shares"),
    version=4,
    own_files=lambda: {
        **_copies(_CHANGES, "share/changes", "*.py"),
        **_copies(_CHANGES, "share", "temporary_names.txt"),
        **_copies(UNITS_DIR, "share/changes", *_CHANGES_UNITS),
    },
    main_file=f"{_CHANGES}/changes.py",
    paths=(_CHANGES,),
    units=_CHANGES_UNITS,
    removal_command="share teardown",
)
DNS_RENEWAL = NodeProgram(
    name="dns",
    title=N_("DNS renewal"),
    version=2,
    own_files=lambda: _copies(_DNS, "share/domain", "renew_dns.sh") | _copies(UNITS_DIR, "share/domain", *_DNS_UNITS),
    main_file=f"{_DNS}/renew_dns.sh",
    paths=(_DNS,),
    units=_DNS_UNITS,
    packages=(),
    in_use_test="false",
)
NFS_EVENTS = NodeProgram(
    name="nfs-events",
    title=N_("CTDB event script for NFS"),
    version=4,
    own_files=lambda: {
        **_copies(UNITS_DIR, "share/nfs", "nfs-ganesha.service"),
        _NFS_EVENTS: resource_text("share", "nfs", "events.sh"),
    },
    main_file=_NFS_EVENTS,
    paths=(_NFS_EVENTS,),
    units=("nfs-ganesha.service",),
    packages=(),
    removal_command="share teardown",
)
FAILOVER_AGENT = NodeProgram(
    name="volume",
    title=N_("Agent for failover volumes"),
    version=7,
    own_files=lambda: {
        **_copies(_FAILOVER, "failover", "nascluster-volume", "nascluster_volume/*.py", "flush/*.[ch]"),
        **_copies(UNITS_DIR, "failover", "nascluster-volume@.service", "nascluster-nfs@.service"),
        **_copies(_FAILOVER, "failover", "nascluster-scrub", "nascluster_scrub/*.py"),
        **_copies(UNITS_DIR, "failover", "nascluster-scrub@.service"),
        _FAILOVER_DROP_IN: resource_text("failover", "ctdb.conf"),
        _FAILOVER_SAMBA_DROP_IN: resource_text("failover", "smbd.conf"),
        FAILOVER_EVENTS: resource_text("failover", "events.sh"),
    },
    main_file=f"{_FAILOVER}/nascluster-volume",
    paths=(_FAILOVER, FAILOVER_EVENTS, _FAILOVER_DROP_IN, _FAILOVER_SAMBA_DROP_IN),
    units=("nascluster-volume@*", "nascluster-nfs@*", "nascluster-scrub@*"),
    services=("nascluster-volume@*.service", "nascluster-nfs@*.service"),
    packages=("python3", "python3-rados", "python3-rbd", "ceph-common", "btrfs-progs", "tcc"),
    in_use_test="ls /etc/nascluster-volumes/*.json",
    removal_command="failover-volume delete",
)
SUBVOLUME_MAINTENANCE = NodeProgram(
    name="subvolumes",
    title=N_("Snapshots and size limits of failover volumes"),
    version=4,
    own_files=lambda: {
        **_copies(_SUBVOLUMES, "subvolumes", "nascluster-subvolumes", "free-space", "nascluster_subvolumes/*.py"),
        **_copies(UNITS_DIR, "subvolumes", *_SUBVOLUMES_UNITS),
    },
    main_file=f"{_SUBVOLUMES}/nascluster-subvolumes",
    paths=(_SUBVOLUMES,),
    units=_SUBVOLUMES_UNITS,
    packages=("python3", "btrfs-progs"),
    in_use_test="ls /etc/nascluster-volumes/*.json",
    removal_command="failover-volume delete",
)
USER_LIMITS = NodeProgram(
    name="homes",
    title=N_("Limits per user"),
    version=2,
    own_files=lambda: {
        **_copies(_HOMES, "homes", "nascluster-homes", "nascluster_homes/*.py"),
        **_copies(UNITS_DIR, "homes", *_HOMES_UNITS),
    },
    main_file=f"{_HOMES}/nascluster-homes",
    paths=(_HOMES,),
    units=_HOMES_UNITS,
    in_use_test="net conf list | grep nascluster:userlimit",
)
PREVIOUS_VERSIONS = NodeProgram(
    name="versions",
    title=N_("Previous versions"),
    version=1,
    own_files=lambda: {
        **_copies(_VERSIONS, "versions", "nascluster-versions", "nascluster_versions/*.py"),
        **_copies(UNITS_DIR, "versions", "nascluster-versions.service"),
    },
    main_file=f"{_VERSIONS}/nascluster-versions",
    paths=(_VERSIONS,),
    units=("nascluster-versions.service",),
    services=("nascluster-versions.service",),
    in_use_test="net conf list | grep /run/nascluster-versions/",
)
FAILOVER_RESCUE = NodeProgram(
    name="rescue",
    title=N_("Rescue of failover volumes"),
    version=1,
    own_files=lambda: _copies(_RESCUE, "failover_rescue", "nascluster-rescue", "nascluster_rescue/*.py"),
    main_file=f"{_RESCUE}/nascluster-rescue",
    paths=(_RESCUE,),
    tasks=("nascluster-rescue-*.service",),
    in_use_test="test -e /run/nascluster-rescue",
    removal_command="failover-volume rescue --end",
)
FILE_IMPORT = NodeProgram(
    name="import",
    title=N_("File import"),
    version=7,
    own_files=lambda: {
        **_copies(_IMPORT, "share/permissions", "accounts.py"),
        **_copies(_IMPORT, "share_import", "nascluster_import/*.py", "nascluster-import"),
    },
    main_file=f"{_IMPORT}/nascluster-import",
    paths=(_IMPORT,),
    tasks=("nascluster-import-*.service",),
    packages=("python3", "rsync", "python3-samba"),
    in_use_test="ls -d /var/lib/nascluster-import/*/credentials",
    removal_command="share import finish",
)
BACKUP_RUNNER = NodeProgram(
    name="backup",
    title=N_("Backup runner"),
    version=12,
    own_files=lambda: {
        **_copies(UNITS_DIR, "backup", "*.service", "nascluster-backup-refresh.timer"),
        **_copies(_BACKUP, "backup", "nascluster_backup/*.py"),
        _BACKUP_RUNNER: resource_text("backup", "nascluster-backup"),
    },
    main_file=_BACKUP_RUNNER,
    paths=(_BACKUP, _BACKUP_RUNNER),
    units=("nascluster-backup*", "nascluster-drill*"),
    tasks=("nascluster-backup*@*.service", "nascluster-drill*@*.service"),
    packages=("restic", "python3"),
    in_use_test="ls /etc/nasclustergui/backup/*/job.json",
    removal_command="backup delete",
)
BACKEND_SYNC_AGENT = NodeProgram(
    name="follow",
    title=N_("Backend sync agent"),
    version=2,
    own_files=lambda: {
        **_copies(_FOLLOW, "services", *_FOLLOW_MODULES),
        **_store_module(_FOLLOW),
        f"{_FOLLOW}/find_socket.pl": _haproxy_script(
            'send_command "show cli level";\nprint $socket_used->{address};\n'
        ),
        **_copies(UNITS_DIR, "services", "nascluster-follow@.service"),
    },
    main_file=f"{_FOLLOW}/follower.py",
    paths=(_FOLLOW,),
    units=("nascluster-follow@*",),
    services=("nascluster-follow@*.service",),
    in_use_test="ls /etc/nascluster-follow/*.json",
    removal_command="balancer unfollow",
)
SCALING_ENGINE = NodeProgram(
    name="scaling",
    title=N_("Scaling engine"),
    version=8,
    own_files=lambda: _store_module(_SCALING) | _copies(_SCALING, "scaling", "rules.py", "engine.py"),
    main_file=f"{_SCALING}/engine.py",
    paths=(_SCALING,),
    units=("nascluster-scaling.service",),
    services=("nascluster-scaling.service",),
    removal_command="scaling engine remove",
)
SERVICE_EXPORTER = NodeProgram(
    name="exporter",
    title=N_("Service exporter"),
    version=3,
    own_files=lambda: {
        **_copies(_EXPORTER, "monitoring", "exporter.py"),
        f"{_EXPORTER}/haproxy.pl": _haproxy_script('print send_command "show stat -1 3 -1";\n'),
        **_copies(UNITS_DIR, "monitoring", "nascluster-exporter.service"),
    },
    main_file=f"{_EXPORTER}/exporter.py",
    paths=(_EXPORTER,),
    units=("nascluster-exporter.service",),
    services=("nascluster-exporter.service",),
    removal_command="monitoring remove",
)
INSTALLED_PROBES = NodeProgram(
    name="probes",
    title=N_("Probes"),
    version=10,
    own_files=lambda: (
        _copies(_PROBES, "probes", "collector.py", "probe_*.py") | _copies(UNITS_DIR, "probes", *_PROBES_UNITS)
    ),
    main_file=f"{_PROBES}/collector.py",
    paths=(_PROBES,),
    units=_PROBES_UNITS,
    removal_command="monitoring remove",
)
METRICS_COLLECTORS = NodeProgram(
    name="collectors",
    title=N_("Metrics of bricks and virtual IPs"),
    version=10,
    own_files=lambda: _copies(
        _COLLECTORS, "monitoring", "recent_writes.py", *(f"{name}.py" for name in _COLLECTOR_NAMES)
    ),
    main_file=f"{_COLLECTORS}/bricks.py",
    paths=(_COLLECTORS,),
    units=tuple(f"nascluster-{name.replace('_', '-')}.*" for name in _COLLECTOR_NAMES),
    removal_command="monitoring remove",
)
SMARTD = NodeProgram(
    name="smartd",
    title=N_("Disk health and self-tests"),
    version=3,
    own_files=lambda: {
        **_copies(_SMARTD, "monitoring", "disk_health.py"),
        f"{_SMARTD}/smart.sh": load_compact_script("machine", "sections.sh", "smart.sh"),
        **_copies(UNITS_DIR, "monitoring", *_SMARTD_UNITS),
        **_copies("/etc/udev/rules.d", "monitoring", "90-nascluster-smartd.rules"),
    },
    main_file=f"{_SMARTD}/disk_health.py",
    paths=(_SMARTD, "/etc/udev/rules.d/90-nascluster-smartd.rules"),
    units=_SMARTD_UNITS,
    services=("nascluster-smartd.service",),
    packages=("smartmontools", "python3"),
    presence_test=f"test -e {_SMARTD}/disk_health.py || test -e {_SMARTD}/smartd_warning.sh",
    removal_command="monitoring remove",
)
ALERTMANAGER_LOG_FILTER = NodeProgram(
    name="log-filter",
    title=N_("Filter for Alertmanager's log"),
    version=1,
    own_files=lambda: _copies(_LOG_FILTER, "monitoring", "mask_log.pl"),
    main_file=f"{_LOG_FILTER}/mask_log.pl",
    paths=(_LOG_FILTER,),
    services=("prometheus-alertmanager.service",),
    packages=(),
    removal_command="monitoring remove",
)
TEAMS_RELAY = NodeProgram(
    name="teams-relay",
    title=N_("Teams relay"),
    version=2,
    own_files=lambda: {_TEAMS_RELAY: resource_text("monitoring", "teams_relay.py")},
    main_file=_TEAMS_RELAY,
    paths=(_TEAMS_RELAY,),
    units=("nascluster-teams.socket", "nascluster-teams@.service"),
    removal_command="monitoring remove",
)
UPS_SHUTDOWN = NodeProgram(
    name="ups",
    title=N_("UPS shutdown script"),
    version=1,
    own_files=lambda: (
        {f"{_UPS}/shutdown.sh": resource_text("power", "ups_shutdown.sh")} | _copies(_UPS, "power", "task.sh")
    ),
    main_file=f"{_UPS}/shutdown.sh",
    paths=(_UPS,),
    packages=("nut-client",),
    removal_command="cluster ups remove",
    setup_command="cluster ups setup",
)

CEPH_CRASH_FILTER = NodeProgram(
    name="ceph-crash",
    title=N_("Filter for Ceph's crash reports"),
    version=1,
    own_files=lambda: {
        **_copies(_CEPH_CRASH, "ceph", "post_crashes.sh"),
        _CEPH_CRASH_DROP_IN: resource_text("ceph", "crash_unit.conf"),
    },
    main_file=f"{_CEPH_CRASH}/post_crashes.sh",
    paths=(_CEPH_CRASH, _CEPH_CRASH_DROP_IN),
    services=("ceph-crash.service",),
    packages=(),
    in_use_test="test -e /etc/ceph/ceph.conf",
)
NODE_PROGRAMS = (
    ETCD_HEARTBEAT,
    CONSUL_HEARTBEAT,
    REPLICA_VERIFICATION,
    BRICK_GUARD,
    BOOT_GUARD,
    SNAPSHOT_SCRIPT,
    RECYCLE_BIN_CLEANER,
    ANNOUNCEMENTS,
    CHANGE_COLLECTOR,
    DNS_RENEWAL,
    NFS_EVENTS,
    FAILOVER_AGENT,
    SUBVOLUME_MAINTENANCE,
    USER_LIMITS,
    PREVIOUS_VERSIONS,
    FAILOVER_RESCUE,
    CEPH_CRASH_FILTER,
    FILE_IMPORT,
    BACKUP_RUNNER,
    BACKEND_SYNC_AGENT,
    SCALING_ENGINE,
    SERVICE_EXPORTER,
    INSTALLED_PROBES,
    METRICS_COLLECTORS,
    SMARTD,
    ALERTMANAGER_LOG_FILTER,
    TEAMS_RELAY,
    UPS_SHUTDOWN,
)
