import Delivery
import LiveActivity

/// When a name's records may be sent, and to which destinations.
extension KeySlot {
    // MARK: When

    /// Whether the newest record waits to be released.
    @inline(__always) var newestWaits: Bool { !isHanded && hasRecord }

    /// Whether Admit is to prefer the newest record to ordinary updates.
    @inline(__always) var newestIsUrgent: Bool { record?.important == true || hasEnded }

    /// Whether the newest record is a start for devices that waits to be released.
    @inline(__always) var hasWaitingStart: Bool {
        !isHanded && record?.event == .start && record?.audience.isEmpty == false
    }

    /// Whether the time of the newest record has come; true for one without a time.
    @inline(__always) func isDue(now: Moment) -> Bool {
        (record?.notBeforeMilliseconds ?? .min) <= now.wallMilliseconds
    }

    /// Whether the intent to send the record was written, so that its alert may have rung.
    @inline(__always) func hasIntent(for record: Record) -> Bool { intended >= record.born }

    /// Records that Admit has released the newest record.
    mutating func markHanded(now: Moment) {
        isHanded = true
        lastHandedBorn = max(lastHandedBorn, record?.born ?? 0)
        handedAtMilliseconds = now.wallMilliseconds
    }

    /// Returns the batch that an offer must wait for, at least `batch`. On a slow disk an earlier record of this name
    /// may still wait for its intent, and the offer must not pass it.
    mutating func queueOffer(after batch: UInt64) -> UInt64 {
        offeredBatch = max(offeredBatch, batch)
        return offeredBatch
    }

    /// Expires the newest record, so that it is sent neither now, nor to new tokens, nor by later owners.
    mutating func expireNewest() {
        guard let old = record else { return }
        isHanded = true
        record!.expiresAtMilliseconds = min(old.expiresAtMilliseconds ?? .max, old.acceptedAtMilliseconds)
    }

    /// Whether to resend the newest record to a channel that APNs had temporarily lost, or to its replacement. A
    /// refused record has not rung and keeps its alert; any other record that is resent is marked quiet.
    mutating func prepareResend(toSameChannel isSame: Bool) -> Bool {
        guard let newestSequence else { return false }
        switch recent.outcome(ofSequence: newestSequence) {
        case .failed?: return true
        // APNs has already accepted the record for this channel, or its answer is pending.
        case .apnsAccepted? where isSame, .accepted? where isSame, .deferred? where isSame: return false
        default: record!.quiet = true
        }
        return true
    }

    // MARK: Where

    /// Whether the name is that of a channel which cannot be sent to now.
    @inline(__always) var lacksChannel: Bool { isChannel && followers.channel == nil }

    /// The destinations of a record; none for an activity's start, which goes to devices instead.
    @inline(__always) func destinations(of record: Record) -> [Destination] {
        if isChannel { return followers.channels }
        return record.event == .start ? [] : followers.tokens(of: record.instance)
    }

    @inline(__always) func newestGoes(to destination: Destination) -> Bool {
        guard let record else { return false }
        return destinations(of: record).contains(destination)
    }

    /// Whether the record has any recipient. If not, its stamp may stay stale, since a later follower gets a fresh one.
    /// This saves a take-over from rewriting every record without followers.
    @inline(__always) func hasRecipients(_ record: Record) -> Bool {
        record.event == .start || !destinations(of: record).isEmpty
    }

    /// How many APNs requests an event of an activity causes.
    @inline(__always) func cost(of event: EventKind, instance: UInt32) -> Int {
        // A start's devices are looked up only at release. A user has few, so the start is charged as one request.
        event == .start ? 1 : followers.tokenCount(of: instance)
    }
}
