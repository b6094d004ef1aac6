import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoreTypes

/// A cluster of one with a disk in memory, for what the catalog of channels, the owner and the disk do together.
/// Every input is one turn; `commit` makes what was written durable. Only effects that callers and APNs see are
/// returned.
struct NodeDriver {
    private(set) var core: NodeCore
    var settings: OwnerSettings
    private(set) var now = Moment(wallMilliseconds: CoreDriver.start, bootMilliseconds: 1_000)
    private var disk: [ConsensusNode.Row: [UInt8]] = [:]
    var uncommitted: [(batch: UInt64, writes: [StoreWrite])] = []
    /// Everything that came out of the last call.
    private(set) var effects: [NodeEffect] = []

    init(settings: OwnerSettings = OwnerSettings(apps: ["shop"])) {
        self.settings = settings
        core = Self.makeCore(settings)
        open()
    }

    private static func makeCore(_ settings: OwnerSettings) -> NodeCore {
        NodeCore(
            settings: NodeCoreSettings(core: settings, clusterName: "test", voters: ["n1"]),
            description: NodeDescription(name: "n1", control: "", data: "", producers: ""), random: 1)
    }

    private mutating func open() {
        for (row, value) in disk { core.restore(kind: row.kind.rawValue, key: row.key, value: value) }
        _ = core.finishRestore(randomBytes: (0..<64).map { $0 }, now: now)
        var all: [NodeEffect] = []
        for _ in 0..<200 where !core.isServing(now: now) { all += wait(milliseconds: 50) }
        effects = all
    }

    /// kill -9: what was not committed is lost. Returns when the node serves again.
    mutating func restart() {
        uncommitted = []
        core = Self.makeCore(settings)
        open()
    }

    @discardableResult mutating func send(_ input: NodeInput) -> [NodeEffect] {
        core.handle(input, now: now)
        core.endTurn(now: now)
        var all: [NodeEffect] = []
        core.takeEffects(into: &all)
        for case .store(let batch, let writes, _) in all { uncommitted.append((batch, writes)) }
        effects = all.filter {
            switch $0 {
            case .reply, .receipt, .offer, .manage, .notice: true
            default: false
            }
        }
        return effects
    }

    @discardableResult mutating func manage(_ input: ChannelInput) -> [NodeEffect] { send(.channel(input)) }

    /// Makes everything durable, the batches that this makes the core write among them.
    @discardableResult mutating func commit() -> [NodeEffect] {
        var all: [NodeEffect] = []
        while let last = uncommitted.last?.batch {
            for write in uncommitted.flatMap(\.writes) {
                disk[ConsensusNode.Row(kind: write.kind, key: write.key)] = write.value
            }
            uncommitted = []
            all += send(.stored(batch: last))
        }
        effects = all
        return all
    }

    /// Lets time pass, in steps that keep the lease, and commits what comes of it.
    @discardableResult mutating func wait(milliseconds: Int64) -> [NodeEffect] {
        var all: [NodeEffect] = []
        for passed in stride(from: 0, to: milliseconds, by: 500) {
            now = now.advanced(byMilliseconds: min(500, milliseconds - passed))
            all += send(.tick) + commit()
        }
        effects = all
        return all
    }

    // MARK: Shorthands

    @discardableResult mutating func publish(_ input: PublishInput) -> [NodeEffect] { send(.request(.publish(input))) }

    @discardableResult mutating func publishDurably(_ input: PublishInput) -> [NodeEffect] { publish(input) + commit() }

    mutating func makeChannel(
        _ key: Key = CoreDriver.channel(), id: String = "CH1", policy: StoragePolicy = .mostRecent
    ) {
        manage(.create(origin: 1, app: 0, key: key, policy: policy))
        for case .manage(let intent, _, .create) in commit() {
            manage(.answered(intent: intent, response: .created(channelID: Array(id.utf8))))
        }
        commit()
    }

    @discardableResult mutating func report(
        _ item: PushItem, _ destination: Destination, _ outcome: LaneReport.Outcome
    ) -> [NodeEffect] {
        send(.report([LaneReport(item, to: destination, outcome)])) + commit()
    }
}

extension [NodeEffect] {
    /// The effects that an owner has too, so that tests read them in the same words.
    private var ofOwner: [OwnerEffect] {
        compactMap {
            switch $0 {
            case .reply(let origin, let reply): .reply(origin: origin, reply)
            case .receipt(let receipt): .receipt(receipt)
            case .offer(let item, let destinations): .offer(item, destinations)
            case .notice(let notice): .notice(notice)
            default: nil
            }
        }
    }

    var offers: [(item: PushItem, destinations: [Destination])] { ofOwner.offers }
    var replies: [Reply] { ofOwner.replies }
    var acknowledgments: [Acknowledgment] { ofOwner.acknowledgments }
    var refusals: [String] { ofOwner.refusals }
    var outcomes: [String] { ofOwner.outcomes }
    var notices: [Notice] { ofOwner.notices }

    var operations: [(intent: UInt64, operation: ChannelOperation)] {
        compactMap { if case .manage(let intent, _, let operation) = $0 { (intent, operation) } else { nil } }
    }
}
