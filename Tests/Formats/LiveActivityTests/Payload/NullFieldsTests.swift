import Codes
import LiveActivity
import Testing

/// Null fields of `aps` are dropped with a warning.
@Suite struct NullFieldsTests {
    private func inspect(_ bytes: [UInt8]) -> PayloadReport {
        PayloadInspector().inspect(bytes.span, as: .device, nowMilliseconds: 1_790_000_000_000)
    }

    private func sent(_ fields: [String], separator: String, quiet: Bool) throws -> JSONValue {
        let bytes = Array(#"{"own":null,"aps":{\#(fields.joined(separator: separator))}}"#.utf8)
        let report = inspect(bytes)
        let layout = try #require(report.layout)
        let payload = report.payloadWithoutNulls ?? bytes
        var body: [UInt8] = []
        let isRendered = layout.render(payload.span, stampSeconds: 7, quiet: quiet, into: &body)
        #expect(isRendered)
        return try JSONValue(parsing: body.span)
    }

    @Test(arguments: [",", " ,\r\n\t"], [false, true])
    func thePushIsTheSameWhereverTheNullsAre(separator: String, quiet: Bool) throws {
        let kept = [#""event":"end""#, #""content-state":{"eta":null}"#, #""alert":{"title":"a"}"#]
        let nulls = [#""dismissal-date":null"#, #""relevance-score" : null"#, #""b\u0061dge":null"#]
        let expected = try sent(kept, separator: separator, quiet: quiet)
        for places in 0..<64 {
            var fields = kept
            for (index, null) in nulls.enumerated() { fields.insert(null, at: (places >> (2 * index)) & 3) }
            #expect(try sent(fields, separator: separator, quiet: quiet) == expected, "\(fields)")
        }
    }

    @Test func anAlertLosesItsNullsButNotThoseOfAList() throws {
        let alert = #""alert":{"sound":null,"title":{"loc-key":"k","loc-args":null},"body":null}"#
        let body = try sent([#""event":"end""#, alert], separator: ",", quiet: false)
        #expect(body["aps"]?["alert"]?.line == #"{"title":{"loc-key":"k"}}"#)
        let list = #"{"aps":{"event":"end","alert":{"title":{"loc-key":"k","loc-args":[null]}}}}"#
        #expect(inspect(Array(list.utf8)).firstError?.code == .alertLocShape)
    }

    @Test func aRequiredFieldThatIsNullIsMissing() {
        let report = inspect(Array(#"{"aps":{"event":"update","content-state":null}}"#.utf8))
        #expect(report.findings.map(\.code) == [.contentStateMissing, .apsNull])
    }

    @Test func otherPayloadsAreNotCopied() {
        let text = #"{"aps":{"timestamp":null,"event":"update","content-state":{"a":null}},"own":null}"#
        let report = inspect(Array(text.utf8))
        #expect(report.findings.isEmpty && report.payloadWithoutNulls == nil)
    }
}
