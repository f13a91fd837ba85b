"""SMB shares in Samba's registry."""
