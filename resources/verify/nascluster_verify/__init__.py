"""Compare and repair the replicas of GlusterFS volumes. See docs/design/verify.md."""
