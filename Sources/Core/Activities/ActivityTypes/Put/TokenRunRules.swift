/// Where a registered update token goes.
package enum TokenPlacement: Hashable, Sendable {
    /// It gets the state of this instance, or its end.
    case join(UInt32)
    /// Its card is of an earlier run or instance. It gets a silent end, and is dropped.
    case end
    /// It gets nothing until its run opens.
    case wait(Wait)

    package enum Wait: Hashable, Sendable {
        case runNotOpen
        /// A run without a name is open, so the backend may have forgotten `run` in its calls.
        case openRunUnnamed
    }

    /// The instance of the tokens that follow none. Instances count from 1, so no event reaches these.
    package static let noInstance: UInt32 = 0

    package var instance: UInt32 { if case .join(let instance) = self { instance } else { Self.noInstance } }
    package var wait: Wait? { if case .wait(let wait) = self { wait } else { nil } }
}

/// Decides where an update token goes that names its `run` (Docs/Put.md). It is pure.
package struct TokenRunRules {
    /// What is known about the token's card, apart from its run.
    package enum Origin: Hashable, Sendable {
        case unknown
        /// The token has joined this instance before. `isOfRun` says whether it named the same run then.
        case registered(in: UInt32, isOfRun: Bool)
        /// The card's attributes say that a push has started it in this instance.
        case labeled(UInt32)
        /// The newest instance has sent a start to the device, and still lacks that card's token.
        case awaited
    }

    /// For how long a token waits for its run: as long as iOS lets its card live. No other run can take it, and there
    /// is no state for its end, without which an iPhone may keep the card anyway.
    package static let waitMilliseconds: Int64 = 8 * 3_600_000

    private let runs: KnownRuns
    private let instance: UInt32
    private let isOpen: Bool
    private let endingInstance: UInt32?

    /// `instance` is the newest. `endingInstance` is an earlier one whose end is still being delivered.
    package init(runs: KnownRuns, instance: UInt32, isOpen: Bool, endingInstance: UInt32?) {
        self.runs = runs
        self.instance = instance
        self.isOpen = isOpen
        self.endingInstance = endingInstance
    }

    package func place(tokenOf run: UInt64, _ origin: Origin) -> TokenPlacement {
        switch origin {
        // An earlier instance's card stays ended, even if its run goes on.
        case .registered(let own, _) where own < instance: return own == endingInstance ? .join(own) : .end
        // A token that has joined its run stays until that run is known to be over.
        case .registered(instance, isOfRun: true) where !runs.finished.contains(run): return .join(instance)
        default: break
        }
        if runs.finished.contains(run) { return .end }
        guard runs.latest.run == run else {
            return .wait(isOpen && runs.latest == .unnamed ? .openRunUnnamed : .runNotOpen)
        }
        switch origin {
        case .labeled(let own) where own < instance: return .end
        case .labeled, .awaited, .registered(instance, _): return .join(instance)
        // The app has started this card since the end, and expects the run to go on.
        case .unknown, .registered: return runs.latest == .suspended(run) ? .wait(.runNotOpen) : .join(instance)
        }
    }

    /// Whether a new token may take the place of the one that its device has in that instance. After the first
    /// instance, the run may have had an earlier one, and an unlabeled token may be of that instance's card. The same
    /// holds if the device's card has been started again (`isRestarted`).
    package static func mayReplace(in placement: TokenPlacement, _ origin: Origin, isRestarted: Bool = false) -> Bool {
        guard case .join(let instance) = placement else { return false }
        return instance == 1 && !isRestarted || origin == .labeled(instance)
    }
}
