"""List, prepare and wipe the disks of a node, in the window and on the command line."""
