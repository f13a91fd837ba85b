"""Set up clustered SMB: Samba under CTDB, on a GlusterFS volume."""
