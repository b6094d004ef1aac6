import LiveActivity

/// Payloads are judged with and without the app's types; what is good gets its timestamp.
extension Decoder {
    private static let now: Int64 = 1_800_000_000_000

    private static let linters: [PayloadLinter] = {
        let text = #"""
            {"format":1,"types":{"MatchAttributes":{"attributes":{"home":"String","away":"String?"},"contentState":{
            "score":"String","runs":"Int","phase":{"enum":["first","second"]},"overs":"Double?","start":"Date?",
            "players":"[String]?","by":"[String: Int]?","last":{"cases?":{"wicket":{"who":"String"},"none":{}}},
            "window":"ClosedRange<Int>?","id":"UUID?","picture":"URL?","raw":"Data?"},"monotone":"runs"}}}
            """#
        let schemas = try? SchemaSet(reading: Array(text.utf8), place: "schema.json")
        precondition(schemas != nil, "the schema of this test")
        return [PayloadLinter(), PayloadLinter(inspector: PayloadInspector(), schemas: schemas)]
    }()

    static let payload = Decoder("payload") { bytes in
        for linter in linters {
            for kind in RequestKind.allCases {
                let report = linter.lint(
                    bytes.span, as: kind, nowMilliseconds: now,
                    history: SentHistory(lastTimestampSeconds: now / 1000, attributesBytes: 100))
                for finding in report.findings { _ = JSONLocation(of: finding.offset, in: bytes.span) }
                if let complaint = complaint(about: report, bytes) { return complaint }
            }
        }
        return nil
    }

    private static func complaint(about report: PayloadReport, _ bytes: [UInt8]) -> String? {
        guard let layout = report.layout else { return nil }
        for quiet in [false, true] {
            var output: [UInt8] = []
            let isDone = layout.render(bytes.span, stampSeconds: now / 1000, quiet: quiet, into: &output)
            guard isDone, JSONScanner.validate(output.span) == nil else { return "no JSON with its stamp" }
            let size = layout.renderedBytes(payloadBytes: bytes.count, stampSeconds: now / 1000, quiet: quiet)
            guard size == output.count else { return "another size than announced" }
            let timestamp = (try? JSONValue(parsing: output.span))?["aps"]?["timestamp"]?.integer
            guard timestamp == now / 1000 else { return "the stamp is not where phones read it" }
        }
        return nil
    }
}
