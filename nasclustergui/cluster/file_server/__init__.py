"""The file server as a whole: what its shares, volumes, backups and monitoring answer together."""
