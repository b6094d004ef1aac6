/// Where a *future* stands: a scheduled start, a scheduled update or end, or a timeline entry. An event that was due
/// when it was accepted begins as `published`.
///
/// Only `after` changes a state. Rows do not store it: `EventRecord.state` and `StoredTimeline.Result.state` convert.
package enum FutureState: Hashable, Sendable {
    /// It is acknowledged, and nothing has been sent for it.
    case pending
    case published
    /// A newer state came before it was published.
    case replaced
    /// It was withdrawn before its time.
    case cancelled
    /// A recovery has dropped it, and it may or may not have been sent. It is reported, and may be published again.
    case lost
    /// It is never sent again, even to new subscribers or by later owners, and nobody needs to be told.
    case retired

    package enum Event: Sendable {
        case sent
        /// A later entry is due too, or the producer has published a newer state.
        case overtaken
        case cancelled
        /// It must not be sent any more, for example because its producer has lost the right to.
        case closed
        /// `DataLoss.affects` it.
        case recovered
        /// It was taken for published, but a recovery shows that it did not reach every device.
        case foundUnsent
        /// The producer has published a replacement for it.
        case publishedAgain
    }

    /// Whether it can still be sent.
    package var isOpen: Bool { self == .pending || self == .published }

    package func after(_ event: Event) -> FutureState {
        switch event {
        case .sent: self == .pending ? .published : self
        case .overtaken: self == .pending ? .replaced : self
        case .cancelled: .cancelled
        case .closed: isOpen ? .retired : self
        case .recovered: self == .pending ? .lost : after(.closed)
        case .foundUnsent: self == .cancelled ? self : .lost
        case .publishedAgain: self == .lost ? .retired : self
        }
    }
}
