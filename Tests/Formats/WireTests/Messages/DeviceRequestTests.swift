import Codes
import Testing
import Wire

/// Device requests on the wire, and the files that users bring.
@Suite struct DeviceRequestTests {
    /// Each record as `NUMBER DEVICE`, or `NUMBER !` if it is refused.
    private func read(_ text: String, chunk: Int) -> [String] {
        var (splitter, rest, found) = (RecordSplitter(), Array(text.utf8)[...], [String]())
        while !rest.isEmpty {
            var piece = rest.prefix(chunk)
            rest = rest.dropFirst(chunk)
            while let batch = splitter.next(from: &piece, isLast: rest.isEmpty) {
                for (index, number) in batch.numbers.enumerated() {
                    let device = (try? DeviceLine(batch.lines[index] ?? []))?.device ?? [0x21]
                    found.append("\(number) \(String(decoding: device, as: UTF8.self))")
                }
            }
        }
        return found
    }

    private static let files: [(String, [String])] = [
        ("\u{FEFF}{'device':'a'}\r\n\r\n  \r\n{'device':7}", ["1 a", "4 7"]),
        ("{'device':'a'}\n\0\0\0", ["1 a", "2 !"]),
        ("{'device':'a'}\r{'device':'}\\\\'}\r", ["1 a", "2 }\\"]),
        ("[\n {'device':'a'}, null,\n\n {\n  'device':'b'\n }\n]\n", ["1 a", "2 !", "3 b"]),
        (
            "{\n 'device':'a',\n 'tokens':[\n  {'kind':'start','token':'ab'}\n ]\n}\n{\n 'device':'b'\n}",
            ["1 a", "7 b"]
        ),
        ("{'device':'a\n{'topics':['x',\nuser,device\n{'device':'b'}\n{'device'", ["1 !", "2 !", "4 b", "5 !"]),
    ]

    @Test(arguments: files) func recordsKeepTheirLineNumbers(text: String, expected: [String]) {
        for chunk in [1, 7, 1000] { #expect(read(text.replacing("'", with: "\""), chunk: chunk) == expected) }
    }

    @Test func anOverlongLineIsRefusedAlone() {
        let text = "{\"device\":\"\(String(repeating: "x", count: 400_000))\"}\n{\"device\":\"b\"}"
        #expect(read(text, chunk: 65_536) == ["1 !", "2 b"])
    }

    @Test(arguments: ["18", "18.2", "18.10", "\"18\"", "\"18.2.1\"", "\"\""]) func versions(json: String) throws {
        let line = try DeviceLine(Array(#"{"device":"d","language":null,"os_version":\#(json)}"#.utf8))
        #expect(line.traits.osVersion == json.utf8.filter { $0 != 0x22 })
        #expect(line.traits.language == nil && line.topics == nil)
    }

    @Test(arguments: [
        ("os_version", "\"iPhone16,2\""), ("os_version", "\"22C152\""), ("os_version", "\"Darwin 24.2\""),
        ("os_version", "182"), ("language", "\"de DE\""), ("topics", "\"a\""),
        ("add_topics", "[\"\"]"), ("start_token", "\"abc\""), ("ordinary_token", "\"0g\""), ("topic", "[]"),
        ("tokens", "[{\"token\":\"ab\"}]"), ("user", "\"\""),
    ])
    func aBadFieldIsNamed(name: String, json: String) {
        let fault = #expect(throws: WireFault.self) {
            try DeviceLine(Array(#"{"device":"d","\#(name)":\#(json)}"#.utf8))
        }
        #expect(fault?.field == name)
    }

    @Test(arguments: ["Version 18.2 (Build 22C152)", "iOS 18.2", "iPadOS18.2", "iPhone OS 18_2", " 18,2 ", "v18.2b3"])
    func decorationIsDropped(version: String) throws {
        for language in ["de_DE.UTF-8", "de_DE,de;q=0.9"] {
            let line = try DeviceLine(DeviceRegistration(device: "d", osVersion: version, language: language).line)
            #expect(line.traits == DeviceRegistration(device: "d", osVersion: "18.2", language: "de_DE").traits)
        }
    }

    @Test(arguments: ["os_version", "language", "activities_enabled", "frequent_updates"])
    func aBadTraitCostsNoToken(name: String) throws {
        let line = try DeviceLine(Array(#"{"device":"d","\#(name)":"?","start_token":"ab","topics":[]}"#.utf8))
        #expect(line.tokens.map(\.digits) == [Array("ab".utf8)] && line.ignored.map(\.field) == [name])
        #expect(line.topics == [])
    }

    @Test(arguments: [
        "user", "environment", "attributes_type", "usr", "cards", "start_token", "ordinary_token", "topics",
        "add_topics", "remove_topics", "topic_prefixes",
    ])
    func anyOtherBadFieldRefusesTheLine(name: String) {
        let line = Array(#"{"device":"d","\#(name)":{},"tokens":[{"kind":"start","token":"ab"}]}"#.utf8)
        let fault = #expect(throws: WireFault.self) { try DeviceLine(line) }
        #expect(fault?.field == name)
    }

    @Test func requestsSurviveForwarding() throws {
        let target = try #require(Target(app: "a", kind: .activity, name: "m", instance: 2))
        var lines = JSONLines()
        while !lines.isFull { lines.append(DeviceRegistration(device: "d\n\(lines.count)", topics: []).line) }
        let actions: [DeviceRequest.Action] = [
            .update(lines), .tokens(target, lines), .remove(ends: true), .list(topic: "t", cursor: .max, limit: 5),
            .topic("t"), .removeUpdateTokens(target, .dismissed), .removeDeviceTokens(.start, attributesType: "S"),
        ]
        for (index, action) in actions.enumerated() {
            var request = DeviceRequest(sequence: 3, app: "a", action, user: index < 2 ? "" : "u")
            request.isFromAdmin = true
            let frames = ProducerMessage.devices(request).frames()
            #expect(try ProducerMessage.decode(frames).get() == .devices(request))
            #expect(frames.allSatisfy { $0.count <= 8_000 })
        }
    }

    @Test(
        arguments: [#""devices","action":"remove""#, #""unregister","activity":"m""#],
        ["", #","user":"u","device":"""#])
    func aRemovalIsNeverWidened(command: String, fields: String) {
        let header = Array(#"{"command":\#(command),"seq":1,"app":"a"\#(fields)}"#.utf8)
        let fault = #expect(throws: WireFault.self) {
            try ProducerMessage.decode([ProducerProtocol.tag, header]).get()
        }
        #expect(fault?.code == .badField)
    }
}
