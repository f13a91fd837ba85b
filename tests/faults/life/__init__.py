"""The life campaign: one cluster with every office feature goes through events in random order."""
