import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives

/// Iterates over one provider's devices in a start's audience, a bounded number at a time. It may return a device
/// twice, so callers check the `StartLedger`. A *latecomer* is a device that is queued after the iteration has begun.
struct AudienceWalk {
    private let provider: PushProvider
    private var recipient: Int = 0
    private var topic: Int = 0
    private var cursor = TopicCursor()
    private var isThrough: Bool = false
    /// Devices whose start a lane has given back unsent, and that are tried again before the start gets its outcome.
    private var retries = FIFO<DeviceName>()
    private var latecomers = FIFO<DeviceName>()
    private(set) var hasBegun: Bool = false

    init(_ provider: PushProvider) { self.provider = provider }

    /// Marks the walk through the audience as done, unless it has begun. Call it if the provider has no devices; any
    /// that register later are queued with `addLatecomer`.
    mutating func skipPass() {
        if !hasBegun {
            hasBegun = true
            isThrough = true
            topic = .max
        }
    }

    /// Whether the first walk through the audience has devices left, including retries but not those that joined later.
    var isInPass: Bool { !isThrough || !retries.isEmpty }
    var hasMore: Bool { isInPass || !latecomers.isEmpty }

    mutating func retry(_ device: DeviceName) { retries.append(device) }

    mutating func addLatecomer(_ device: DeviceName) {
        if hasBegun, latecomers.all.last != device { latecomers.append(device) }
    }

    /// Takes back devices that `next` has returned. `wasInPass` is `isInPass` before that call.
    mutating func putBack(_ devices: ArraySlice<DeviceName>, wasInPass: Bool) {
        for device in devices { if wasInPass { retries.append(device) } else { latecomers.append(device) } }
    }

    /// How many followers of one of the start's topics the walk has not reached.
    func remaining(of name: [UInt8], among targets: StartTargets, app: UInt16, in table: DeviceTable) -> Int {
        guard let index = targets.topics.dropFirst(topic).firstIndex(of: name) else { return 0 }
        return table.slots(following: name, app: app).count(from: index == topic ? cursor.nextSlot : 0)
    }

    /// Returns the next devices: at most `count`, except that one user's devices stay together. Those that joined later
    /// come after the first walk through the audience, and never in the same call.
    mutating func next(_ count: Int, of targets: StartTargets, for keyState: KeyState, in table: DeviceTable)
        -> [DeviceName]
    {
        let app: UInt16 = keyState.account.app
        let share: AudienceShare? = keyState.share
        if share?.isEmpty == true { topic = targets.topics.count }
        hasBegun = true
        guard isInPass else { return Self.dequeue(count, from: &latecomers, targets, table) }
        var found = Self.dequeue(count, from: &retries, targets, table)
        guard !isThrough else { return found }
        while found.count < count, recipient < targets.recipients.count {
            found += table.devices(of: targets.recipients[recipient], app: app).filter {
                table.isServed($0, by: keyState) && table.provider(of: $0) == provider
            }
            recipient += 1
        }
        while found.count < count, topic < targets.topics.count {
            found += table.devices(
                following: targets.topics[topic], app: app, cursor: &cursor, atMost: count - found.count,
                filter: share?.includes, provider: provider)
            guard cursor.isFinished else { break }
            topic += 1
            cursor = TopicCursor()
        }
        isThrough = recipient == targets.recipients.count && topic == targets.topics.count
        return found
    }

    /// Removes up to `count` devices from the queue, and returns those that are still in the audience.
    private static func dequeue(
        _ count: Int, from queue: inout FIFO<DeviceName>, _ targets: StartTargets, _ table: DeviceTable
    ) -> [DeviceName] {
        (0..<min(count, queue.count)).compactMap { _ in queue.removeFirst() }.filter {
            targets.stillIncludes($0, in: table)
        }
    }
}

extension StartTargets {
    /// Whether a device that was in the audience has not left it.
    func stillIncludes(_ name: DeviceName, in table: DeviceTable) -> Bool {
        topics.isEmpty || table.follows(name, anyOf: topics) || recipients.contains { $0.includes(name) }
    }
}

extension DeviceTable {
    /// The devices that a start is for, sorted by name. An explicitly named device is returned even if it is unknown.
    func devices(of audience: StartAudience, app: UInt16) -> [DeviceName] {
        devices(matching: DeviceName(app: app, user: audience.user, device: audience.device))
    }

    func devices(of recipient: StartTargets.Recipient, app: UInt16) -> [DeviceName] {
        devices(of: StartAudience(user: recipient.user, device: recipient.device, attributesType: []), app: app)
    }
}
