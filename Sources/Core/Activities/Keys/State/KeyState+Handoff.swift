package import ActivityTypes
package import Delivery
import LiveActivity
package import Primitives

/// What a key can put back or pass on when its shard is handed off.
extension KeyState {
    /// The offer that takes back what a subscriber's lane has of this key; nil if it has nothing.
    package func recall(from subscriber: Subscriber) -> OwnerEffect? {
        subscriber.underWay.map { .offer(PushItem(recalling: $0.ticket, upTo: offerCount), [subscriber.destination]) }
    }

    /// Whether a recall has stopped the retry after a lost answer. The event must stay unsettled to be sent again.
    package func isReplayRecalled(_ report: LaneReport, from subscriber: Subscriber?, now: Moment) -> Bool {
        guard report.outcome == .unknown, let subscriber, subscriber.awaits(report.offer),
            let sending = subscriber.underWay
        else { return false }
        return sending.isRecalled && isWanted(sending, by: subscriber, now: now)
    }

    package var isSendingFragile: Bool {
        unsettled.contains { $0.isFragile && $0.tally.outstanding > 0 && $0 !== recordToPutBack }
    }

    /// The put-off record that has reached no device, unless a later record has been offered since.
    package var recordToPutBack: Sending? {
        unsettled.first {
            ($0 === newest || $0 === beside) && intended <= $0.born && $0.tally.outstanding > 0
                && $0.tally.accepted == 0 && $0.tally.unknown == 0 && !$0.mayHaveArrived
                && isPutOffForOnlySubscriber($0)
        }
    }

    /// Whether APNs has put off a record that a hand-over would harm, or an older one that it waits behind. A record
    /// with several subscribers is left alone, because a recall would hold up those that APNs does serve.
    private func isPutOffForOnlySubscriber(_ sending: Sending) -> Bool {
        guard sending.isFragile, sending.tally.offered == 1, !sending.wentToOthers, !sending.isPassedOn,
            sending.isRecalled || unsettled.contains(where: { $0.isDeferred && $0.ticket == sending.ticket })
        else { return false }
        let audience = audience(of: sending)
        return audience.count == 1 && sending.counts(audience[0]) && audience[0].isNew(to: sending)
    }

    package func takeBackRelease(of sending: Sending, now: Moment) {
        (sending.release, sending.tally) = (nil, Tally())
        sending.isStored = sending === beside
        intended = min(intended, sending.born - 1)
        takeOwed(nil, now: now)
    }

    /// The records that were recalled for the next owner to ring, the older one first.
    package var passedOnAlerts: [Sending] { [beside, newest].compactMap { $0?.isPassedOn == true ? $0 : nil } }

    /// Whether the newest record is an important alert that was passed on. Its tokens' rows would not hold beside a
    /// later event, so that has to wait for the next owner.
    package var isLeavingWithAlert: Bool { newest.map { $0.isPassedOn && $0.isImportant } ?? false }

    /// Whether a record was passed on that is newer than this event.
    package func hasPassedOn(after born: UInt64) -> Bool {
        newest.map { $0.isPassedOn && $0.born > born } == true || beside.map { $0.isPassedOn && $0.born > born } == true
    }

    /// Whether a record is an alert for tokens that may have begun to leave, and is the newest or holds that back.
    package func mayPassOn(_ sending: Sending) -> Bool {
        !isChannel && sending.record.layout.hasAlert && !sending.isStart && hasIntent(for: sending)
            && (sending === newest || sending === beside && holdsBack(sending) && !sending.stands)
    }

    /// The alerts that can be passed on and have no outcome, the older one first.
    package var unfinishedAlerts: [Sending] { unsettled.filter(mayPassOn) }

    /// Releases the loaded record beside the newest to these tokens alone, because any other may show a newer state.
    /// Tokens that register from now on are latecomers, and skip it.
    package func releaseLoaded(_ older: Sending, onlyTo unrung: [Subscriber], now: Moment) {
        for subscriber in audience(of: older) { subscriber.has = older.born }
        for subscriber in unrung { subscriber.has = 0 }
        release(older, now: now)
        for subscriber in audience(of: older) { catchUp(subscriber, hasSettled: false) }
    }
}
