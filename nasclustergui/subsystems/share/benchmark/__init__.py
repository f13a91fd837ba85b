"""Measure a share as an SMB or NFS client would."""
