/// The commands `cards` and `schedule`. `DeviceRequest` carries them, with their activity, user and device.
package enum ActivityOperation: Hashable, Sendable {
    case restartCards
    case endCards
    case checkCard(generation: UInt16)
    /// Reschedules the unsent start with this event ID or, if the ID is nil, all unsent starts. With
    /// `withTimeline`, the pending entries move by as much as the earliest of them.
    case moveStarts(EventID?, toMilliseconds: Int64, withTimeline: Bool = false)
    case cancelStarts(EventID?)
    /// An admin's silent end of the whole activity or channel, which is sent even while its app is paused.
    case endActivity(removesCards: Bool)
    /// An admin's request to forget what refuses the name's calls. `skipsEnded` spares a run that its backend ended.
    case resetActivity(removesCards: Bool, skipsEnded: Bool)

    private enum CardAction: String, CaseIterable {
        case restart, end, check, reset
        case endAll = "end-all"
    }

    private enum ScheduleAction: String, CaseIterable {
        case move, cancel
    }

    /// The accepted range for a start's new time, in milliseconds since 1970. A smaller number was probably given in
    /// seconds by mistake, and would send the start at once.
    package static let timesMilliseconds: ClosedRange<Int64> = 100_000_000_000...99_999_999_999_999

    /// Whether it is an admin's end or reset of the whole activity or channel.
    package var isIncidentCommand: Bool {
        switch self {
        case .endActivity, .resetActivity: true
        case .restartCards, .endCards, .checkCard, .moveStarts, .cancelStarts: false
        }
    }

    package var isCheck: Bool { if case .checkCard = self { true } else { false } }

    package var movesTimeline: Bool { if case .moveStarts(_, _, true) = self { true } else { false } }

    package var words: (command: StaticString, action: String) {
        switch self {
        case .restartCards: ("cards", "restart")
        case .endCards: ("cards", "end")
        case .endActivity: ("cards", "end-all")
        case .resetActivity: ("cards", "reset")
        case .checkCard: ("cards", "check")
        case .moveStarts: ("schedule", "move")
        case .cancelStarts: ("schedule", "cancel")
        }
    }

    init(cards header: inout HeaderReader) throws(WireFault) {
        let user = try header.subject("user")
        let device = try header.subject("device")
        let action: CardAction = try header.requireWord("action", CardAction.self)
        let isForAll: Bool = action == .endAll || action == .reset
        guard (user + device).isEmpty == isForAll else {
            throw header.fault("user", isForAll ? "not allowed with this action" : "specify a user, a device or both")
        }
        switch action {
        case .endAll, .reset:
            guard try header.count("instance") == 0 else {
                throw header.fault("instance", "not allowed with this action")
            }
            let removes: Bool = try header.flag("remove")
            self =
                action == .endAll
                ? .endActivity(removesCards: removes)
                : .resetActivity(removesCards: removes, skipsEnded: try header.flag("skip_ended"))
        case .restart: self = .restartCards
        case .end: self = .endCards
        case .check:
            guard !device.isEmpty else { throw header.fault("device", "specify the device that shows the card") }
            self = .checkCard(generation: UInt16(try header.require("generation", in: 0...Int64(UInt16.max))))
        }
    }

    init(schedule header: inout HeaderReader) throws(WireFault) {
        for name: StaticString in ["user", "device"] where try !header.subject(name).isEmpty {
            throw header.fault(name, "a schedule covers the whole audience of a start; select the start by `id`")
        }
        guard try header.count("instance") == 0 else {
            throw header.fault("instance", "only the latest instance has scheduled starts; select one by `id`")
        }
        let id: EventID? = try header.name("id", limit: EventID.bytesMax).map { EventID(checked: Array($0)) }
        switch try header.requireWord("action", ScheduleAction.self) {
        case .cancel: self = .cancelStarts(id)
        case .move:
            let time: Int64 = try header.require("not_before_ms", in: 0...Int64.max)
            guard Self.timesMilliseconds.contains(time) else {
                throw header.fault("not_before_ms", "must be a time in milliseconds since 1970")
            }
            self = .moveStarts(id, toMilliseconds: time, withTimeline: try header.flag("with_timeline"))
        }
    }

    func write(_ header: inout HeaderWriter) {
        header.string("action", words.action)
        switch self {
        case .restartCards, .endCards: break
        case .endActivity(let removesCards): header.flag("remove", removesCards)
        case .resetActivity(let removesCards, let skipsEnded):
            header.flag("remove", removesCards)
            header.flag("skip_ended", skipsEnded)
        case .checkCard(let generation): header.integer("generation", Int64(generation))
        case .moveStarts(let id, let time, let withTimeline):
            if let id { header.string("id", id.bytes) }
            header.integer("not_before_ms", time)
            header.flag("with_timeline", withTimeline)
            header.flag("strict", withTimeline)
        case .cancelStarts(let id): if let id { header.string("id", id.bytes) }
        }
    }
}
