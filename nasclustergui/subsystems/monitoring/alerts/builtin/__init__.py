"""The built-in alert rules: one record for each, from which everything else about it derives."""
