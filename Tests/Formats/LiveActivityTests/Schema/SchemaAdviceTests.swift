import Codes
import LiveActivity
import Testing

/// The warnings that a node gives about a state that decodes.
@Suite struct SchemaAdviceTests {
    private static let file = """
        {"types": {"A": {"attributes": {}, "contentState": {
          "timerEndDateInMilliseconds": "Double?", "started_at": "Int?", "ETA": "Int?", "x": "Double?",
          "bytesPending": "Int?", "when": "Date?", "times": "[Double]?"}}}}
        """

    /// The time is 811692800 in seconds since 2001.
    @Test(arguments: [
        (#""timerEndDateInMilliseconds":811693400.8"#, "schema-date-in-number timerEndDateInMilliseconds"),
        (#""started_at":811692000"#, "schema-date-in-number started_at"),
        (#""ETA":811699000"#, "schema-date-in-number ETA"), (#""x":811693400.25"#, "schema-date-in-number x"),
        (#""times":[1,811693400]"#, "schema-date-in-number times[1]"),
        (#""timerEndDateInMilliseconds":1790000600000,"started_at":1790000000"#, ""),
        (#""bytesPending":811693400,"when":811693400.8,"x":700000000.5"#, ""),
        (#""total":9,"y":1"#, ""), (#""startedAt":1"#, "schema-unknown-key startedAt"),
    ])
    func onlyAProbableMistakeIsReported(fields: String, expected: String) throws {
        let schemas = try SchemaSet(reading: Array(Self.file.utf8), place: "")
        var linter = PayloadLinter(inspector: PayloadInspector(), schemas: schemas)
        linter.warnsOfMisspelledKeys = true
        let payload = Array(#"{"aps":{"event":"update","content-state":{\#(fields)}}}"#.utf8)
        let report = linter.lint(payload.span, as: .device, nowMilliseconds: 1_790_000_000_000)
        let found = report.findings.map { "\($0.code.slug) \($0.path.dropFirst("aps.content-state.".count))" }
        #expect(found.joined(separator: ", ") == expected)
        #expect(report.isAcceptable)
    }
}
