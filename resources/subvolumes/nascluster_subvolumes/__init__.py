"""Snapshots and size limits of the subvolumes of failover volumes."""
