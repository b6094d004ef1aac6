import Glibc

/// The seeds of a seeded test. `CARILLON_SEED=n` replays one seed, and `CARILLON_SEEDS=n` runs the first n.
package enum Seeds {
    package static func chosen(usually count: UInt64) -> [UInt64] {
        if let one = environment("CARILLON_SEED") { return [one] }
        return Array(1...(environment("CARILLON_SEEDS") ?? count))
    }

    private static func environment(_ name: String) -> UInt64? {
        getenv(name).flatMap { UInt64(String(cString: $0)) }
    }
}
