"""The Keys tab: a live tree of the keys, and an editor for the selected one."""
