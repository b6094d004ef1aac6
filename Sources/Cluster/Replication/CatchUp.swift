import Delivery

/// Destinations that are to be sent a record that others have been sent already.
struct CatchUp: Sendable {
    struct Target: Sendable {
        var destination: Destination
        /// Whether to leave out the alert.
        var isQuiet: Bool
        /// Its outcome counts for the event; a newly registered token's does not.
        var isCounted: Bool

        /// A destination that only needs the state: it gets no alert, and its outcome does not count for the event.
        static func stateOnly(_ destination: Destination) -> Target {
            Target(destination: destination, isQuiet: true, isCounted: false)
        }
    }

    /// The destinations that wait for one record.
    struct Queue: Sendable {
        var targets: [Target] = []
        /// The version that a lane found too old: it needs a fresh stamp whatever the clock of this thread says.
        var staleSequence: UInt64 = 0
        /// Whether the record goes to every destination, as after a restart.
        var isForAll = false

        var isEmpty: Bool { !isForAll && targets.isEmpty }
        /// How many of the targets count for the event.
        var counted: Int { targets.count { $0.isCounted } }

        /// Adds a target. `stale` is a version that must not be offered to it again.
        mutating func add(_ target: Target, stale: UInt64? = nil) {
            targets.append(target)
            if let stale { staleSequence = stale }
        }

        /// Removes a destination, and returns how often it counted for the event.
        mutating func remove(_ destination: Destination) -> Int {
            let counted = targets.count { $0.destination == destination && $0.isCounted }
            targets.removeAll { $0.destination == destination }
            return counted
        }

        /// Removes all destinations. A stale version stays stale.
        mutating func clear() {
            targets = []
            isForAll = false
        }

        /// Clears the queue, and returns what it held.
        mutating func take() -> Queue {
            defer { clear() }
            return self
        }
    }

    var newest = Queue()
    var important = Queue()

    var wantsImportant: Bool { !important.isEmpty }
    var isEmpty: Bool { newest.isEmpty && important.isEmpty }

    /// Lets the newest record's destinations follow it to the place beside the newest.
    mutating func moveNewestAside(keepingUncounted: Bool) {
        important = newest.take()
        if !keepingUncounted { important.targets.removeAll { !$0.isCounted } }
    }
}
