"""The tabs of the GlusterFS page and of a volume's page, in order. Each is imported when it is first opened."""

from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext


class SectionSpec(NamedTuple):
    """A registered section.

    Attributes:
        id: Used in action IDs such as "gluster.options:data".
        class_path: "module:Class", relative to the gluster package.
    """

    id: str
    icon: str
    title: str
    class_path: str


class SectionGroup(NamedTuple):
    title: str
    sections: tuple[SectionSpec, ...]


def volume_section_groups() -> tuple[SectionGroup, ...]:
    """Return the sections on the page of one volume, grouped by task."""
    access = (
        SectionSpec("shares", "share-2", _("Shares"), "page.shares:VolumeSharesSection"),
        SectionSpec("clients", "users", _("Clients"), "clients.view.section:ClientsSection"),
    )
    health = (
        SectionSpec("healing", "heart-pulse", pgettext("section", "Self-heal"), "heal.view.section:HealSection"),
        SectionSpec("split-brain", "git-compare", _("Split-brain"), "split_brain.view.section:SplitBrainSection"),
        SectionSpec("verify", "scan-search", _("Verification"), "replicas.view:VerifySection"),
        SectionSpec("replaced", "undo-2", _("Replaced copies"), "replicas.replaced.view:ReplacedCopiesSection"),
        SectionSpec("bitrot", "shield-check", _("Bitrot"), "bitrot.view.section:BitrotSection"),
        SectionSpec("quorum", "scale", _("Quorum"), "quorum.view:QuorumSection"),
    )
    protection = (
        SectionSpec("volume-snapshots", "camera", _("Snapshots"), "snapshots.view.section:VolumeSnapshotsSection"),
        SectionSpec(
            "geo-replication", "send", _("Geo-replication"), "geo_replication.view.section:GeoReplicationSection"
        ),
    )
    capacity = (
        SectionSpec("usage", "folder-tree", _("What fills it"), "usage.view:UsageSection"),
        SectionSpec("quota", "gauge", _("Quotas"), "quota.view:QuotaSection"),
        SectionSpec("rebalancing", "arrow-left-right", _("Rebalance"), "rebalance.view.section:RebalanceSection"),
    )
    tuning = (
        SectionSpec("options", "sliders-horizontal", _("Options"), "options.view.section:OptionsSection"),
        SectionSpec("performance", "activity", _("Performance"), "performance.view.section:PerformanceSection"),
        SectionSpec("benchmark", "gauge", _("Benchmark"), "benchmark.view:BenchmarkSection"),
    )
    return (
        SectionGroup(_("Access"), access),
        SectionGroup(pgettext("volume", "Health"), health),
        SectionGroup(_("Protection"), protection),
        SectionGroup(_("Capacity"), capacity),
        SectionGroup(_("Tuning"), tuning),
    )


def volume_sections() -> tuple[SectionSpec, ...]:
    return tuple(spec for group in volume_section_groups() for spec in group.sections)


def pool_sections() -> tuple[SectionSpec, ...]:
    """Return the sections about the whole pool, shown as tabs next to the volumes."""
    return (
        SectionSpec("peers", "network", _("Peers"), "peers.view.section:PeersSection"),
        SectionSpec("snapshots", "camera", _("Snapshots"), "snapshots.view.section:SnapshotsSection"),
        SectionSpec(
            "pool-options",
            "sliders-horizontal",
            _("Pool options"),
            "options.view.section:PoolOptionsSection",
        ),
    )
