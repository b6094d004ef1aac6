package import LiveActivity

/// The export records of a key's events, and of its starts.
extension TransferRecord {
    private static let versions: ClosedRange<UInt64> = 1...1 << 53

    /// The export record of the events that a channel or activity stores, with its timeline.
    package struct State: LineCoded, Hashable, Sendable {
        package var key: Key = LineCoder.blankKey
        package var newest = Event()
        /// The current state while `newest` is scheduled, or an earlier event that is still being sent.
        package var previous: Event?
        /// Hashes of recent events, oldest first, by which repeated IDs are recognized. It may omit `newest` and
        /// `previous`.
        package var recent: [RecentEvent] = []
        /// The events that began the latest instances, oldest first.
        package var openings: [RememberedEvent] = []
        /// The alerts of the newest run, oldest first.
        package var alerts: [RememberedEvent] = []
        package var timeline: StoredTimeline?
        package var runs: RunRecord?

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, nil)
            coder.object("newest", &newest)
            coder.optional("previous", &previous)
            coder.objects("recent", &recent, atMost: 32)
            coder.objects("openings", &openings, atMost: RememberedEvent.openingsMax)
            coder.objects("alerts", &alerts, atMost: RememberedEvent.alertsMax)
            coder.optional("timeline", &timeline)
            coder.optional("runs", &runs)
        }
    }

    package struct Event: LineCoded, Hashable, Sendable {
        package var id: [UInt8] = []
        package var instance: UInt32 = 1
        package var version: UInt64 = 1
        /// `aps.timestamp`, in seconds.
        package var timestamp: Int64 = 0
        package var revision: Int64?
        package var acceptedAt: Int64 = 0
        package var notBefore: Int64?
        package var expiresAt: Int64?
        package var producer: [UInt8] = []
        package var priority: UInt8 = 10
        package var important: Bool = false
        package var keepsAlert: Bool = false
        package var isUnstored: Bool = false
        /// The hash of its `run`; nil if that had no name when the event was accepted.
        package var run: UInt64?
        /// Whether another run has since taken over its instance.
        package var isOfFormerRun: Bool = false
        /// The event's outcome, as receipts name it. `accepted` means that it was acknowledged and is still to be sent.
        package var outcome: String = "accepted"
        package var reason: String = ""
        /// Whether sending had begun, so that the alert must not be repeated.
        package var mayBeSent: Bool = false
        /// For a start with a single recipient, that recipient's user ID, with the device ID in `device`. Otherwise
        /// empty.
        package var user: [UInt8] = []
        package var device: [UInt8] = []
        package var fallback: Bool = false
        /// For a start: whether it is in force for its whole run (`StartAudience.isLasting`).
        package var isLasting: Bool = false
        /// For a scheduled start: its `stale_from_event`.
        package var isStaleFromEvent: Bool = false
        /// For a start: its `StartAudience.channelCardsSince`.
        package var channelCardsSince: Int64?
        package var lifecycle: StoredLifecycle?
        package var payload: [UInt8] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("id", &id, 1...EventID.bytesMax)
            coder.require(EventID(bytes: id) != nil, "id", "is not a valid event ID")
            coder.integer("instance", &instance, 1...UInt32.max)
            coder.integer("version", &version, versions)
            coder.integer("timestamp", &timestamp, 0...LineCoder.times.upperBound / 1000)
            coder.optional("revision", &revision, Int64.min...Int64.max)
            coder.time("accepted_at_ms", &acceptedAt)
            coder.optional("not_before_ms", &notBefore, Int64.min...Int64.max)
            coder.optional("expires_at_ms", &expiresAt, Int64.min...Int64.max)
            coder.text("producer", &producer, 0...255)
            coder.integer("priority", &priority, 1...10)
            coder.flag("important", &important)
            coder.flag("keeps_alert", &keepsAlert)
            coder.flag("unstored", &isUnstored)
            coder.run(&run)
            coder.flag("former_run", &isOfFormerRun)
            coder.text("outcome", &outcome, 1...32)
            coder.text("reason", &reason)
            coder.flag("maybe_sent", &mayBeSent)
            coder.text("user", &user)
            coder.text("device", &device)
            coder.flag("fallback", &fallback)
            coder.flag("lasting", &isLasting)
            coder.flag("stale_from_event", &isStaleFromEvent)
            coder.optional("channel_cards_since_ms", &channelCardsSince, LineCoder.times)
            coder.optional("lifecycle", &lifecycle)
            coder.text("payload", &payload, 1...ProducerProtocol.payloadBytesMax)
        }
    }

    /// What is kept of an earlier event in order to recognize a repeat.
    package struct RecentEvent: LineCoded, Hashable, Sendable {
        /// The hash of the event's ID, from `EventID.mark(of:)`.
        package var idHash: UInt64 = 0
        package var payloadHash: UInt16 = 0
        package var instance: UInt32 = 1
        package var version: UInt64 = 1
        package var outcome: String = "unknown"
        package var reason: String = ""
        /// Whether the event was published from a timeline entry.
        package var isEntry: Bool = false

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.hash("id_hash", &idHash)
            coder.integer("payload_hash", &payloadHash, 0...UInt16.max)
            coder.integer("instance", &instance, 1...UInt32.max)
            coder.integer("version", &version, versions)
            coder.text("outcome", &outcome, 1...32)
            coder.text("reason", &reason)
            coder.flag("entry", &isEntry)
        }
    }

    /// A published start and who it is for.
    package struct Audience: LineCoded, Hashable, Sendable {
        package var key: Key = LineCoder.blankKey
        package var topics: [[UInt8]] = []
        /// The users and devices that the start names. It may be empty if `event` has the only recipient in `user` and
        /// `device`.
        package var recipients: [Recipient] = []
        package var alerts: [Alert] = []
        package var channelStorage: StoragePolicy = .mostRecent
        package var event = Event()

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .activity)
            coder.texts("topics", &topics, 1...DeviceRequest.topicBytesMax)
            coder.objects("recipients", &recipients)
            coder.objects("alerts", &alerts)
            coder.storage("channel_storage", &channelStorage)
            coder.object("event", &event)
        }
    }

    package struct Recipient: LineCoded, Hashable, Sendable {
        package var user: [UInt8] = []
        package var device: [UInt8] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("user", &user)
            coder.text("device", &device)
        }
    }

    /// A start's alert in one language.
    package struct Alert: LineCoded, Hashable, Sendable {
        package var language: [UInt8] = []
        package var json: [UInt8] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("language", &language)
            coder.text("alert", &json, 1...ProducerProtocol.payloadBytesMax)
            let alert: [UInt8] = json
            coder.require(JSONScanner.validate(alert.span) == nil, "alert", "must contain JSON")
        }
    }

    /// The start of one instance on one device.
    package struct Start: LineCoded, Hashable, Sendable {
        private static let markNames: [(bit: UInt8, name: StaticString)] = [
            (0, "sent"), (1, "accepted"), (2, "token_reported"), (3, "on_channel"), (4, "had_fallback"),
            (5, "by_topic"), (7, "on_android"),
        ]

        package var key: Key = LineCoder.blankKey
        package var instance: UInt32 = 1
        package var user: [UInt8] = []
        package var device: [UInt8] = []
        /// The state of the start on this device, such as `sending` or `joined`, as `carillon activity show` prints it.
        package var state: String = "unknown"
        package var reason: String = ""
        package var since: Int64 = 0
        package var marks: UInt8 = 0
        package var card: Card?

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .activity)
            coder.integer("instance", &instance, 0...UInt32.max)
            coder.text("user", &user)
            coder.text("device", &device, 1...ProducerProtocol.subjectBytesMax)
            coder.text("state", &state, 1...32)
            coder.text("reason", &reason)
            coder.time("since_ms", &since)
            for (bit, name) in Self.markNames {
                var isSet: Bool = marks >> bit & 1 == 1
                coder.flag(name, &isSet)
                if isSet { marks |= 1 << bit }
            }
            coder.optional("card", &card)
        }
    }
}
