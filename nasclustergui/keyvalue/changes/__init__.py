"""The live feed of changes to keys, and the diff of two values."""
