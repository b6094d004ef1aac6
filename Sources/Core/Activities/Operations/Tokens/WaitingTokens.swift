import CarillonActivityTypes
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows

/// Lets the update tokens that wait for a `run` join it once it opens, and ends those whose run is over or never comes.
///
/// Such a token is an ordinary one of `TokenPlacement.noInstance`, so failover, sign-out, erasure, export and limits
/// need no special case. Each has a timer from when it is added or loaded until it stops waiting.
package final class WaitingTokens {
    private static let stepsAtOnce: Int = 1_000
    private static let checksPerTurn: Int = 2_000
    private static let retryMilliseconds: Int64 = 1_000

    /// When each token is checked next.
    private var timers = TimeLine<WallTime, TokenEntry>()
    /// The tokens that are still to be checked, of a key whose runs have changed.
    private var unchecked: ArraySlice<Subscriber> = []
    /// How many more steps `followNewRuns` may take in this turn, however many calls the turn has.
    private var checksLeft: Int = WaitingTokens.checksPerTurn

    private let context: OwnerContext
    private let events: EventLayer
    private let signOuts: SignOutEnforcer
    private let registrar: Registrar

    package init(context: OwnerContext, events: EventLayer, signOuts: SignOutEnforcer, registrar: Registrar) {
        self.context = context
        self.events = events
        self.signOuts = signOuts
        self.registrar = registrar
    }

    private var now: Moment { context.now }

    /// When `takeTurn` next has work; `.distantFuture` if it has none.
    package var deadline: BootTime {
        guard unchecked.isEmpty, events.tokens.newlyWaiting.isEmpty, !events.writer.hasKeysWithNewRuns else {
            return now.boot
        }
        return timers.first.map { now.boot + max(1, $0.time - now.wall) } ?? .distantFuture
    }

    /// Call it before the turn releases events and starts, so that a card that joins gets the alert and no second card.
    package func takeTurn() {
        followNewRuns()
        checksLeft = Self.checksPerTurn
        for _ in 0..<Self.stepsAtOnce {
            guard let token = events.tokens.takeNewlyWaiting() ?? timers.takeDue(now.wall) else { break }
            place(token)
            endIfOverdue(token)
            if isWaiting(token) { checkAgain(token, at: mayChange(token) ? token.awaitsRunUntil : nil) }
        }
        if timers.hasDoubled { timers.keep { isWaiting($0.item) } }
    }

    /// Checks the tokens of the keys whose runs have changed.
    func followNewRuns() {
        while checksLeft > 0 {
            if let token = unchecked.popFirst() as? TokenEntry {
                if isWaiting(token), !mayChange(token) { checkAgain(token, at: nil) } else { place(token) }
            } else if let keyState = events.writer.takeKeyWithNewRuns() {
                unchecked = keyState.subscribers.awaitingRuns[...]
            } else {
                return unchecked = []
            }
            checksLeft -= 1
        }
    }

    private func isWaiting(_ token: TokenEntry) -> Bool {
        token.keyState.isUsed && events.tokens.active[token.destination] === token
    }

    /// A shard that is still loading has its tokens before their activity's runs.
    private func mayChange(_ token: TokenEntry) -> Bool {
        context.shards.serves(token.keyState.shard) && !context.buffer.storeIsFailing
    }

    private func checkAgain(_ token: TokenEntry, at time: WallTime?) {
        let soonest: WallTime = now.wall + Self.retryMilliseconds
        timers.append(TimeLine.Entry(item: token, time: max(time ?? soonest, soonest)))
    }

    private func place(_ token: TokenEntry) {
        signOuts.stopIfSignedOut(token)
        guard isWaiting(token), mayChange(token) else { return }
        if registrar.place(waiting: token) == .end { end(token) }
    }

    private func endIfOverdue(_ token: TokenEntry) {
        guard isWaiting(token), mayChange(token), token.row.awaitsRun,
            events.timers.hasPassed(TokenPlacement.waitMilliseconds, since: token.followsSinceMilliseconds, now: now)
        else { return }
        // A node without a lease may have a wrong clock, and a pause may have kept the backend from opening the run.
        guard context.maySend, !context.isAppPaused(token.keyState),
            context.pauses.idleGrace(of: token.keyState.account.app, now: now.wall) <= 0
        else { return }
        end(token)
    }

    private func end(_ token: TokenEntry) {
        token.markReplaced()
        signOuts.stop(token, ends: true)
    }
}
