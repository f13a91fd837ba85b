"""What failover volumes own in Ceph. The shares create it, and Ceph's own plans leave it alone."""

FAILOVER_POOL = "failover-volumes"
CTDB_LOCK_OBJECT = "ctdb-lock"  # In that pool
FAILOVER_CEPH_USER = "nascluster-volumes"
