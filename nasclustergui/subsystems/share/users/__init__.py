"""SMB users and their groups. Passwords are in CTDB's database; the Unix accounts are on each node."""
