"""List, update and remove the programs that the application has installed on the nodes."""
