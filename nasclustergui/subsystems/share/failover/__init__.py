"""Failover volumes: btrfs on an RBD image, mounted on one node at a time. See docs/design/failover-volumes.md."""
