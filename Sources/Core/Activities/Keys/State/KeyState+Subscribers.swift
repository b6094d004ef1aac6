import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import CarillonRows
package import Wire

/// How subscribers join and leave a key.
extension KeyState {
    /// Initializes a subscriber's progress from `protected` and `newest`.
    ///
    /// A record that may have been sent already is marked as sent, so that the subscriber gets it without its alert.
    /// With `hasSettled`, the subscriber does not get released records at all. A token that names its run never gets
    /// another run's record, such as an alert that a pause has held back.
    package func catchUp(_ subscriber: Subscriber, hasSettled: Bool) {
        for case let event? in [protected, newest] where subscriber.follows(event) {
            if isForOtherRun(event, than: subscriber) {
                subscriber.skip(upTo: max(subscriber.settledThrough, event.originalSequence))
                continue
            }
            if event.isReleased || hasIntent(for: event) { subscriber.sent = event.originalSequence }
            guard event.isReleased else { return }
            if hasSettled { subscriber.settledThrough = event.originalSequence }
        }
    }

    /// Adds a subscriber to `pendingSubscribers` if there is a record to offer it.
    package func markPending(_ subscriber: Subscriber, now: Moment) {
        guard !subscriber.isPending, next(for: subscriber, now: now) != nil else { return }
        subscriber.isPending = true
        pendingSubscribers.append(subscriber)
    }

    /// Schedules a repeat of a settled event for a subscriber that has already received it.
    package func oweAgain(_ event: StoredEvent, to subscriber: Subscriber, now: Moment) {
        subscriber.rewind(toRepeat: event)
        markPending(subscriber, now: now)
    }

    /// Stops all offers to a subscriber that is leaving. Events that it was still waiting for count it as `gone`.
    func dismiss(_ subscriber: Subscriber, now: Moment) {
        for case let event? in [protected, newest] where event.waitingCount > 0 && event.counts(subscriber) {
            if isWanted(event, by: subscriber, now: now), !subscriber.hasUnderWay(event) { event.tally.gone += 1 }
        }
        subscriber.finishOffer(mayHaveArrived: true)
        subscriber.settledThrough = .max
        guard subscriber.isPending else { return }
        // Purge `pendingSubscribers` once most have left, or it could keep growing while the key waits for its turn.
        dismissedCount += 1
        if 2 * dismissedCount > pendingSubscribers.count { takePendingSubscribers(nil, now: now) }
    }

    // MARK: Tokens

    package func add(_ token: TokenEntry, to instance: UInt32) {
        catchUp(token, hasSettled: false)
        subscribers.add(token, to: instance)
    }

    package func remove(_ token: TokenEntry, now: Moment) {
        dismiss(token, now: now)
        subscribers.remove(token)
        clearUnsentIfNobodyWaits()
    }

    package func setBehind(_ token: Subscriber, _ isBehind: Bool) { subscribers.setBehind(token, isBehind) }

    /// Whether the key has a place for the tokens of an instance. The running one always has.
    package func hasPlace(forTokensOf asked: UInt32) -> Bool {
        newest != nil && asked == instance || subscribers.hasGroup(for: asked)
    }

    /// The finished instances whose tokens the caller must remove to make room for those of `next`.
    package func evictInstances(for next: UInt32, isShortOfRoom: Bool) -> [UInt32] {
        subscribers.evictInstances(
            for: next, newest: instance, ending: protected?.record.instance, isShortOfRoom: isShortOfRoom)
    }

    /// Detaches all subscribers from a key that this node no longer serves. Returns one list of tokens for each
    /// instance that has any.
    @discardableResult package func leave() -> [[Subscriber]] {
        defer {
            hasLeft = true
            subscribers = Subscribers()
        }
        return subscribers.tokensByInstance
    }

    // MARK: Channels

    /// Sets the APNs channels that the events of a channel key go to.
    ///
    /// `isRevised` means that APNs had lost a channel and knows it again. `suspected` lists the channels that APNs has
    /// refused, which the event's outcome does not show if another channel accepted it.
    package func setChannels(
        _ destinations: [Destination], isRevised: Bool, suspected: Set<Destination> = [], now: Moment
    ) {
        // An event that found no channel is released again, with its alert.
        if !destinations.isEmpty, let newest, newest.isUnoffered, !newest.isStart { newest.release = nil }
        let outcome = current.flatMap { recent.outcome(ofSequence: $0.sequence) }
        let wasRefused = outcome?.isFailure == true
        let kept = subscribers.channels.filter { channel in
            let startsAfresh =
                isRevised && (wasRefused || outcome == .unknown || suspected.contains(channel.destination))
            // An unsettled event goes on waiting for the channels that have not responded.
            let isAwaited = current.map { !$0.isSettled && channel.lacks($0) } ?? true
            return destinations.contains(channel.destination) && (!startsAfresh || isAwaited)
        }
        for channel in subscribers.channels where !kept.contains(where: { $0 === channel }) {
            // The channel is dismissed with an offer in flight, which may arrive although no report will say so.
            if wasRefused, channel.underWay === current { current?.mayHaveArrived = true }
            dismiss(channel, now: now)
        }
        // A refused record has not alerted anyone, unless a response was lost or a former owner sent it again.
        let alerts = wasRefused && current?.mayHaveArrived == false && current?.acceptedHereAt != nil
        subscribers.channels = destinations.map { destination in
            if let known = kept.first(where: { $0.destination == destination }) { return known }
            let channel = Subscriber(destination, instance: nil, since: offerCount)
            catchUp(channel, hasSettled: false)
            if alerts { channel.sent = 0 }
            markPending(channel, now: now)
            return channel
        }
    }

    /// Sets the subscribers that stand for `key`, a channel that Carillon created for this activity. With `repeats`,
    /// one that already has the current state is replaced by a new subscriber, and so gets that state again.
    package func setChannels(_ wanted: [Subscriber], of key: Key, repeats: Bool, now: Moment) {
        let former: [Subscriber] = subscribers.channels.filter { ($0 as? ChannelSubscriber)?.key == key }
        let kept: [Subscriber] = wanted.map { fresh in
            if let known = former.first(where: { $0.destination == fresh.destination }),
                !repeats || current.map(known.lacks) ?? true
            {
                return known
            }
            catchUp(fresh, hasSettled: false)
            markPending(fresh, now: now)
            return fresh
        }
        for channel in former where !kept.contains(where: { $0 === channel }) { dismiss(channel, now: now) }
        subscribers.channels = subscribers.channels.filter { ($0 as? ChannelSubscriber)?.key != key } + kept
    }

    /// Adds an activity's stored channels, before its subscribers are resumed.
    package func restore(channels: [Subscriber]) { subscribers.channels += channels }
}
