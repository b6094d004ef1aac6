"""Plays every call of a release through a cluster of two releases, and compares it with that release alone.

`stories` make the calls and say what the phones must show. `checklist` derives from the old binary what they must
cover. ../upgrade_calls.py runs them during an upgrade, and ../test_upgrade_calls.py on one node.
"""
