import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

/// The file of `--timeline`.
@Suite struct TimelineFileTests {
    private let now: Int64 = 1_790_000_000_000

    private func read(_ text: String) throws(Fault) -> TimelineFile {
        try TimelineFile(Array(text.utf8), name: "plan.json", nowMilliseconds: now)
    }

    @Test func aFileFromWindowsGivesTimesPayloadsAndPlaces() throws {
        let file = try read(
            "\u{FEFF}[\r\n" + #"{"in_s": 60, "payload": {"n": 1.0}},"# + "\r\n"
                + #"  {"payload": {}, "at_ms": 1790000120000}]"#)
        #expect(file.entries.map(\.atMilliseconds) == [now + 60_000, now + 120_000])
        #expect(file.entries[0].payload == Array(#"{"n": 1.0}"#.utf8))
        #expect(file.location(of: 1, inEntry: 1).description == "3:16")
        #expect(try read("[]").entries.isEmpty)
    }

    @Test func wholeNumbersMayHaveADecimalPoint() throws {
        let file = try read(#"[{"in_s":600.0,"payload":{}},{"at_ms":1.7900009E12,"payload":{}}]"#)
        #expect(file.entries.map(\.atMilliseconds) == [now + 600_000, now + 900_000])
    }

    @Test func anEntryKeepsItsAlertID() throws {
        let file = try read(#"[{"in_s":1,"alert_id":"soon","payload":{}},{"in_s":2,"alert_id":7,"payload":{}}]"#)
        #expect(file.entries.map(\.alertID) == ["soon", "7"])
    }

    @Test(arguments: [
        (#"[{"in_s":0.5,"payload":{}}]"#, "or a fraction"),
        (#"[{"at_ms":1790000060000.5,"payload":{}}]"#, "without a decimal point"),
        ("", "plan.json:1:1"), ("[{},]", "remove the trailing comma"), (#"{"aps":{}}"#, "expected an array"),
        (#"[{"in_s":"10m","payload":{}}]"#, "timeline[0].in_s: must be a whole number"),
        (#"[{"in_s":1,"at_ms":1,"payload":{}}]"#, "cannot be combined"),
        (#"[{"at_ms":1790000060,"payload":{}}]"#, "looks like seconds"),
        (#"[{"in_s":2,"payload":{}},{"in_s":1,"payload":{}}]"#, "timeline[1].at_ms: must be later"),
    ])
    func aMistakeIsNamed(text: String, expected: String) {
        let fault = #expect(throws: Fault.self) { try read(text) }
        #expect(fault?.description.contains(expected) == true)
    }
}
