"""Remount the volumes of SMB shares without the caches that hide changes from other nodes."""
