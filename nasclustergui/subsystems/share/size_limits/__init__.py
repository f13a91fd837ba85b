"""The size limits of SMB shares, which the quotas of their volumes enforce."""
