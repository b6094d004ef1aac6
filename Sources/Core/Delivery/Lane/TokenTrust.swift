import CarillonPrimitives

/// Tracks which tokens APNs has accepted and which producers (registrants) supply bad ones, to choose each lane's
/// `LaneGroup` (the group whose connections it uses).
///
/// APNs closes a connection after some tens of bad tokens, and treats frequent reconnecting as an attack. So a token
/// uses separate connections until APNs has accepted it, and new tokens from producers with many bad ones use a third
/// set of connections.
final class TokenTrust {
    private struct Registrant {
        /// How many more bad tokens are tolerated from this producer.
        var badTokenBudget: TokenBucket
        var distrustedUntil = BootTime.distantPast
    }

    /// Hashes of accepted tokens, in two sets that rotate to bound memory. A collision merely lets an unproven token
    /// use the connections for proven ones.
    private struct Proven {
        let hashesPerSetMax: Int
        var latest: Set<Int> = []
        var former: Set<Int> = []

        func contains(_ mark: Int) -> Bool { latest.contains(mark) || former.contains(mark) }

        /// Adds a hash. A full `latest` replaces `former`, and tokens that are still in use are then inserted again.
        mutating func insert(_ mark: Int) {
            if latest.insert(mark).inserted, latest.count >= hashesPerSetMax {
                former = latest
                latest = []
            }
        }
    }

    /// The burst and rate of bad tokens tolerated per producer. Some always go bad between an app's builds.
    static let badTokenBudget = Budget(capacity: 20, refillMillitokensPerSecond: 100)
    /// How long a producer's new tokens use the connections for `doubtful` ones after the producer last exceeded
    /// `badTokenBudget`.
    static let distrustMilliseconds: Int64 = 600_000
    static let registrantsMax = 4096

    private var provenDeviceTokens = Proven(hashesPerSetMax: 1 << 19)
    /// The update tokens that APNs accepted recently. The set is small, because the core remembers accepted update
    /// tokens itself. It only covers the offers that the core made before it got the report.
    private var provenUpdateTokens = Proven(hashesPerSetMax: 12_000)
    private var registrants: [UInt32: Registrant] = [:]
    /// The latest time passed in.
    private var now = BootTime.distantPast
    /// Whether new tokens get separate connections (`LaneSettings.provesTokens`). If not, all count as proven.
    private let isUsed: Bool

    init(isUsed: Bool) { self.isUsed = isUsed }

    func advance(_ now: Moment) { self.now = max(self.now, now.boot) }

    /// The `LaneGroup.index` of the group whose connections the lane should use, by the trust in its token and
    /// requests.
    func laneGroup(of lane: Lane) -> Int {
        if lane.key.isInOtherEnvironment {
            return LaneGroup(app: lane.destination.app, broadcast: false, trust: .otherEnvironment).index
        }
        // A connection that stops responding hits all its lanes, but a lane that is hit repeatedly may be the cause.
        if lane.silences > 1 {
            let isChannel = lane.destination.kind == .channel
            return LaneGroup(app: lane.destination.app, broadcast: isChannel, trust: .stuck).index
        }
        guard isUsed, lane.registrant != 0, lane.destination.kind != .channel else {
            return LaneGroup(lane.destination).index
        }
        let trust = level(of: lane)
        return LaneGroup(app: lane.destination.app, broadcast: false, trust: trust).index
    }

    private func level(of lane: Lane) -> LaneGroup.Trust {
        let proven = lane.destination.kind == .token ? provenUpdateTokens : provenDeviceTokens
        if proven.contains(lane.key.mark) { return .proven }
        return registrants[lane.registrant].map { now < $0.distrustedUntil } ?? false ? .doubtful : .new
    }

    /// Updates the trust in the lane's token and its producer from APNs' response.
    func learn(_ verdict: Verdict, from lane: Lane, _ now: Moment) {
        guard isUsed, lane.destination.kind != .channel, !lane.key.isInOtherEnvironment else { return }
        advance(now)
        if verdict.isAccepted {
            // A registrant of 0 means that the core already knows that the token was accepted.
            if lane.registrant != 0 { accepted(lane) }
        } else if case .dropToken = verdict.reaction, verdict.burden != .none {
            refused(by: lane.registrant)
        }
    }

    private func accepted(_ lane: Lane) {
        guard lane.destination.kind == .token else { return provenDeviceTokens.insert(lane.key.mark) }
        provenUpdateTokens.insert(lane.key.mark)
        // Mark the lane as proven too: in a large audience, the hash may be evicted before its next item is sent.
        lane.registrant = 0
    }

    private func refused(by registrant: UInt32) {
        if registrants[registrant] == nil, registrants.count >= Self.registrantsMax {
            registrants = registrants.filter { now < $0.value.distrustedUntil }
        }
        var account =
            registrants[registrant]
            ?? Registrant(badTokenBudget: TokenBucket(Self.badTokenBudget, bootMilliseconds: now))
        account.badTokenBudget.refill(bootMilliseconds: now)
        if account.badTokenBudget.holds(1) {
            account.badTokenBudget.debit(1)
        } else {
            account.distrustedUntil = now + Self.distrustMilliseconds
        }
        registrants[registrant] = account
    }
}
