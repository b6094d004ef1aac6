"""What the recording and the test of 0.1's data directories share: the simulated phones and their tokens."""


from harness import RELEASES, Cluster

RELEASE = RELEASES / "0.1"
BUNDLE = "com.example.cricket"
# A phone for each of these activities, named match/NAME.
UPDATED = ["sent", "unsent", "scheduled", "ended", "late", "removed"]
STARTED = ["started", "unstarted"]
DELAY_SECONDS = 600


def update_configuration(cluster: Cluster) -> None:
    """Writes the lines that the refusal of `ended_keep_ms` names."""
    file = cluster.directory / "cluster.toml"
    text = file.read_text().replace("\nended_keep_ms =", "\nactivity_keep_ms =")
    file.write_text(text.replace("\n[producer.scores]\n", '\n[producer.scores]\ndevices = [""]\nstarts = [""]\n'))


def add_phones(cluster: Cluster) -> dict[str, str]:
    """Starts a seeded simulator, which always issues the same tokens and then the same channel IDs."""
    cluster.start_simulator(["--seed", "1"])
    kinds = dict.fromkeys(UPDATED, "activity") | dict.fromkeys(STARTED, "start") | {"ordinary": "ordinary"}
    tokens = {}
    for name, kind in kinds.items():
        fields = {"attributes_type": "Order"} if kind == "start" else {}
        tokens[name] = cluster.control("add-devices", count=1, app=BUNDLE, tokens=kind, **fields)["tokens"][0]
    return tokens
