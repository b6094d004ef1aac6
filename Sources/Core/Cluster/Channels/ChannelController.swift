import CarillonActivityTypes
import CarillonChannels
import CarillonCoreTypes
import CarillonPrimitives
import Codes
import Wire

/// Runs the channel catalog on the coordinator. The catalog's rows are written through the log, and the replies and
/// APNs requests that follow a row are held until that row is applied.
struct ChannelController {
    private struct Held: Sendable {
        var index: UInt64
        var effect: NodeEffect
    }

    private var settings: OwnerSettings
    private var catalog: ChannelCatalog?
    private var held = FIFO<Held>()
    private var lastIndex: UInt64 = 0
    /// The ID of the latest channel-management request to APNs. It carries over when the catalog is rebuilt, so that
    /// a late response is not matched to a newer request.
    private var lastIntent: UInt64 = 0
    /// The log index that must be applied before a paused catalog is rebuilt; nil unless `pause` was called.
    private var resumesAt: UInt64?

    init(settings: OwnerSettings) { self.settings = settings }

    /// Applies new settings after apps were added or changed.
    mutating func use(_ new: OwnerSettings) {
        settings = new
        catalog?.use(new)
    }

    @inline(__always) var nextDeadline: BootTime? { catalog?.nextDeadline }

    /// Builds the catalog from the log's rows and resumes their unfinished operations.
    mutating func lead(_ rows: [[UInt8]: [UInt8]], appIndex: [String: UInt16]) {
        let catalog = ChannelCatalog(settings: settings, lastIntent: lastIntent)
        held = FIFO()
        resumesAt = nil
        // Proposals of an earlier term have been applied or truncated by now, so nothing may wait for them.
        lastIndex = 0
        for (name, value) in rows.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            guard let key = Key(nameBytes: name) else { continue }
            let former = rows[FormerChannels.key(beside: name)].flatMap { FormerChannels(row: $0) }
            guard let app = appIndex[key.app], let entry = ChannelEntry(row: value, app: app) else {
                if let id = ChannelEntry(row: value, app: 0)?.channelID { catalog.unloaded[id] = key }
                for channel in former?.channels ?? [] { catalog.unloaded[channel.id] = key }
                continue
            }
            catalog.restore(key, entry)
            if let former { catalog.restore(key, former) }
        }
        for (name, app) in appIndex { catalog.storedScopes[app] = rows[ChannelScope.key(app: name)] }
        _ = catalog.finishRestore()
        self.catalog = catalog
    }

    /// Discards the catalog and tells waiting callers to retry with the next coordinator.
    mutating func stepDown(into effects: inout [NodeEffect]) {
        // Drop the catalog's pending effects, since they may depend on rows that were never proposed.
        _ = takeWanted()
        catalog?.reset()
        lastIntent = catalog?.lastIntent ?? lastIntent
        for case .response(let origin, let reply) in takeWanted() { effects.append(.reply(origin: origin, reply)) }
        for item in held.all {
            if case .reply(let origin, _) = item.effect { effects.append(Self.moved(origin)) }
        }
        catalog = nil
        held = FIFO()
        resumesAt = nil
    }

    /// Discards the `ChannelCatalog`, as when the Raft log has rejected one of its rows. The held effects and `rest`
    /// may depend on that row, so they are dropped and their callers told to retry. The catalog is rebuilt once the
    /// log is applied up to `index`; doing so earlier would miss rows that are proposed but not yet applied.
    mutating func pause(
        untilApplied index: UInt64, dropping rest: some Sequence<ChannelCatalog.Effect>,
        into effects: inout [NodeEffect]
    ) {
        stepDown(into: &effects)
        for case .response(let origin, _) in rest { effects.append(Self.moved(origin)) }
        resumesAt = index
    }

    /// Whether a paused catalog can be rebuilt now.
    func resumes(applied: UInt64) -> Bool { resumesAt.map { $0 <= applied } ?? false }

    static func moved(_ origin: UInt64) -> NodeEffect {
        .reply(
            origin: origin,
            .refused(Fault(.shardMoves, "the coordinator has changed"), retryMilliseconds: 500))
    }

    /// Passes a request about channels, or APNs' response to one, to the catalog. Returns false if there is no
    /// catalog, because this node does not coordinate or has paused it.
    func handle(_ input: ChannelInput, now: Moment) -> Bool {
        guard catalog != nil else { return false }
        catalog?.wallMilliseconds = now.wall
        catalog?.handle(input, now: now.boot)
        return true
    }

    /// Starts the channel operations that are due.
    @inline(__always) func advance(now: BootTime, isLeading: Bool) {
        guard isLeading else { return }
        catalog?.advance(now: now)
    }

    func use(_ level: FeatureLevel) { catalog?.storesOtherPolicies = level.supports(.channelPolicies) }

    func takeWanted() -> [ChannelCatalog.Effect] { catalog?.takeEffects() ?? [] }

    /// Records the log index of a proposed row; later effects are held until it is applied.
    mutating func proposed(_ index: UInt64) { lastIndex = max(lastIndex, index) }

    /// Appends `effect` to `effects` if every proposed row is applied, and otherwise holds it until then.
    mutating func after(_ effect: NodeEffect, applied: UInt64, into effects: inout [NodeEffect]) {
        if lastIndex <= applied, held.isEmpty {
            effects.append(effect)
        } else {
            held.append(Held(index: lastIndex, effect: effect))
        }
    }

    mutating func applied(upTo index: UInt64, into effects: inout [NodeEffect]) {
        while let first = held.first, first.index <= index {
            effects.append(first.effect)
            held.removeFirst()
        }
    }
}
