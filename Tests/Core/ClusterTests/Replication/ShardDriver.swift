import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoreTypes
@testable import CarillonReplication

/// Runs the `ShardSet` of node 0 with one shard. The test plays the other nodes, the disk and the clock.
final class ShardDriver {
    static let shard: UInt16 = 5

    let set: ShardSet
    var now: Int64 = 0
    private var batch: UInt64 = 0
    private var streams: [NodeID: UInt64] = [:]

    init(_ configure: (inout ShardSettings) -> Void = { _ in }) {
        var settings = ShardSettings()
        settings.spareReplicaMilliseconds = 0
        configure(&settings)
        set = ShardSet(settings: settings, me: Self.id(0), generation: 1)
        set.finishRestore()
    }

    static func id(_ node: UInt64) -> NodeID { NodeID(high: 0, low: node + 1) }

    /// A piece with one row, whose key is the piece's number. Without `from`, it belongs to a whole transfer.
    static func piece(
        _ number: UInt32, isLast: Bool = false, epoch: UInt64 = 1, from: ShardVersion? = nil,
        to: ShardVersion = .at(1, 5)
    ) -> RowsPiece {
        RowsPiece(
            shard: shard, epoch: epoch, from: from ?? .zero, to: to, base: .zero, isWhole: from == nil, piece: number,
            isLast: isLast, purge: .zero, rows: [ShardRow(kind: 1, key: [UInt8(number)], version: to, value: [1])])
    }

    var role: ShardRole { self.set.role(Self.shard) }
    var committed: ShardVersion { self.set.committed(Self.shard) }
    var watermark: ShardVersion { self.set.watermark(Self.shard) }
    var keys: [UInt8] { self.set.rows(of: Self.shard).flatMap(\.content.key).sorted() }

    func isInSync(_ node: UInt64) -> Bool { set.isInSync(Self.shard, Self.id(node)) }

    /// The number of the last `copies` message to `node`.
    func stream(to node: UInt64) -> UInt64 { streams[Self.id(node)] ?? 0 }

    @discardableResult func turn(_ body: (_ batch: UInt64) -> Void) -> Turn {
        batch += 1
        body(batch)
        set.endTurn(batch: batch, now: BootTime(milliseconds: now))
        let effects = set.takeEffects()
        for case .send(.copies(let stream, _), let node) in effects { streams[node] = stream }
        return Turn(effects: effects)
    }

    func place(epoch: UInt64, _ replicas: [UInt64], learners: [UInt64] = [], former: [UInt64] = []) {
        let entry = ShardEntry(
            epoch: epoch, replicas: replicas.map(Self.id), learners: learners.map(Self.id), former: former.map(Self.id))
        turn { set.place(Self.shard, entry: entry, batch: $0, now: BootTime(milliseconds: now)) }
    }

    /// Makes all earlier turns durable.
    @discardableResult func store() -> Turn { turn { set.stored(upTo: $0 - 1, now: BootTime(milliseconds: now)) } }

    @discardableResult func tick(at time: Int64) -> Turn {
        now = time
        return turn { set.tick(batch: $0, now: BootTime(milliseconds: now)) }
    }

    @discardableResult func write(_ key: UInt8) -> Turn {
        let write = ShardWrite(shard: Self.shard, RowContent(kind: 1, key: [key], value: [1]))
        return turn { set.write([write], batch: $0, now: BootTime(milliseconds: now)) }
    }

    @discardableResult func receive(_ message: ReplicationMessage, from node: UInt64 = 1, generation: UInt64 = 1)
        -> Turn
    {
        turn {
            set.handle(
                message, from: Self.id(node), generation: generation, batch: $0, now: BootTime(milliseconds: now))
        }
    }

    /// `node` promises the shard's current epoch.
    @discardableResult func report(_ watermark: ShardVersion, isValid: Bool = true, from node: UInt64 = 1) -> Turn {
        let response = PromiseResponse(
            shard: Self.shard, epoch: set.epoch(Self.shard), watermark: watermark, isValid: isValid)
        return receive(.promised([response]), from: node)
    }

    @discardableResult func acknowledge(from node: UInt64 = 1) -> Turn {
        receive(.copied(stream: stream(to: node), refused: []), from: node)
    }

    /// Node 1 acknowledges a message, by default the last, but refuses its change.
    @discardableResult func refuse(stream number: UInt64? = nil, promised: UInt64 = 1) -> Turn {
        let refusal = SectionRefusal(shard: Self.shard, watermark: .zero, promised: promised)
        return receive(.copied(stream: number ?? stream(to: 1), refused: [refusal]))
    }

    /// Serves the shard in epoch 1, with node 1 as the other replica and all members in sync.
    func lead(learners: [UInt64] = []) -> ShardDriver {
        place(epoch: 1, [0, 1], learners: learners)
        store()
        for node in [1] + learners {
            report(.zero, from: node)
            acknowledge(from: node)
        }
        store()
        #expect(role == .owner(.active) && committed == .at(1, 1))
        return self
    }

    /// Holds an empty replica, and has promised epoch 1 to node 1.
    func follow() -> ShardDriver {
        place(epoch: 1, [1, 0, 2])
        receive(.promise([PromiseRequest(shard: Self.shard, epoch: 1)]))
        return self
    }

    struct Turn {
        let effects: [ShardEffect]

        func messages(to node: UInt64 = 1) -> [ReplicationMessage] {
            effects.compactMap {
                switch $0 {
                case .send(let message, id(node)), .sendAfterStored(let message, id(node)): message
                default: nil
                }
            }
        }

        /// The pieces for node 1.
        var pieces: [RowsPiece] { messages().compactMap { if case .rows(let piece) = $0 { piece } else { nil } } }
        /// The shards for which node 1 is asked for a promise.
        var asked: [UInt16] {
            messages().flatMap { message -> [UInt16] in
                if case .promise(let all) = message { all.map(\.shard) } else { [] }
            }
        }
        /// The shards whose changes from node 1 are refused.
        var refused: [UInt16] {
            messages().flatMap { message -> [UInt16] in
                if case .copied(_, let all) = message { all.map(\.shard) } else { [] }
            }
        }
        var reports: [Progress] { effects.compactMap { if case .progress(let report) = $0 { report } else { nil } } }
    }
}

extension ShardVersion {
    static func at(_ epoch: UInt64, _ count: UInt64) -> ShardVersion { ShardVersion(epoch: epoch, count: count) }
}
