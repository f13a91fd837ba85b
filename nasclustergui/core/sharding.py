"""What quotas and share size limits both say about GlusterFS volumes with sharding."""

from nasclustergui.core.i18n import _


def sharded_quota_title() -> str:
    return _("Large files are not counted in full")


def sharded_quota_text() -> str:
    return _("With features.shard, a directory's quota counts only the first shard of each file.")
