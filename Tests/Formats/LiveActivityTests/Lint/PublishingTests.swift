import Codes
import LiveActivity
import Testing

/// Warnings go back to the publisher, so correct payloads must have none.
@Suite struct PublishingTests {
    private func lint(_ text: String, as kind: RequestKind = .device, schemas: SchemaSet? = nil) -> PayloadReport {
        PayloadLinter(inspector: PayloadInspector(), schemas: schemas).lint(
            Array(text.utf8).span, as: kind, nowMilliseconds: 1_790_000_000_000,
            history: SentHistory(lastTimestampSeconds: 1_790_000_000))
    }

    private func update(_ fields: String, state: String = "{}") -> String {
        #"{"timestamp":1,"aps":{"event":"update","content-state":\#(state),\#(fields)}}"#
    }

    @Test(arguments: ["1790000000000", "5", "1890000000.5", #""2026-09-21""#, #""""#, "null", #"{"a":[1]}"#])
    func anyTimestampIsReplaced(_ value: String) throws {
        let payload = update(#""timestamp":\#(value)"#)
        let report = lint(payload)
        #expect(report.findings == [])
        var sent: [UInt8] = []
        _ = try #require(report.layout).render(Array(payload.utf8).span, stampSeconds: 7, quiet: false, into: &sent)
        #expect(String(decoding: sent, as: UTF8.self) == update(#""timestamp":7"#))
    }

    @Test func keysOfOrdinaryNotificationsGiveNoWarning() {
        let start = """
            {"link":"app://ride/1","aps":{"event":"start","attributes-type":"A","attributes":{},"content-state":{},
            "alert":{"title":"t"},"sound":"default","badge":1,"thread-id":"r","interruption-level":"time-sensitive"}}
            """
        #expect(lint(start, as: .start).findings == [])
        #expect(lint(update(#""interruption-level":"active""#)).findings == [])
        #expect(lint(update(#""content-available":1"#)).worst == .info)
    }

    @Test func aMisspelledKeyGetsItsSpelling() {
        let report = lint(update(#""dismissal_date":1"#))
        #expect(report.worst == .warning && report.findings[0].detail.hasSuffix("dismissal-date"))
    }

    @Test func anUpdateThatFitsNoneOfSeveralTypesIsAcceptedWithAWarning() throws {
        let schemas = SchemaSet([
            ActivitySchema(name: "Ride", contentState: [.init("eta", .date), .init("stops", .array(.date))]),
            ActivitySchema(name: "Order", contentState: [.init("steps", .array(.date))]),
        ])
        func report(_ state: String) -> PayloadReport {
            lint(update(#""relevance-score":1"#, state: state), schemas: schemas)
        }
        #expect(report(#"{"steps":[]}"#).findings.isEmpty && report(#"{"eta":1,"stops":[]}"#).findings.isEmpty)
        let misfit = report(#"{"note":"x"}"#)
        #expect(misfit.isAcceptable && misfit.layout != nil && misfit.findings.map(\.code) == [.fitsNoType])
        let detail = try #require(misfit.findings.first).detail
        #expect(detail.contains("For Order: ") && detail.contains("steps") && detail.contains("`attributes_types`"))
    }

    @Test func warningsCannotHideASchemaError() {
        let schemas = SchemaSet([ActivitySchema(name: "A", contentState: [.init("a", .array(.date))])])
        let keys = (0..<40).map { #""k\#($0)":1"# }.joined(separator: ",")
        let state = #"{"a":[\#(String(repeating: "1790000000,", count: 40))true]}"#
        #expect(lint(update(keys, state: state), schemas: schemas).firstError?.code == .schemaType)
    }
}
