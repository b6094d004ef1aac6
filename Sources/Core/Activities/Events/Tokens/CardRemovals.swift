import CarillonActivityTypes
package import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Sends the end that takes an activity off a phone whose user has signed out or was erased, or whose card was
/// renewed.
///
/// The token has left its activity, but its row stays until APNs has responded. After a failover the next owner
/// therefore finds both the token and the sign-out, and sends the end.
package final class CardRemovals {
    private final class End {
        let token: TokenEntry
        let adoption: UInt64
        var item: PushItem
        var isInLane: Bool = false
        /// Whether the end needs no further attempt. It is pending then only while it is held.
        var isSettled: Bool = false
        /// Whether the token's row stays until `release`.
        var isHeld: Bool = false
        /// The earliest time for the next attempt.
        var notBefore: BootTime = .distantPast

        init(token: TokenEntry, adoption: UInt64, item: PushItem) {
            self.token = token
            self.adoption = adoption
            self.item = item
        }
    }

    private static let checkMilliseconds: Int64 = 1_000

    private var pending = LargeMap<Destination, End>()
    /// How many of each key's pending ends are not settled.
    private var unsettledCounts = LargeMap<KeyState, Int>()
    /// When `offerDue` next examines each pending end earliest first.
    private var checks = FIFO<(at: BootTime, end: End)>()

    private let context: OwnerContext
    private let envelopes: CardEnvelopes

    init(context: OwnerContext, envelopes: CardEnvelopes) {
        self.context = context
        self.envelopes = envelopes
    }

    private var now: Moment { context.now }

    /// When `offerDue` next has work; `.distantFuture` if it has none.
    package var deadline: BootTime { checks.first?.at ?? .distantFuture }

    package var count: Int { pending.count }

    package func token(at position: Int) -> TokenEntry { pending.entry(at: position).value.token }

    package func isReplacing(_ destination: Destination) -> Bool { pending[destination]?.token.row.isReplaced == true }

    package func isSending(in keyState: KeyState) -> Bool { unsettledCounts.contains(keyState) }

    package func isSending(to token: TokenEntry) -> Bool { pendingEnd(of: token)?.isSettled == false }

    package func isHeld(_ token: TokenEntry) -> Bool { pendingEnd(of: token)?.isHeld == true }

    /// Keeps the token's row until `release`, even after APNs has responded. Its end also passes a pause.
    package func hold(_ token: TokenEntry) {
        guard let end = pendingEnd(of: token) else { return }
        end.isHeld = true
        end.item.passesPause = true
    }

    /// Deletes a held token's row. If its end is still in a lane, it stays there.
    package func release(_ token: TokenEntry) {
        if let end = pendingEnd(of: token) { finish(end) }
    }

    private func pendingEnd(of token: TokenEntry) -> End? {
        pending[token.destination].flatMap { $0.token === token ? $0 : nil }
    }

    /// Begins sending the end to a token that was just removed from its activity. While the app is paused, only that
    /// of a sign-out or an admin is to be sent.
    package func begin(for token: TokenEntry, passesPause: Bool = false) {
        let keyState = token.keyState
        // A scheduled state must not show before its time.
        let state = [keyState.newest, keyState.protected].compactMap { $0 }.first {
            $0.record.instance == token.instance && $0.isDue(now: now) && !mayBeOfOtherRun($0, than: token)
        }
        let last: [UInt8]? = state?.record.payloadCopy ?? keyState.lastPayload(ofFormerRunOf: token.row, now: now)
        let payload = DismissalPayload(state: last, nowSeconds: now.wallSeconds)
        let expiry = now.wallSeconds + context.settings.storedSeconds
        var item = PushItem(
            keyHandle: keyState.keyHandles.current, sequence: keyState.lastSequence,
            timestampSeconds: keyState.dismissalTimestamp(now: now), event: .end,
            important: true, quiet: false, priority: 10, expirationSeconds: expiry,
            expiresAtMilliseconds: WallTime(seconds: expiry), payload: payload.bytes, layout: payload.layout)
        item.registrant = token.registrant
        item.passesPause = passesPause
        item.envelope = CardAddress(token.destination).map {
            CardEnvelope(envelopes.content(of: $0, instance: token.row.instance, in: keyState))
        }
        cancel(for: token.destination)
        let end = End(token: token, adoption: context.shards[keyState.shard].adoption, item: item)
        pending.updateValue(end, forKey: token.destination)
        unsettledCounts.change(keyState, from: 0) { $0 += 1 }
        context.buffer.write(keyState.shard, token.stored)
        check(end)
    }

    /// Whether the next run may have taken over the token's instance, as when a failover has come before its end was
    /// sent. If the event names no run, a takeover still shows in the token, which it has marked as replaced.
    private func mayBeOfOtherRun(_ event: StoredEvent, than token: TokenEntry) -> Bool {
        guard let run = token.row.run else { return false }
        if let own = event.record.run { return own != run }
        guard token.instance == token.keyState.instance else { return token.row.isReplaced }
        // The finished runs do not tell, because a reset forgets them.
        return token.keyState.knownRuns(now: now).latest.run != run
    }

    /// Offers the ends that lanes have given back or that waited for a lease.
    package func offerDue() {
        for _ in 0..<context.settings.releasesPerTurn {
            guard deadline <= now.boot, let end = checks.removeFirst()?.end else { return }
            if pending[end.token.destination] === end { check(end) }
        }
    }

    package func settle(_ report: LaneReport) {
        guard report.isFinal, let end = pending[report.destination], end.item.keyHandle == report.keyHandle,
            end.item.offer == report.offer
        else { return }
        let isSuspended: Bool = report.outcome == .environmentUnavailable
        if isSuspended { end.notBefore = now.boot + SuspendedTokens.pauseMilliseconds }
        end.isInLane = false
        guard !report.isGivenBack, !isSuspended else { return }
        if end.isHeld { markSettled(end) } else { finish(end) }
    }

    /// Stops sending the end to a token that is about to be registered again, and recalls it from its lane.
    package func cancel(for destination: Destination) {
        guard let end = pending[destination] else { return }
        if end.isInLane, end.token.keyState.isUsed {
            let recall = PushItem(recalling: end.item.keyHandle, upTo: end.item.offer.number)
            context.buffer.afterWrites(end.token.keyState.shard, .offer(recall, [destination]))
        }
        finish(end)
    }

    private func check(_ end: End) {
        let keyState = end.token.keyState
        guard keyState.isUsed else { return finish(end) }
        checks.append((now.boot + Self.checkMilliseconds, end))
        if keyState.passesPause { end.item.passesPause = true }
        guard !end.isInLane, !end.isSettled, end.notBefore <= now.boot, context.maySend,
            context.shards.releases(keyState.shard), end.item.passesPause || !context.isAppPaused(keyState)
        else {
            return
        }
        end.item.offer = Offer(subject: .dismissal, number: keyState.numberOffer())
        end.item.timestampSeconds = max(end.item.timestampSeconds, now.wallSeconds)
        end.isInLane = true
        context.buffer.afterWrites(keyState.shard, .offer(end.item, [end.token.destination]))
    }

    private func markSettled(_ end: End) {
        guard !end.isSettled else { return }
        end.isSettled = true
        unsettledCounts.change(end.token.keyState, from: 0) { $0 -= 1 }
        unsettledCounts.removeValue(forKey: end.token.keyState) { $0 == 0 }
    }

    private func finish(_ end: End) {
        markSettled(end)
        let shard = end.token.keyState.shard
        pending.removeValue(forKey: end.token.destination)
        guard context.shards.owns(shard), context.shards[shard].adoption == end.adoption else { return }
        context.buffer.write(shard, end.token.stored.tombstone)
    }
}
