internal import Wire

/// How a node has gone down or come up. Raw values are the reasons in the event log.
package enum NodeChange: String, CaseIterable, Sendable {
    case started
    case stopped
    case silent = "not-responding"
    case restarted
    case reconnected

    /// The producer of these entries.
    package static let producer: String = "@nodes"

    var isDown: Bool { self == .stopped || self == .silent }
}

extension LoggedEvent {
    /// The entry for a change of `node`, as `observer` has seen it.
    ///
    /// Its kind is `admin`. Older nodes and commands would read an unknown kind as `accepted`, and count it as an
    /// event.
    package init(_ change: NodeChange, of node: String, seenBy observer: String, at time: Int64) {
        let subject = RequestSubject(command: change.isDown ? "node down" : "node up")
        self.init(.admin, of: subject, by: NodeChange.producer, at: time)
        cause.reason = change.rawValue
        cause.detail = observer == node ? "" : "seen by \(observer)"
        about = node
    }
}
