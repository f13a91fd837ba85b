"""The rescue of failover volumes from one node. It needs no monitor, and changes nothing in Ceph."""
