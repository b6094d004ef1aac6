/// Mistakes in the setup. They are warnings, because what follows from them has conditions of its own.
extension Code {
    /// A secret is a path, a placeholder or an easily guessed text.
    public static let secretWeak: Code = condition(
        230, "secret-weak", "A secret is a path, a placeholder or easy to guess.",
        "Rotate it to a random value, such as one from openssl rand -hex 32 (Docs/Security.md). Only a variable that "
            + "ends in _FILE names a file.", isWarning: true)
    /// A node's messages arrive, but those sent to its address do not reach it.
    public static let addressWrong: Code = condition(
        231, "address-wrong", "A node is running, but not reachable at the address that is listed for it.",
        "In CARILLON_PEERS or cluster.toml on every host, give each name the address of the one host that runs it, and "
            + "keep the volumes. If the addresses are right, check published ports, firewalls and keys.",
        isWarning: true)
    /// A peer runs on the data directory of another cluster.
    public static let volumeForeign: Code = condition(
        232, "volume-foreign", "A node runs on the volume of a different cluster than its peers.",
        "Keep the volumes of the cluster that holds your data. Restart the node that differs on its volume of that "
            + "cluster, or on an empty one.", isWarning: true)
    /// A node was started on a data directory that it had before it joined with another one.
    public static let volumeReplaced: Code = condition(
        290, "volume-replaced",
        "A node runs on a former volume. It sets that data aside and rejoins once the cluster serves every shard "
            + "without it.",
        "Start the other nodes if they are down, or restart this one on the volume that it used last. If that volume "
            + "is lost and the warning stays, see 'Former volumes' in Docs/Recovery.md.", isWarning: true)
    /// The clock shows a time before this program was written, as on a machine without a battery.
    public static let clockUnset: Code = condition(
        233, "clock-unset", "A machine's clock has not been set.",
        "Synchronize the clock with NTP. Pushes carry its time, and expiry dates are counted from it.", isWarning: true)
}
