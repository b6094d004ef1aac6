import CarillonActivityTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Finds the topic starts that a device was sent in the last hour.
///
/// The `StartLedger`s of its topics' activities have them, but a device may follow a thousand topics, and is looked up
/// once for each of those activities. So the result is kept for devices with many topics, and extended by later starts.
final class RecentTopicStarts {
    /// Weak, because a `StartRequest` retains its activity's whole `StartLedger`, which must be freed with the
    /// activity.
    private struct Reference {
        weak var request: StartRequest?
    }

    private struct Entry {
        /// `OwnedShards.openCount` at the time of the search. Adopted shards may have brought more starts.
        let openCount: Int
        var requests: [Reference]
    }

    /// Searching up to this many topics each time is cheaper than keeping the result.
    private static let fewTopicsMax: Int = 32
    private static let droppedPerTurn: Int = 2_000

    /// The cached starts of each device with many topics, by the hash of its name. `count` confirms each in its
    /// activity's `StartLedger`, so a hash collision cannot add a start.
    private var entries = LargeMap<Int, Entry>()
    /// When each entry is dropped.
    private var expiries = FIFO<(key: Int, at: BootTime)>()

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let audiences: Audiences

    init(context: OwnerContext, registry: DeviceRegistry, audiences: Audiences) {
        self.context = context
        self.registry = registry
        self.audiences = audiences
    }

    /// How many running activities of a producer have started the device by topic within the hour.
    func count(on device: DeviceName, of producer: UInt32) -> Int {
        let started: [StartRequest] = (kept(for: device) ?? search(device)).filter { request in
            (request.keyState.payer == producer || request.keyState.creator.isEmpty)
                && status(of: device, in: request)?.marks.contains(.sent) == true
        }
        return started.count < 2 ? started.count : Set(started.map(\.keyState)).count
    }

    /// Fills the device's cache now, so that a later `count` is cheap, and charges that call's lookups to the turn's
    /// `WorkMeter`.
    func prepare(for device: DeviceName) {
        let lookups: Int = kept(for: device)?.count ?? 0
        registry.table.topicsVisited += lookups
    }

    /// Adds a topic start to the device's cached starts, if it has any. Call it when the device is chosen for a start
    /// or a renewal.
    func add(_ request: StartRequest, on device: DeviceName) {
        guard !entries.isEmpty else { return }
        entries.change(device.hashValue) { entry in
            entry.requests.removeAll { $0.request.map { $0 === request || !mayCount($0, device) } ?? true }
            entry.requests.append(Reference(request: request))
        }
    }

    func dropOld() {
        for _ in 0..<Self.droppedPerTurn {
            guard let (key, time) = expiries.first, time <= context.now.boot else { return }
            expiries.removeFirst()
            entries.removeValue(forKey: key)
        }
    }

    /// The device's recent topic starts from the cache, which is filled if need be; nil for a device with few topics.
    private func kept(for device: DeviceName) -> [StartRequest]? {
        guard registry.table.topicCount(of: device) > Self.fewTopicsMax else { return nil }
        let key: Int = device.hashValue
        if let entry = entries[key], entry.openCount == context.shards.openCount {
            return entry.requests.compactMap(\.request)
        }
        let found: [StartRequest] = search(device)
        let entry = Entry(openCount: context.shards.openCount, requests: found.map(Reference.init))
        if entries.updateValue(entry, forKey: key) == nil {
            expiries.append((key, context.now.boot + StartHistory.hour))
        }
        return found
    }

    private func search(_ device: DeviceName) -> [StartRequest] {
        audiences.topicRequests(concerning: device).filter { mayCount($0, device) }
    }

    private func mayCount(_ request: StartRequest, _ device: DeviceName) -> Bool {
        status(of: device, in: request).map { $0.marks.contains(.sent) || $0.state == .sending } ?? false
    }

    /// The status of the device's start record, if `request` still takes new devices and a topic start has changed that
    /// record within the hour; otherwise nil.
    private func status(of device: DeviceName, in request: StartRequest) -> StoredStatus? {
        guard request.closure == nil, let ordinal = request.plan.ledger.ordinal(of: device) else { return nil }
        var status: StoredStatus = request.plan.ledger.status(at: ordinal)
        // Take the time from the `Card`, because repeats and renewals do not change the status.
        let awaitsOffer: Bool = status.state == .sending && !status.marks.contains(.sent)
        if !awaitsOffer, let card = request.plan.ledger.card(at: ordinal), card.wasSent {
            // A start that named the user is already counted in `StartHistory`.
            if request.plan.requests[card.request]?.hasTopics == false { return nil }
            status.since = card.sentAt
            status.marks = status.marks.union(.sent)
        }
        let isRecent: Bool = context.now.isWithin(StartHistory.hour, ofStored: status.since)
        return status.marks.contains(.ofTopic) && isRecent ? status : nil
    }
}
