import ActivityTypes
import CoreTypes
package import Delivery
import Keys
import Primitives
import Rows

/// Applies the lanes' reports to followers, tokens and events.
package final class ReportHandler {
    private let context: OwnerContext
    private let keys: KeyStore
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let settler: Settler
    private let rejections: TokenRejections
    private let handoff: EventHandoff

    init(
        context: OwnerContext, keys: KeyStore, tokens: UpdateTokens, monitor: DeliveryMonitor, settler: Settler,
        rejections: TokenRejections, handoff: EventHandoff
    ) {
        self.context = context
        self.keys = keys
        self.tokens = tokens
        self.monitor = monitor
        self.settler = settler
        self.rejections = rejections
        self.handoff = handoff
    }

    private var now: Moment { context.now }

    /// Returns a report about a device token, whose start or notification the caller settles.
    package func settle(_ report: LaneReport) -> LaneReport? {
        context.outbox.counters.reports += 1
        guard let name = keys.names[ticket: report.ticket] else {
            context.outbox.counters.reportsUnmatched += 1
            return nil
        }
        monitor.watchStragglers(report, name)
        var report = report
        // The destination still lacks the record. Reporting it as stale resends it as a new version.
        if rejections.disputeDeath(report, name) { report.outcome = .stale }
        let token = report.destination.kind == .token ? tokens.active[report.destination, likelyOf: name] : nil
        if report.outcome == .accepted { rejections.noteServed(report.destination, token) }
        guard report.destination.kind == .token || report.destination.kind == .channel else {
            rejections.noteDeath(report, name)
            return report
        }
        let follower = follower(of: report, token, name)
        if name.isReplayRecalled(report, from: follower, now: now) {
            (report.outcome, report.mayHaveArrived) = (.superseded, true)
        }
        if context.mutant == .givenBackForgotten, report.isGivenBack { follower?.skip(upTo: report.offer.event) }
        let sending = name.take(report, from: follower, now: now)
        if let follower { noteAnswer(report, of: follower, name) }
        rejections.noteDeath(report, name)
        if let sending, !sending.isSettled {
            advance(sending, by: report, name)
        } else {
            context.outbox.counters.reportsUnmatched += 1
        }
        if let follower, sending?.isPassedOn == true { handoff.noteUnrung(follower, of: name) }
        handoff.putBack(name)
        settler.review(name)
        return nil
    }

    /// The follower that an offer was made to; nil if it has left since, even if its destination has come back.
    private func follower(of report: LaneReport, _ token: TokenEntry?, _ name: Name) -> Follower? {
        let follower: Follower? =
            switch report.destination.kind {
            case .channel: name.followers.channel(report.destination)
            case .token: token.flatMap { $0.name === name ? $0 : nil }
            case .startToken, .ordinaryToken: nil
            }
        return follower.flatMap { $0.since < report.offer.number ? $0 : nil }
    }

    /// What a report means for its event, whose tally has counted it already.
    private func advance(_ sending: Sending, by report: LaneReport, _ name: Name) {
        switch report.outcome {
        case .deferred(let reason) where report.offer.counts: settler.noteDeferred(sending, reason, name)
        case .failed(let status, let reason) where report.offer.counts && sending.tally.failed == 1:
            context.outbox.emit(.notice(.refused(app: report.destination.app, status: status, reason: reason)))
        // Otherwise an event that found only tokens that were replaced since would not count as sent.
        case .accepted where !report.offer.counts && sending.tally.accepted == 0:
            sending.addDestinations(1)
            sending.count(.accepted)
        default: break
        }
        if name.maySettle(sending) { settler.conclude(sending, of: name, sending.outcome) }
    }

    /// What an answer means for the follower's row and for the name's status, whether or not it counts for a receipt.
    private func noteAnswer(_ report: LaneReport, of follower: Follower, _ name: Name) {
        let isNewest = report.offer.event == name.newest?.born
        switch report.outcome {
        case .accepted:
            monitor.clearMiss(name, upTo: report.sequence)
            if isNewest { monitor.unmarkTokenless(name) }
            // An event that failed because APNs did not know its channel is sent again when there is one.
            guard name.isChannel else { break }
            // The event may have got a new version for another channel while this request was out.
            let sequence = name.sending(born: report.offer.event)?.sequence ?? report.sequence
            guard name.recent.outcome(ofSequence: sequence)?.isFailure == true else { break }
            name.correctOutcome(of: sequence, .apnsAccepted)
            keys.writer.touchSettlement(name)
        case .failed(_, let reason) where !report.offer.counts:
            monitor.noteOutcome(name, report.sequence, .failed(reason: reason))
        // The answer was lost, so the report on the newer record decides.
        case .unknown where !isNewest && follower.instance == name.instance: return
        case .gone where name.isChannel: return
        case .failed, .unknown, .expired, .gone, .environmentUnavailable: break
        case .superseded, .stale, .overloaded, .deferred: return
        }
        // An event may be settled before it reaches the devices, as while APNs does not know their channel.
        if isNewest, name.newest?.isSettled == true { name.clearUnsent() }
        // The row may say that the token lacks a passed-on alert, which an answer about an older event does not change.
        if follower.isBehind, !name.hasPassedOn(after: report.offer.event) {
            name.setBehind(follower, false)
            context.buffer.write(name, .behind, tokens.tokenKey(follower.destination), nil)
        }
        if isNewest { monitor.noteTokensBehind(name) }
    }
}
