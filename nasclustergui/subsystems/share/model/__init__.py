"""The frozen types that several features share: the state, one file for each feature, and what users ask for."""
