"""The boot guard, which lets glusterd start without a disk or a snapshot, and what it finds on the nodes."""
