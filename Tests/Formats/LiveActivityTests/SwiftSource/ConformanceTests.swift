import Foundation
import LiveActivity
import Testing

/// Compares generated schemas with `JSONDecoder` over the ways in which a type becomes `Decodable`.
@Suite struct ConformanceTests {
    private typealias S = Samples

    private static let values: [String] = {
        let simple = """
            null true 0 1 2 -1 1.5 255 256 65519 65520 1e19 1e39 1790000000 63113904000 "" "a" "x" "cafe\\u0301" [] {}
            [1] [1,2] [2,1] [0,-1] [0,10000000000000000000] ["a",1] [{"a":[]}] {"1":1} {"rawValue":"a"} {"b":{}}
            "00000000-0000-4000-8000-000000000001" {"rawValue":"00000000-0000-4000-8000-000000000001"}
            {"a":1,"b":"x"} {"a":1,"b":[1]} {"a":{},"b":{}} {"b":{},"x":1} {"start":1,"duration":2} {"a":1} {"a":[1]}
            {"a":null}
            """.split(whereSeparator: \.isWhitespace).map(String.init)
        return simple + simple.map { #"{"a":\#($0)}"# }
    }()

    private func read(_ extra: String) throws -> SwiftSource.Reading {
        let url = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "ConformanceSamples.swift")
        return SwiftSource.read([.init(name: "Samples.swift", bytes: try Array(Data(contentsOf: url)) + extra.utf8)])
    }

    /// Takes the path of a user: source, schema file, linter.
    private func compare(_ type: any Decodable.Type, isExact: Bool, warns: Bool) throws {
        let name = "\(type)"
        let reading = try read("struct A: ActivityAttributes { struct ContentState { var v: Samples.\(name) } }")
        #expect(reading.faults == [] && reading.warnings.isEmpty != warns, "\(name): \(reading.warnings)")
        let file = try SchemaSet(reading: Array(SchemaSet(reading.schemas).document.pretty.utf8), place: "")
        #expect(file.types == reading.schemas, "\(name)")
        let linter = PayloadLinter(inspector: PayloadInspector(), schemas: try file.only("A", place: ""))
        var decoded = 0
        for value in Self.values {
            let decodes = (try? JSONDecoder().decode(type, from: Data(value.utf8))) != nil
            let payload = Array(#"{"aps":{"event":"update","content-state":{"v":\#(value)}}}"#.utf8)
            let accepts = linter.lint(payload.span, as: .device, nowMilliseconds: 0).isAcceptable
            if decodes || isExact { #expect(accepts == decodes, "\(name): \(value)") }
            if decodes { decoded += 1 }
        }
        #expect(decoded > 0, "no value exercises \(name)")
    }

    @Test func aCustomDecoderMayUseSynthesizedKeys() throws {
        try compare(S.SynthesizedKeys.self, isExact: true, warns: true)
        try compare(S.OuterKeys.self, isExact: false, warns: true)
    }

    @Test func withoutAWarningTheSchemaAgreesExactly() throws {
        let types: [any Decodable.Type] = [
            S.Plain.self, S.Extended.self, S.ByProtocol.self, S.ByComposition.self, S.Tracked.self, S.Converting.self,
            S.IntegerKeys.self, S.Lazy.self, S.Base.self, S.Derived.self, S.FirstDecodable.self, S.Generic.self,
            S.RawString.self, S.RawByProtocol.self, S.RawUUID.self, S.NotRaw.self,
            S.Options.self, S.Words.self, S.Bits.self, S.Bare.self, S.Associated.self, S.InferredUUID.self,
            S.InferredText.self, S.InferredDate.self, S.InferredCase.self, S.InferredArray.self, S.InferredStruct.self,
            S.InferredExponent.self, S.Half.self, S.Single.self, S.Unsigned.self, S.Elapsed.self, S.HalfOpen.self,
            S.Interval.self, S.WideKeys.self, S.RawKeys.self, S.AliasKeys.self,
        ]
        for type in types { try compare(type, isExact: true, warns: false) }
    }

    @Test func withAWarningEverythingThatDecodesIsAccepted() throws {
        let types: [any Decodable.Type] = [
            S.Tolerant.self, S.SingleValue.self, S.ExtendedByAlias.self, S.Fallback.self, S.ProtocolDefault.self,
            S.ConstrainedDefault.self, S.Fraction.self, S.Escaped.self, S.Overloaded.self, S.Wrapped.self, S.Tree.self,
            S.RepresentableKeys.self, S.ComputedKeys.self, S.Conditional.self, S.InferredFailable.self, S.Foreign.self,
            S.GenericOptional.self,
        ]
        for type in types { try compare(type, isExact: false, warns: true) }
    }

    @Test func aStraightLineDecoderIsChecked() throws {
        try compare(S.Keyed.self, isExact: true, warns: true)
    }

    @Test func anActivityCanConformThroughAProtocol() throws {
        #expect(try read("").schemas.map(\.name) == ["Tracked"])
    }

    @Test(arguments: ["Samples.Bare", "Samples.SingleValue", "[String: Int]"])
    func aContentStateNeedNotBeAStruct(_ type: String) throws {
        let schemas = SchemaSet(try read("struct A: ActivityAttributes { typealias ContentState = \(type) }").schemas)
        #expect(try SchemaSet(reading: Array(schemas.document.line.utf8), place: "") == schemas)
        let accepts = try #require(schemas["A"]).decodesState(Array(#"{"a":{}}"#.utf8).span)
        #expect(accepts == (type != "[String: Int]"))
    }
}
