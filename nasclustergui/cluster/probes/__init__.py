"""What clients experience: the results of the probes as problems, on the command line and in the window."""
