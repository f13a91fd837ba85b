"""Take a node out of a Ceph cluster that the application has set up: its data, monitor and manager move."""
