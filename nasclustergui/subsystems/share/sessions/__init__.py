"""SMB sessions and their open files."""
