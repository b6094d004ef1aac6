internal import Wire

/// The results of a timeline entry which mean that the entry, or its alert, was not published.
enum EntryOmission: String, CaseIterable {
    case missed
    case notAllowed = "not_allowed"
    case noState = "no_state"
    case skipped
    case alertLate = "alert_late"
    case alertTooLarge = "alert_too_large"

    var isPublished: Bool { self == .alertLate || self == .alertTooLarge }

    /// Whether this result leaves the cards with an outdated state until a newer event is published.
    var leavesOldState: Bool { !isPublished && self != .skipped }

    /// What happened to the entry, as a phrase to follow "The timeline entry was".
    var words: String {
        switch self {
        case .missed: "due before a restore, recovery or import, and may not have been sent"
        case .notAllowed: "not published: the producer had lost its permission for this name"
        case .noState: "not published: there was no state to send"
        case .skipped: "skipped: a later entry was due too, or a newer update had come"
        case .alertLate: "published silently: the alert was over 2 minutes late"
        case .alertTooLarge: "published silently: the alert did not fit beside the latest state"
        }
    }

    var advice: String {
        switch self {
        case .missed, .noState: "Publish the current state again."
        case .notAllowed: "Check the producer's `apps` and `prefixes`, and publish the current state again."
        case .skipped, .alertLate: ""
        case .alertTooLarge: "Shorten the alert or the state."
        }
    }
}

extension TimelineView.Entry {
    /// The entry's kind as a phrase, such as `an update with an alert` or `the end`.
    var words: String { (event == "end" ? "the end" : "an update") + (hasAlert ? " with an alert" : "") }
}
