"""What the node programs of NAS Cluster GUI share. Each program carries its own copy of the modules that it imports."""
