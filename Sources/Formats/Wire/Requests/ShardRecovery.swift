/// `shard-recover`: an admin resumes *stuck* shards, which are waiting for missing replicas, and accepts the loss of
/// those replicas' data. The response is a `node-status` document that lists the affected shards.
public struct ShardRecovery: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "shard-recover"

    /// The request's sequence number, which the response echoes.
    public var sequence: Int64
    /// The shard to recover: 0…4095, or `Shard.registry` (4096) for the device registry. Nil recovers all stuck shards.
    public var shard: UInt16?

    /// Creates the request. `CarillonProducer` assigns `sequence` when it sends it.
    public init(sequence: Int64 = 0, shard: UInt16?) {
        self.sequence = sequence
        self.shard = shard
    }

    var traits: RequestTraits {
        RequestTraits(
            "shard recover", right: .administer, scope: .cluster, dependsOnOrder: true, audit: .always,
            subject: shard.map { "shard \($0)" } ?? "all stuck shards")
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        shard = try header.integer("shard", in: 0...Int64(Shard.registry)).map { UInt16($0) }
        // Unknown members are ignored, so require explicit consent: no request may accept a loss by accident.
        guard try header.flag("accept_loss") else { throw header.fault("accept_loss", "must be true") }
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        header.integer("shard", shard.map { Int64($0) })
        header.flag("accept_loss", true)
    }
}
