"""Snapshots and size limits of shares on failover volumes, where each share's top folder is a btrfs subvolume."""
