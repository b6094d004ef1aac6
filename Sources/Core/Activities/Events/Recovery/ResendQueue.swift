import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives

/// Lets only some keys at a time resend their states after a failover, so that new events never wait behind thousands.
/// The newest states go first, since they are the likeliest not to have been sent.
struct ResendQueue {
    /// What a key had when it was loaded. Once that changes, the key has more to do than resending.
    private struct Loaded {
        let sequence: UInt64
        let tokenCount: Int
        let lastSubscriber: Subscriber?

        init(_ keyState: KeyState) {
            sequence = keyState.lastSequence
            tokenCount = keyState.tokenCount
            lastSubscriber = keyState.lastSubscriber
        }

        func describes(_ keyState: KeyState) -> Bool {
            (sequence, tokenCount) == (keyState.lastSequence, keyState.tokenCount)
                && lastSubscriber === keyState.lastSubscriber
        }
    }

    /// The queue empties evenly within this time even if nothing is accepted, as in one app's outage.
    private static let drainMilliseconds: Int64 = 10_000
    /// After this long, a resend that APNs has not accepted gives its place to the next.
    private static let patienceMilliseconds: Int64 = 1_000
    private static let checkMilliseconds: Int64 = 10

    private let sendingMax: Int
    private var waiting = LargeMap<KeyState, Loaded>()
    private var newestFirst = TimeLine<Int64, KeyState>()
    private var sending: [(keyState: KeyState, since: BootTime)] = []
    private var checkAt: BootTime = .zero
    private var lastAdded: (at: BootTime, count: Int) = (.zero, 0)

    init(sendingMax: Int) { self.sendingMax = sendingMax }

    var deadline: BootTime { waiting.isEmpty ? .distantFuture : checkAt }

    mutating func add(_ keyState: KeyState, acceptedAt: WallTime, now: BootTime) {
        guard sending.count >= sendingMax else { return sending.append((keyState, now)) }
        waiting.updateValue(Loaded(keyState), forKey: keyState)
        newestFirst.append(TimeLine.Entry(item: keyState, time: .zero &- acceptedAt))
        lastAdded = (now, waiting.count)
    }

    func holdsBack(_ keyState: KeyState) -> Bool { waiting[keyState]?.describes(keyState) ?? false }

    /// The keys that may resend now.
    mutating func takeDue(now: BootTime) -> [KeyState] {
        guard !sending.isEmpty, now >= checkAt else { return [] }
        checkAt = now + Self.checkMilliseconds
        sending.removeAll { !$0.keyState.isResending || now - $0.since >= Self.patienceMilliseconds }
        var due: [KeyState] = []
        let drained: Int = lastAdded.count * Int(now - lastAdded.at) / Int(Self.drainMilliseconds)
        while sending.count < sendingMax || waiting.count > lastAdded.count - drained,
            let keyState = newestFirst.takeDue(.max)
        {
            waiting.removeValue(forKey: keyState)
            sending.append((keyState, now))
            if keyState.isUsed { due.append(keyState) }
        }
        return due
    }
}

extension KeyState {
    fileprivate var lastSubscriber: Subscriber? { subscribers.last(of: instance) }

    fileprivate var isResending: Bool {
        newest?.isSettled == false || lastSubscriber?.isBusy == true
    }
}
