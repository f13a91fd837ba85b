"""What Samba's parameters and accounts mean, and how a share's settings become parameters. No I/O and no steps."""
