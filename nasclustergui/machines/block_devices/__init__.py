"""Survey the disks of a node, prepare blank ones for bricks, and wipe used ones."""
