import CarillonDelivery
package import CarillonPrimitives
import Wire

/// The token counts, start counts and delivery problems of one partition of a split activity, or the sum of several.
package struct AudienceTotals: Hashable, Sendable {
    /// How many devices' starts are in one `StartState` with one reason.
    package struct Starts: Hashable, Sendable {
        package fileprivate(set) var state: StartState
        package fileprivate(set) var reason: String
        package fileprivate(set) var count: Int

        package init(state: StartState, reason: String, count: Int) {
            self.state = state
            self.reason = reason
            self.count = count
        }

        /// Cards that no push reaches have their cause as the reason.
        package var isFrozen: Bool { !reason.isEmpty && FrozenCards.Cause(rawValue: reason) != nil }
    }

    /// The values that `delay` can have on the wire. Mesh messages carry an index into this list, so its order must not
    /// change.
    private static let delays: [Delay] = [
        .response, .budget(.key), .budget(.channel), .budget(.app), .budget(.notBefore), .rights, .devices, .turn,
        .lease, .disk, .replicas, .move, .lanes, .apns, .channel, .pause,
    ]

    package var tokenCount: Int = 0
    package var quarantinedCount: Int = 0
    /// How many tokens are quarantined, by `TokenFault.name`. Dead tokens are not counted.
    package var tokenFaults: [String: Int] = [:]
    package var starts: [Starts] = []
    /// How far the starts have come, in devices. Only the counts and `isInProgress` are set, not `topics` or
    /// `channelID`.
    package var funnel = StartFunnel()
    package var hasLostChannel: Bool = false
    /// For how many seconds devices have lacked the newest state; nil if they have it. `delay` and `deferral` say why.
    package var unsentSeconds: Int64?
    package var delay: Delay = .response
    package var deferral: String = ""
    /// The outcome of an event that did not reach its devices; nil if none was missed.
    package var miss: EventOutcome?
    /// Whether the activity must not be forgotten yet.
    package var isInUse: Bool = false
    /// Nil if no card waits for the next run.
    package var waitingCards: WaitingCardTimes?
    /// How many restarted or renewed cards have no token yet.
    package var successorCount: Int = 0
    /// When an app last registered a card of its own; nil if none has.
    package var appCardAt: WallTime?

    package init() {}

    package mutating func add(_ other: AudienceTotals) {
        tokenCount += other.tokenCount
        successorCount += other.successorCount
        if let time = other.appCardAt { appCardAt = max(time, appCardAt ?? time) }
        quarantinedCount += other.quarantinedCount
        tokenFaults.merge(other.tokenFaults, uniquingKeysWith: +)
        starts += other.starts
        funnel.add(other.funnel)
        hasLostChannel = hasLostChannel || other.hasLostChannel
        if other.unsentSeconds ?? -1 > unsentSeconds ?? -1 {
            unsentSeconds = other.unsentSeconds
            delay = other.delay
            deferral = other.deferral
        }
        miss = miss ?? other.miss
        isInUse = isInUse || other.isInUse
        waitingCards = waitingCards?.merged(with: other.waitingCards) ?? other.waitingCards
    }

    mutating func code(_ coder: inout Coder) {
        coder.count(&tokenCount)
        coder.count(&quarantinedCount)
        coder.counts(&tokenFaults)
        coder.list(&starts, limit: 65_535, smallest: 7, blank: Starts(state: .wanted, reason: "", count: 0)) {
            $1.choice(&$0.state)
            $1.lenientText(&$0.reason, limit: 65_535)
            $1.count(&$0.count)
        }
        for field in StartFunnel.counts { coder.count(&funnel[keyPath: field]) }
        coder.counts(&funnel.failed)
        funnel.noChannel =
            starts.lazy.filter { $0.state == .channel }.compactMap { NoChannel(rawValue: $0.reason) }.first
        coder.field(&funnel.isInProgress)
        coder.field(&hasLostChannel)
        coder.optional(&unsentSeconds)
        coder.require((0..<1 << 40).contains(unsentSeconds ?? 0))
        let index = Int(coder.coded(UInt8(Self.delays.firstIndex(of: delay) ?? 0)))
        delay = index < Self.delays.count ? Self.delays[index] : .response
        coder.lenientText(&deferral, limit: 65_535)
        coder.optional(&miss, blank: .unknown) { $0.code(&$1) }
        coder.field(&isInUse)
    }

    /// Codes the fields that later releases have added, at the end of a message. They take no bytes after the last one
    /// that is set, so that older nodes can read that message.
    mutating func codeTrailing(_ coder: inout Coder) {
        let hasCounts: Bool = successorCount > 0 || appCardAt != nil
        guard coder.isReading ? coder.remaining > 0 : waitingCards != nil || hasCounts else { return }
        WaitingCardTimes.code(&waitingCards, &coder)
        if coder.isReading ? coder.remaining > 0 : hasCounts { coder.count(&successorCount) }
        guard coder.isReading ? coder.remaining > 0 : appCardAt != nil else { return }
        var time: WallTime = appCardAt ?? .zero
        coder.time(&time)
        appCardAt = time
    }
}

extension StartFunnel {
    fileprivate static var counts: [WritableKeyPath<StartFunnel, Int>] {
        [\.targeted, \.sent, \.accepted, \.onChannel, \.onAndroid, \.tokenReported, \.dismissed, \.unknown]
    }

    /// Adds the counts of another part of a split activity.
    package mutating func add(_ other: StartFunnel) {
        for field in Self.counts { self[keyPath: field] += other[keyPath: field] }
        failed.merge(other.failed, uniquingKeysWith: +)
        isInProgress = isInProgress || other.isInProgress
        noChannel = noChannel ?? other.noChannel
    }
}

extension Coder {
    mutating func count(_ value: inout Int) { value = Int(coded(UInt32(clamping: value))) }

    fileprivate mutating func counts(_ values: inout [String: Int]) {
        var pairs: [(key: String, value: Int)] = values.sorted { $0.key < $1.key }
        list(&pairs, limit: 65_535, smallest: 6, blank: ("", 0)) {
            $1.lenientText(&$0.key, limit: 65_535)
            $1.count(&$0.value)
        }
        values = Dictionary(pairs.map { ($0.key, $0.value) }, uniquingKeysWith: +)
    }
}
