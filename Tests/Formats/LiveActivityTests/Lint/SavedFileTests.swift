import Codes
import LiveActivity
import Testing

/// Payloads, schemas and Swift source after a trip through Windows or a web page.
@Suite struct SavedFileTests {
    private func variants(_ text: String) -> [[UInt8]] {
        let windows = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
        return [Array(windows.utf8), windows.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }]
    }

    @Test func schemasReadTheSame() throws {
        let expected = try SchemaSet(reading: Array(LintRule.exampleSchema.utf8), place: "")
        for bytes in variants(LintRule.exampleSchema) { #expect(try SchemaSet(reading: bytes, place: "") == expected) }
    }

    @Test func sourcesReadTheSame() {
        let text = "struct A: ActivityAttributes {\n struct ContentState {\n var größe = 1 \n}\n}"
        for bytes in variants(text) + variants(text.replacing(" ", with: "\u{A0}")) {
            let reading = SwiftSource.read([.init(name: "A.swift", bytes: bytes)])
            #expect(reading.schemas.first?.contentState == [.init("größe", .integer(.int))])
        }
        let latin = SwiftSource.read([.init(name: "A.swift", bytes: text.utf16.map { UInt8($0) })])
        #expect(latin.faults.first?.detail.contains("not UTF-8") == true)
    }

    @Test(arguments: [
        ("\u{FEFF}{}", "byte order mark"), ("{\0}\0", "UTF-16"), ("{“aps”:1}", "typographic quote"),
        ("{\u{A0}}", "non-breaking"), ("[−1]", "dash"), ("[1,\n]", "trailing comma"), ("{} // a", "comments"),
        ("{'a':1}", "double quotes"), ("[NaN]", "NaN"), ("{}\n{}", "several"),
    ])
    func aRejectedPayloadNamesTheCause(_ text: String, _ cause: String) {
        let report = PayloadInspector().inspect(Array(text.utf8).span, as: .device, nowMilliseconds: 0)
        #expect(report.firstError?.detail.contains(cause) == true)
    }
}
