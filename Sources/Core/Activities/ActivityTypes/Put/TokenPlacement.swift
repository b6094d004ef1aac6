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

    /// For how long a token waits for its run: as long as iOS lets its card live. No other run can take it, and there
    /// is no state for its end, without which an iPhone may keep the card anyway.
    package static let waitMilliseconds: Int64 = 8 * 3_600_000

    package var instance: UInt32 { if case .join(let instance) = self { instance } else { Self.noInstance } }
    package var wait: Wait? { if case .wait(let wait) = self { wait } else { nil } }
}
