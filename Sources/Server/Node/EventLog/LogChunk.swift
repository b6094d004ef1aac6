internal import CarillonAPI

/// An activity that an erasure has removed, by a keyed hash of its name.
struct ErasedActivity: TypedReport, Hashable {
    /// When it was removed, in milliseconds since 1970. No two of a node have the same time, so it serves for paging.
    var time: Int64 = 0
    var pseudonym: String = ""

    mutating func code(_ fields: inout ReportCoder) {
        fields.clamped("at_ms", &time)
        fields.field("pseudonym", &pseudonym, omitting: "")
    }
}

/// An addition to a node's event log, which is one line of its file.
struct LogChunk: TypedReport, Hashable {
    var entries: [LoggedEvent] = []
    var counts: [LogCount] = []
    var erased: [ErasedActivity] = []
    var losses: [LogLoss] = []

    var isEmpty: Bool { entries.isEmpty && counts.isEmpty && erased.isEmpty }

    mutating func code(_ fields: inout ReportCoder) {
        fields.field("entries", &entries)
        fields.field("counts", &counts)
        fields.field("erased", &erased)
        fields.field("losses", &losses, omitting: [])
    }
}
