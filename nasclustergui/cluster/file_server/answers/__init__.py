"""The three answers that lead the headline: can people work, is data at risk, and what should I do?"""
