"""Previous versions of SMB shares, on both kinds of volume."""
