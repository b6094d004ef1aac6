import CarillonPrimitives

extension Admission {
    /// What `Admission` knows about one key. In its methods, `clock` is the current time, and `interval` is
    /// `AdmissionSettings.keyIntervalMilliseconds`.
    struct Entry: Sendable {
        /// The heap or queue that holds the key.
        enum Stage: Equatable, Sendable {
            case nowhere, due, resting, cooling
            case queued(urgent: Bool)
        }

        let keyHandle: UInt64
        var account: Account
        private(set) var payer: UInt32 = 0
        /// The size of the audience. It can exceed `cost`, because a large audience is charged as one request.
        var destinations: Int32 = 0
        private(set) var cost = 1
        private(set) var urgent = false
        var charge: ChannelCharge = .broadcast
        var waiting = false
        var stage = Stage.nowhere
        private(set) var order: UInt64 = 0
        /// When the key's interval, channel budget and `notBefore` allow its release.
        var readyAt: BootTime = .zero
        /// The key's position in the app's fair queue; nil until it is first queued.
        var turn: Turns.Turn?
        private var notBefore: WallTime?
        private var releasedAt: BootTime?
        var bucket: ReservedBucket?
        /// One bit for each `Deferral` that has already been counted during this wait.
        private var counted: UInt8 = 0
        private(set) var cause: Deferral?

        init(keyHandle: UInt64, account: Account, bucket: ReservedBucket?) {
            self.keyHandle = keyHandle
            self.account = account
            self.bucket = bucket
        }

        /// Whether the key is already scheduled with this urgency and `notBefore`, so that it can stay where it is.
        func isQueued(urgent: Bool, notBefore: WallTime?) -> Bool {
            waiting && self.urgent == urgent && self.notBefore == notBefore && stage != .nowhere
        }

        /// Stores the parameters of the latest call to `Admission.request` for this key.
        mutating func ask(payer: UInt32, cost: Int, urgent: Bool, notBefore: WallTime?) {
            self.payer = payer
            self.cost = max(cost, 0)
            self.urgent = urgent
            self.notBefore = notBefore
        }

        /// Marks the key as waiting, and clears the queue position and the deferrals of its previous wait.
        mutating func beginWaiting(order: UInt64) {
            waiting = true
            self.order = order
            turn = nil
            counted = 0
            cause = nil
        }

        /// Returns the earliest release that the key's interval, channel budget and `notBefore` allow, and which of
        /// them decides. It refills the channel budget first.
        mutating func ownTime(clock: BootTime, interval: Int64, _ now: Moment) -> (BootTime, Deferral) {
            var time = clock
            var cause = Deferral.key
            if let releasedAt { time = max(time, releasedAt + interval) }
            bucket?.refill(bootMilliseconds: clock)
            if let available = bucket?.availableAt(charge.threshold, urgent: urgent), available > time {
                time = available
                cause = .channel
            }
            if let notBefore, notBefore > now.wall {
                // Wait at most a minute and then check again, because the wall clock may be changed meanwhile.
                let wait = notBefore - max(now.wall, notBefore - 60_000)
                if clock + wait > time {
                    time = clock + wait
                    cause = .notBefore
                }
            }
            return (time, cause)
        }

        /// Records what delays the key. Returns true the first time that this cause occurs during the current wait.
        mutating func recordDeferral(_ cause: Deferral) -> Bool {
            self.cause = cause
            let bit: UInt8 = 1 << cause.rawValue
            guard counted & bit == 0 else { return false }
            counted |= bit
            return true
        }

        /// Marks the key as released, and charges one broadcast to its channel's budget unless `charge` is `free`.
        mutating func release(clock: BootTime) {
            waiting = false
            releasedAt = clock
            bucket?.refill(bootMilliseconds: clock)
            if charge != .free { bucket?.debit(1) }
        }

        /// When the key's interval has passed and its bucket is full again.
        func limitsResetAt(clock: BootTime, interval: Int64) -> BootTime {
            let intervalEnd = releasedAt.map { $0 + interval } ?? clock
            return bucket.map { max(intervalEnd, $0.fullAt) } ?? intervalEnd
        }
    }
}
