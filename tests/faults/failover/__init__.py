"""The campaign for failover volumes: faults under writing clients, and a judge that knows only SMB, btrfs and Ceph."""
