/// Orders the gossip about a node: which run of the node it concerns, and how many suspicions that run has refuted.
public struct Incarnation: Hashable, Comparable, Sendable {
    /// The highest generation accepted from a peer. Generations are based on the time in milliseconds since 1970, and
    /// this is beyond the year 9999.
    public static let generationMax: UInt64 = 1 << 48

    /// Identifies one run of the node's process. It increases with every start, and is on disk before the node sends
    /// its first message.
    public var generation: UInt64
    /// Grows whenever the node must override earlier gossip about itself, as when a peer suspects that it is dead.
    public var counter: UInt32

    /// Makes an incarnation.
    public init(generation: UInt64, counter: UInt32 = 0) {
        self.generation = generation
        self.counter = counter
    }

    /// Orders by `generation`, and then by `counter`.
    public static func < (left: Incarnation, right: Incarnation) -> Bool {
        (left.generation, left.counter) < (right.generation, right.counter)
    }
}
