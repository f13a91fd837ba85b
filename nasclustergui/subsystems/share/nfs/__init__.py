"""NFS exports of GlusterFS volumes, served by NFS-Ganesha at the floating addresses of CTDB."""
