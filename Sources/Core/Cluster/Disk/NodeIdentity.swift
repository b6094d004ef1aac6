package import CarillonCoreTypes
package import CarillonPrimitives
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
    /// The directory's *mark*, by which old copies of it are recognised: the generation of the last run that accepted
    /// the directory, and a counter that this run advances. Generation 0 means that it is known to be an old copy.
    package private(set) var kept: Incarnation

    /// Creates a new node's identity, whose ID is the first 16 random bytes; nil if there are fewer, or they are no
    /// valid ID.
    package init?(randomBytes: ArraySlice<UInt8>, wallMilliseconds: WallTime) {
        guard let id = NodeID(bytes: randomBytes.prefix(NodeID.byteCount)), id != .none else { return nil }
        self.id = id
        generation = UInt64(max(WallTime(milliseconds: 1), wallMilliseconds).milliseconds)
        kept = Incarnation(generation: generation)
    }

    /// Decodes the stored row; nil if it is malformed.
    package init?(row value: [UInt8]) {
        id = .none
        generation = 0
        kept = Incarnation(generation: 0)
        guard Coder.decode(value, { code(&$0) }) else { return nil }
    }

    /// Begins a new run. The generation must be durable before the node sends any message.
    package mutating func startRun(wallMilliseconds: WallTime) {
        let next = generation < Incarnation.generationMax ? generation + 1 : 0
        generation = max(next, UInt64(max(.zero, wallMilliseconds).milliseconds))
    }

    /// Sets the mark `kept` to this run's generation, once the run has accepted the directory as current.
    mutating func keep() { kept = Incarnation(generation: generation) }

    /// Marks the directory as an old copy, for later runs too.
    mutating func distrust() { kept = Incarnation(generation: 0) }

    /// Advances the counter in `kept`, so that earlier copies of the directory can be recognised as old.
    mutating func mark() { kept.counter &+= 1 }

    /// The write that stores this identity.
    package var write: StoreWrite { write(generation: generation) }

    /// The write that stores this identity with `generation` in place of its own, so that the next run starts above it.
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
