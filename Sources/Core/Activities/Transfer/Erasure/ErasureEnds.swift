import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Waits for the ends that take an erased user's cards off the screen.
///
/// Until they are sent, the tokens' rows and the activity's state must stay stored. The next owner needs both to send
/// the ends after a failover, and may have nothing else by which to find the activity.
final class ErasureEnds {
    private struct Wait {
        let until: BootTime
        var tokens: [TokenEntry] = []
        /// If the activity is to be forgotten afterwards, its instance when that was decided.
        var closingInstance: UInt32?

        var isClosing: Bool { closingInstance != nil }
    }

    /// An outage of APNs or FCM delays an erasure by no more than this. An end that is in its lane by then is still
    /// retried, but no longer survives a restart.
    private static let waitMillisecondsMax: Int64 = 90_000
    private static let checkMilliseconds: Int64 = 50
    private static let checksPerStep: Int = 1_000

    private var waits = LargeMap<KeyState, Wait>()
    /// When each activity in `waits` is checked next, earliest first.
    private var checks = FIFO<(at: BootTime, keyState: KeyState)>()

    private let context: OwnerContext
    private let ends: CardRemovals

    init(context: OwnerContext, ends: CardRemovals) {
        self.context = context
        self.ends = ends
    }

    /// When `takeClosed` next has work; `.distantFuture` if it has none.
    var deadline: BootTime { checks.first?.at ?? .distantFuture }

    func isClosing(_ keyState: KeyState) -> Bool { waits[keyState]?.isClosing == true }

    /// Keeps the row of a token whose end has begun until its activity's wait is over.
    func hold(_ token: TokenEntry) {
        ends.hold(token)
        change(token.keyState) { $0.tokens.append(token) }
    }

    /// Has `takeClosed` return the activity once all its ends are sent.
    func close(_ keyState: KeyState) { change(keyState) { $0.closingInstance = keyState.instance } }

    /// Deletes the tokens' rows of the activities whose wait is over, and returns those of them that were closing. The
    /// caller must forget them in the same turn.
    func takeClosed(now: BootTime) -> [(keyState: KeyState, instance: UInt32)] {
        var closed: [(keyState: KeyState, instance: UInt32)] = []
        for _ in 0..<Self.checksPerStep {
            guard deadline <= now, let keyState = checks.removeFirst()?.keyState, let wait = waits[keyState] else {
                break
            }
            guard !keyState.isUsed || isOver(wait, of: keyState, now: now) else {
                checks.append((now + Self.checkMilliseconds, keyState))
                continue
            }
            waits.removeValue(forKey: keyState)
            for token in wait.tokens { ends.release(token) }
            if let instance = wait.closingInstance, keyState.isUsed { closed.append((keyState, instance)) }
        }
        return closed
    }

    private func isOver(_ wait: Wait, of keyState: KeyState, now: BootTime) -> Bool {
        let isSending: Bool =
            wait.isClosing ? ends.isSending(in: keyState) : wait.tokens.contains { ends.isSending(to: $0) }
        return context.shards.releases(keyState.shard) && (!isSending || wait.until <= now)
    }

    private func change(_ keyState: KeyState, _ body: (inout Wait) -> Void) {
        let now: BootTime = context.now.boot
        if !waits.contains(keyState) { checks.append((now + Self.checkMilliseconds, keyState)) }
        waits.change(keyState, from: Wait(until: now + Self.waitMillisecondsMax), body)
    }
}
