import CarillonAPI
import LiveActivity
import Testing

@testable import CarillonNode

/// Stored event logs and other nodes rely on these keys.
@Suite struct LogFieldTests {
    @Test func everyFieldIsReadAndWrittenBack() throws {
        let entries: String = #""entries":[{"at_ms":1,"number":2,"kind":"refused","count":3}]"#
        let counts: String = #""counts":[{"hour_ms":4,"kind":"refused","count":5}]"#
        let erased: String = #""erased":[{"at_ms":6,"pseudonym":"p"}]"#
        let samples: [(type: any TypedReport.Type, text: String)] = [
            (LogChunk.self, "{\(entries),\(counts),\(erased)}"), (PeerLogNews.self, "{\(erased)}"),
        ]
        for (type, text) in samples {
            let bytes: [UInt8] = Array(text.utf8)
            let written: String = type.init(json: try JSONValue(parsing: bytes.span)).json.line
            #expect(written == text)
        }
    }
}
