/// The changes that other modules make to an event.
extension Sending {
    func noteAccepted(inBatch number: UInt64) { firstBatch = number }

    func requireFreshTimestamp() { isTooOld = true }

    func noteDeferral(_ reason: String) { deferral = reason }

    func noteSentToOthers() { wentToOthers = true }

    /// Whether the allowance has lowered its priority.
    var isDemoted: Bool { record.flags.contains(.demoted) }

    func demote() {
        var fields = record.fields
        fields.priority = 5
        fields.flags.insert(.demoted)
        record.fields = fields
    }

    // MARK: Counts

    func enterLanes(_ count: Int) { inLanes += UInt32(count) }

    func leaveLane() { inLanes -= min(1, inLanes) }

    /// Makes the outcome wait for destinations that the release did not count.
    func addDestinations(_ count: Int) { tally.offered += UInt32(count) }

    func removeDestination() { tally.offered -= min(1, tally.offered) }

    /// Counts a destination that was unregistered before it had the event.
    func countRemoved() { tally.gone += 1 }

    func countFallback() { tally.fallbacks += 1 }

    // MARK: Starts

    func noteFoundRunning() { foundRunning = true }

    /// Settles a start that is not among its key's events, because it only added devices.
    func settleAddedStart() { isSettled = true }

    func narrowAudience(to audience: StartAudience) { record.fields.audience = audience.packed }

    // MARK: Handoff

    func markRecalled() { isRecalled = true }

    func markPassedOn() { isPassedOn = true }

    func markStored() { isStored = true }
}

extension RecordFields.Flags {
    /// The priority was lowered from 10 to 5.
    fileprivate static let demoted: Self = Self(rawValue: 128)
}
