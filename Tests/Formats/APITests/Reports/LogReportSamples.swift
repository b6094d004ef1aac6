import CarillonAPI

/// The fields of each report about the event log, in the order in which nodes write them.
enum LogReportSamples {
    static let all: [ReportSample] = [
        ReportSample(LogCount.self, logCount),
        ReportSample(LogLoss.self, #""since_ms":4, "until_ms":5"#),
        ReportSample(LogReport.self, log),
        ReportSample(LogReport.Source.self, logSource),
        ReportSample(LogReport.Gap.self, logGap),
        ReportSample(LogCause.self, logCause),
        ReportSample(LoggedEvent.self, loggedEvent),
    ]

    private static let logCount: String = """
        "hour_ms":2, \(logCause), "count":3
        """
    private static let log: String = """
        "entries":[{\(loggedEvent)}], "is_truncated":true, "hours":[{\(logCount)}], "totals":[{\(logCount)}],
        "nodes":[{\(logSource)}], "missing":[{\(logGap)}], "cursor":"s2"
        """
    private static let logSource: String = """
        "name":"s2", "is_on_disk":true, "last_number":3, "losses":[{"since_ms":4, "until_ms":5}]
        """
    private static let logGap: String = """
        "name":"s2", "reason":"s3"
        """
    private static let logCause: String = """
        "kind":"refused", "producer":"s2", "app":"s3", "request":"s4", "reason":"s5", "detail":"s6"
        """
    private static let loggedEvent: String = """
        "at_ms":2, "node":"s3", "number":4, \(logCause), "count":5, "activity":"s6", "channel":"s7", "user":"s8",
        "about":"s9", "order":"after-accepted"
        """
}
