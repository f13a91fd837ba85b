"""What only the bricks themselves reveal, read without glusterd's lock: failed disks, quota usage and corruption."""
