"""Shares: Samba with CTDB, and NFS exports, on the cluster's volumes."""
