package import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonDelivery
package import CarillonOwner
package import CarillonPrimitives
import Codes
import LiveActivity
package import Wire

/// An owner of some shards whose batches are committed shard by shard, when the test says so.
package struct OwnerDriver {
    package var core: OwnerCore
    package var now = Moment(wallMilliseconds: CoreDriver.start, bootMilliseconds: 1_000)
    /// Rows that are committed.
    package var tables: [UInt16: [CoreDriver.Row: [UInt8]]] = [:]
    package var uncommitted: [(batch: UInt64, writes: [ShardWrite])] = []
    package var summary = RecoverySummary()
    private var lastOrigin: UInt64 = 0

    package init(settings: OwnerSettings = OwnerSettings(apps: ["shop"])) {
        var settings = settings
        settings.settlementMilliseconds = 0
        core = OwnerCore(settings: settings, shardSeed: (1, 2))
    }

    /// Ends the turn and notes what is to be written.
    @discardableResult package mutating func endTurn() -> [OwnerEffect] {
        core.endTurn(now: now)
        var out: [OwnerEffect] = []
        core.takeEffects(into: &out)
        for case .write(let writes, let batch) in out { uncommitted.append((batch, writes)) }
        return out
    }

    @discardableResult package mutating func send(_ input: OwnerInput) -> [OwnerEffect] {
        core.handle(input, now: now)
        return endTurn()
    }

    @discardableResult package mutating func adopt(
        _ shards: [UInt16], epoch: UInt64 = 1, replicaCount: Int = 1, isReassertion: Bool = false,
        isPartial: Bool = false
    ) -> [OwnerEffect] {
        let adoptions = shards.map {
            Adoption(
                shard: $0, epoch: epoch, replicaCount: replicaCount, rows: rows(of: $0), isReassertion: isReassertion,
                isPartial: isPartial)
        }
        summary = core.loader.adopt(adoptions, now: now)
        return endTurn()
    }

    package func rows(of shard: UInt16) -> [RowContent] {
        let table = tables[shard] ?? [:]
        return table.keys.sorted { ($0.kind, $0.key.count) < ($1.kind, $1.key.count) }
            .map { RowContent(kind: $0.kind, key: $0.key, value: table[$0]) }
    }

    @discardableResult package mutating func relinquish(_ shards: [UInt16]) -> [OwnerEffect] {
        core.handoff.relinquish(shards)
        for index in uncommitted.indices { uncommitted[index].writes.removeAll { shards.contains($0.shard) } }
        return endTurn()
    }

    /// Commits the rows of one shard, until nothing of it is left.
    @discardableResult package mutating func commit(_ shard: UInt16) -> [OwnerEffect] {
        var all: [OwnerEffect] = []
        while let last = uncommitted.last(where: { $0.writes.contains { $0.shard == shard } })?.batch {
            for index in uncommitted.indices {
                for write in uncommitted[index].writes where write.shard == shard {
                    tables[shard, default: [:]][CoreDriver.Row(shard: shard, kind: write.kind, key: write.key)] =
                        write.value
                }
                uncommitted[index].writes.removeAll { $0.shard == shard }
            }
            all += send(.committed(shard: shard, upTo: last))
        }
        return all
    }

    @discardableResult package mutating func commitAll() -> [OwnerEffect] {
        var all: [OwnerEffect] = []
        while let shard = uncommitted.lazy.compactMap({ $0.writes.first?.shard }).first { all += commit(shard) }
        return all
    }

    @discardableResult package mutating func wait(milliseconds: Int64) -> [OwnerEffect] {
        now = now.advanced(byMilliseconds: milliseconds)
        return send(.tick)
    }

    package mutating func origin() -> UInt64 {
        lastOrigin += 1
        return lastOrigin
    }

    package func shard(_ key: Key) -> UInt16 { core.shard(of: key) }

    @discardableResult package mutating func publish(_ event: PublishInput) -> [OwnerEffect] {
        var event = event
        event.origin = origin()
        return send(.publish(event))
    }

    @discardableResult package mutating func register(_ token: String, _ key: Key) -> [OwnerEffect] {
        send(.register(RegisterInput(origin: origin(), key: key, destination: CoreDriver.token(token))))
    }

    @discardableResult package mutating func makeChannel(_ key: Key, id: String = "CH") -> [OwnerEffect] {
        var entry = ChannelEntry(app: 0, policy: .none, state: .live)
        entry.channelID = Array(id.utf8)
        return send(.channelChanged(key: key, entry))
    }

    @discardableResult package mutating func report(
        _ offer: (item: PushItem, destinations: [Destination]), _ outcome: LaneReport.Outcome
    ) -> [OwnerEffect] {
        send(
            .report(
                offer.destinations.map {
                    LaneReport(offer.item, to: $0, outcome)
                }))
    }
}

extension [OwnerEffect] {
    package var offers: [(item: PushItem, destinations: [Destination])] {
        compactMap { if case .offer(let item, let destinations) = $0 { (item, destinations) } else { nil } }
    }

    package var replies: [Reply] { compactMap { if case .reply(_, let reply) = $0 { reply } else { nil } } }

    package var acknowledgments: [Acknowledgment] {
        replies.compactMap { if case .acknowledged(let response) = $0 { response } else { nil } }
    }

    /// Slugs of refusals.
    package var refusals: [String] {
        replies.compactMap { if case .refused(let fault, _) = $0 { fault.code.slug } else { nil } }
    }

    /// Names of the events that were offered.
    package var offered: [String] { offers.map(\.item.eventName) }

    package var withdrawn: [UInt64] {
        flatMap { effect -> [UInt64] in if case .withdraw(let keyHandles) = effect { keyHandles } else { [] } }
    }

    package var writes: [ShardWrite] {
        flatMap { effect -> [ShardWrite] in if case .write(let writes, _) = effect { writes } else { [] } }
    }

    package var receipts: [Receipt] { compactMap { if case .receipt(let receipt) = $0 { receipt } else { nil } } }

    /// `event outcome` of each receipt.
    package var outcomes: [String] {
        receipts.map { String(decoding: $0.eventID, as: UTF8.self) + " " + $0.outcome.name }
    }

    package var notices: [Notice] { compactMap { if case .notice(let notice) = $0 { notice } else { nil } } }

    package var stages: [TraceStage] { compactMap { if case .stage(_, let stage) = $0 { stage } else { nil } } }
}
