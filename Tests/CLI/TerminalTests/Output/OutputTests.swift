import CLinux
import Codes
import LiveActivity
import Testing

@testable import CarillonTerminal

@Suite struct OutputTests {
    @Test(
        arguments: [
            (true, [:], false, true), (false, [:], false, false), (true, ["NO_COLOR": "1"], false, false),
            (true, ["NO_COLOR": ""], false, true), (true, ["TERM": "dumb"], false, false), (true, [:], true, false),
        ] as [(Bool, [String: String], Bool, Bool)])
    func colorPolicy(terminal: Bool, environment: [String: String], noColor: Bool, isOn: Bool) {
        #expect(ColorPolicy.isOn(terminal: terminal, environment: environment, noColor: noColor) == isOn)
    }

    @Test func jsonForATerminalHasEscapesForItsControlCharacters() {
        let text = "{\r\n\t\"a\":\"é\u{9B}2J\u{202E}\"}"
        #expect(Printable.json(text) == "{ \n\t" + #""a":"é\u009b2J\u202e"}"#)
    }

    @Test func jsonKeepsItsOrder() {
        let value: JSONValue = [
            "b": 1, "a": [true, nil, 0.5, "x\"y"], "empty": [:], "none": [], "odd": .decimal(.infinity),
        ]
        #expect(value.line == #"{"b":1,"a":[true,null,0.5,"x\"y"],"empty":{},"none":[],"odd":null}"#)
        #expect(
            (["a": [1, ["b": "c"]], "d": []] as JSONValue).pretty == """
                {
                  "a": [
                    1,
                    {
                      "b": "c"
                    }
                  ],
                  "d": []
                }
                """)
    }

    @Test func humanisedNumbers() {
        #expect(Humanized.count(0) == "0")
        #expect(Humanized.count(-1_234_567) == "-1,234,567")
        #expect(Humanized.count(UInt64.max) == "18,446,744,073,709,551,615")
        #expect(Humanized.bytes(1023) == "1023 B")
        #expect(Humanized.bytes(4096) == "4.0 KiB")
        #expect(Humanized.bytes(.max) == "8388608.0 TiB")
        #expect(Humanized.rate(12.34) == "12.3/s")
        #expect(Humanized.rate(12_345.6) == "12,346/s")
        #expect(Humanized.rate(.nan) == "-")
        #expect(Humanized.fixed(-0.04, 1) == "0.0")
        #expect(Humanized.fixed(2.5, 0) == "3")
    }

    @Test(
        arguments: [
            (0, "0 ns"), (999, "999 ns"), (12_345, "12.3 µs"), (999_999, "1000 µs"), (4_560_000, "4.56 ms"),
            (1_230_000_000, "1.23 s"), (125_000_000_000, "2m 05s"), (11_520_000_000_000, "3h 12m"),
            (187_200_000_000_000, "2d 4h"), (-1_500, "-1.50 µs"),
        ] as [(Int64, String)])
    func durations(nanoseconds: Int64, text: String) {
        #expect(Humanized.duration(nanoseconds: nanoseconds) == text)
    }

    @Test func extremeDurationsDoNotTrap() {
        #expect(Humanized.duration(nanoseconds: .min).hasPrefix("-"))
        #expect(Humanized.duration(milliseconds: .max).hasSuffix("h"))
    }

    @Test func dataAndTalkGoToDifferentStreams() throws {
        var (data, talk): ([Int32], [Int32]) = ([0, 0], [0, 0])
        try #require(pipe(&data) == 0 && pipe(&talk) == 0)
        let console = Console(format: .json, environment: [:], output: data[1], diagnostics: talk[1])
        console.show(Table([.text("NAME")]), json: ["name": "n1"])
        console.say("working")
        #expect(console.fail(Fault(.noSuchCommand, "unknown command 'a\u{1B}'")) == .usage)
        close(data[1])
        close(talk[1])
        let (output, diagnostics) = (text(data[0]), text(talk[0]))
        #expect(output == "{\n  \"name\": \"n1\"\n}\n")
        #expect(diagnostics.hasPrefix("working\n" + #"{"severity":"error","code":"CRL-U100","#))
        #expect(diagnostics.hasSuffix(#"'a\u001b' (CRL-U100 no-such-command). See carillon --help."}"# + "\n"))
        #expect(!console.isTerminal)
    }

    private func text(_ descriptor: Int32) -> String {
        defer { close(descriptor) }
        let bytes = try? Descriptor.readAll(descriptor, bytesMax: 10_000, name: "pipe").get()
        return String(decoding: bytes ?? [], as: UTF8.self)
    }
}
