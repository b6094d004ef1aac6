package import CarillonCoreTypes
package import Wire

/// The node's identity, stored as one row. It is created with the data directory and lost with it.
package struct NodeIdentity: Hashable, Sendable {
    /// Version of the stored form.
    static let layoutVersion: UInt8 = 2
    static let key = Array("node".utf8)

    /// The node's ID, fixed for the life of the directory.
    package private(set) var id: NodeID
    /// Identifies the run of the process, and increases with every start.
    package private(set) var generation: UInt64
    /// The directory's mark: the generation of the last run that accepted the directory, and how often that run has
    /// marked it. A new run leaves it unchanged while its directory check is pending.
    package private(set) var kept: Incarnation

    /// Makes a new node from 16 random bytes; nil when there are fewer.
    package init?(randomBytes: ArraySlice<UInt8>, wallMilliseconds: Int64) {
        guard let id = NodeID(bytes: randomBytes.prefix(NodeID.byteCount)), id != .none else { return nil }
        self.id = id
        generation = UInt64(max(1, wallMilliseconds))
        kept = Incarnation(generation: generation)
    }

    /// Reads the row; nil when it is not readable.
    package init?(row value: [UInt8]) {
        id = .none
        generation = 0
        kept = Incarnation(generation: 0)
        guard Coder.decode(value, { code(&$0) }) else { return nil }
    }

    /// Begins a new run. The generation must be durable before the node sends any message.
    package mutating func startRun(wallMilliseconds: Int64) {
        let next = generation < Incarnation.generationMax ? generation + 1 : 0
        generation = max(next, UInt64(max(0, wallMilliseconds)))
    }

    /// Records that this run has accepted the directory.
    mutating func keep() { kept = Incarnation(generation: generation) }

    /// Marks the directory as an old copy, for later runs too.
    mutating func distrust() { kept = Incarnation(generation: 0) }

    /// Advances the mark, so that earlier copies of the directory can be recognised as old.
    mutating func mark() { kept.counter &+= 1 }

    /// The row to be stored.
    package var write: StoreWrite { write(generation: generation) }

    /// The row with another generation. The next run starts above that generation.
    func write(generation: UInt64) -> StoreWrite {
        var copy = self
        copy.generation = generation
        return StoreWrite(kind: .node, key: Self.key, value: Coder.encode { copy.code(&$0) })
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        id.code(&coder)
        coder.field(&generation)
        kept.code(&coder)
    }
}
