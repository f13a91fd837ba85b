"""The History and Compare tabs."""
