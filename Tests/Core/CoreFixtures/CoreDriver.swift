package import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonDelivery
package import CarillonOwner
package import CarillonPrimitives
import Codes
package import LiveActivity
package import Wire

/// An owner of every shard with a disk in memory, for tests of single rules: every `send` is one turn; `commit` makes
/// what was written durable.
package struct CoreDriver {
    package static let start: Int64 = 1_800_000_000_000

    package struct Row: Hashable {
        package var shard: UInt16
        package var kind: UInt8
        package var key: [UInt8]

        package init(shard: UInt16, kind: UInt8, key: [UInt8]) {
            (self.shard, self.kind, self.key) = (shard, kind, key)
        }
    }

    package var core: OwnerCore
    package var settings: OwnerSettings
    package var now = Moment(wallMilliseconds: start, bootMilliseconds: 1_000)
    package var disk: [Row: [UInt8]] = [:]
    package var uncommitted: [(batch: UInt64, writes: [ShardWrite])] = []
    package var summary = RecoverySummary()
    /// Everything that came out of the last call.
    package var effects: [OwnerEffect] = []
    /// What the coordinator's catalog says.
    private var channels: [Key: ChannelEntry] = [:]
    private var lastOrigin: UInt64 = 0

    /// Outcomes are written at once unless a test asks otherwise, so that `commit` makes everything durable.
    package init(
        settings: OwnerSettings = OwnerSettings(apps: ["shop"]), settlementMilliseconds: Int64 = 0,
        admission: AdmissionSettings = AdmissionSettings()
    ) {
        self.settings = settings
        self.settings.settlementMilliseconds = settlementMilliseconds
        core = OwnerCore(settings: self.settings, admission: admission)
        open()
    }

    private mutating func open(isPartial: Bool = false) {
        for (key, entry) in channels { core.handle(.channelChanged(key: key, entry), now: now) }
        var adoptions = (0...Shard.registry).map { Adoption(shard: $0, epoch: 1, rows: [], isPartial: isPartial) }
        for row in disk.keys.sorted(by: { ($0.kind, $0.key.count) < ($1.kind, $1.key.count) }) {
            adoptions[Int(row.shard)].rows.append(RowContent(kind: row.kind, key: row.key, value: disk[row]))
        }
        summary = core.loader.adopt(adoptions, now: now)
        endTurn()
    }

    /// kill -9: what was not committed is lost.
    package mutating func restart(afterMilliseconds pause: Int64 = 500, hasLease: Bool = true) {
        now = now.advanced(byMilliseconds: pause)
        uncommitted = []
        core = OwnerCore(settings: settings)
        core.maySend = hasLease
        open()
    }

    /// A restart after an accepted loss, or with `--restored`.
    package mutating func recover(afterMilliseconds pause: Int64, isRestored: Bool) {
        now = now.advanced(byMilliseconds: pause)
        uncommitted = []
        core = OwnerCore(settings: settings)
        if isRestored { core.retiresBefore = now.wall }
        open(isPartial: !isRestored)
    }

    @discardableResult package mutating func endTurn() -> [OwnerEffect] {
        core.endTurn(now: now)
        effects = []
        core.takeEffects(into: &effects)
        for case .write(let writes, let batch) in effects { uncommitted.append((batch, writes)) }
        return effects
    }

    @discardableResult package mutating func send(_ input: OwnerInput) -> [OwnerEffect] {
        core.handle(input, now: now)
        return endTurn()
    }

    /// Makes everything durable, the batches that this makes the core write among them.
    @discardableResult package mutating func commit() -> [OwnerEffect] {
        var all: [OwnerEffect] = []
        while let last = uncommitted.last?.batch {
            for write in uncommitted.flatMap(\.writes) {
                disk[Row(shard: write.shard, kind: write.kind, key: write.key)] = write.value
                core.handle(.committed(shard: write.shard, upTo: last), now: now)
            }
            uncommitted = []
            all += endTurn()
        }
        effects = all
        return all
    }

    /// Lets time pass and commits what comes of it.
    @discardableResult package mutating func wait(milliseconds: Int64) -> [OwnerEffect] {
        now = now.advanced(byMilliseconds: milliseconds)
        let first = send(.tick)
        effects = first + commit()
        return effects
    }

    /// Lets APNs accept the offers in `effects` and all that follow within some seconds, and returns their items.
    package mutating func deliver(_ effects: [OwnerEffect] = [], seconds: Int) -> [PushItem] {
        var items: [PushItem] = []
        var offers = effects.offers
        for _ in 0...seconds {
            while !offers.isEmpty {
                let (item, destinations) = offers.removeFirst()
                items.append(item)
                for destination in destinations { offers += report(item, destination, .accepted).offers }
            }
            offers = wait(milliseconds: 1_000).offers
        }
        return items
    }

    package mutating func origin() -> UInt64 {
        lastOrigin += 1
        return lastOrigin
    }

    // MARK: Shorthands

    package static let layout = PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone)
    package static let alerting = PayloadLayout(
        stampOffset: 0, stampLength: 0, stampInsertion: .alone, alertOffset: 1, alertLength: 1)

    package static func channel(_ name: String = "match") -> Key { Key(app: "shop", kind: .channel, name: name)! }
    package static func activity(_ name: String = "order") -> Key { Key(app: "shop", kind: .activity, name: name)! }
    package static func token(_ name: String) -> Destination {
        Destination(kind: .token, app: 0, address: Array(name.utf8))
    }

    package static func event(
        _ id: String, _ key: Key = activity(), _ event: EventKind = .update, alerts: Bool = false,
        important: Bool = false, instance: UInt32? = nil, revision: Int64? = nil, notBefore: Int64? = nil,
        expiresAt: Int64? = nil, audience: StartAudience? = nil
    ) -> PublishInput {
        PublishInput(
            origin: 0, producer: Array("p1".utf8), app: 0, key: key, instance: instance, eventID: Array(id.utf8),
            event: event, important: important, revision: revision, notBeforeMilliseconds: notBefore,
            expiresAtMilliseconds: expiresAt, audience: audience, payload: Array("{\(id)}".utf8),
            layout: alerts ? alerting : layout)
    }

    package static func event(
        _ id: String, _ kind: EventKind, instance: UInt32? = nil, revision: Int64? = nil
    ) -> PublishInput {
        event(id, activity(), kind, instance: instance, revision: revision)
    }

    package static func event(_ id: String, instance: UInt32) -> PublishInput {
        event(id, .update, instance: instance)
    }

    @discardableResult package mutating func publish(_ input: PublishInput) -> [OwnerEffect] {
        var input = input
        input.origin = origin()
        return send(.publish(input))
    }

    /// Publishes and commits; everything that came out.
    @discardableResult package mutating func publishDurably(_ input: PublishInput) -> [OwnerEffect] {
        let first = publish(input)
        effects = first + commit()
        return effects
    }

    @discardableResult package mutating func register(_ token: String, _ key: Key = activity()) -> [OwnerEffect] {
        let first = send(
            .register(RegisterInput(origin: origin(), key: key, destination: CoreDriver.token(token))))
        effects = first + commit()
        return effects
    }

    package mutating func unregister(_ token: String, device: String = "", end: ActivityEnd? = nil) {
        let input = RegisterInput(
            origin: origin(), key: Self.activity(), destination: Self.token(token), device: Array(device.utf8))
        send(.unregister(input, end: end))
    }

    /// Has later restarts find this entry in the catalog.
    package mutating func remember(_ entry: ChannelEntry, as key: Key) { channels[key] = entry }

    /// Without `isSeen`, the core learns of the channel only at its next start.
    package mutating func makeChannel(
        _ key: Key = channel(), id: String = "CH1", policy: StoragePolicy = .mostRecent, createdAt: Int64 = 0,
        marks: ChannelMarks = [], isSeen: Bool = true
    ) {
        var entry = ChannelEntry(app: 0, policy: policy, state: .live)
        (entry.channelID, entry.createdAt, entry.marks) = (Array(id.utf8), WallTime(milliseconds: createdAt), marks)
        channels[key] = entry
        if isSeen { send(.channelChanged(key: key, entry)) }
    }

    @discardableResult package mutating func report(
        _ item: PushItem, _ destination: Destination, _ outcome: LaneReport.Outcome, mayHaveArrived: Bool = false
    ) -> [OwnerEffect] {
        let first = send(
            .report([
                LaneReport(
                    item, to: destination, outcome,
                    mayHaveArrived: mayHaveArrived)
            ]))
        effects = first + commit()
        return effects
    }
}

extension PushItem {
    /// The event whose payload it carries, as `CoreDriver.event` makes it.
    package var eventName: String { String(decoding: payload.dropFirst().dropLast(), as: UTF8.self) }
}

/// A failed expectation reflects on its operands, which would never end among an owner's shared parts.
extension CoreDriver: CustomReflectable {
    package var customMirror: Mirror { Mirror(self, children: ["now": now]) }
}
