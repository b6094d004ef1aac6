import CarillonRandomness
import Codes
import Foundation
import LiveActivity
import Testing

@Suite struct SwiftSourceTests {
    private func read(_ texts: String...) -> SwiftSource.Reading {
        SwiftSource.read(
            texts.enumerated().map { SwiftSource.File(name: "F\($0.offset).swift", bytes: Array($0.element.utf8)) })
    }

    private func wrapped(_ state: String, _ rest: String = "") -> String {
        "struct A: ActivityAttributes {\n struct ContentState: Codable, Hashable {\n \(state)\n }\n}\n\(rest)"
    }

    /// The shapes of the content state of a source.
    private func shapes(_ state: String, _ rest: String = "") throws -> [Shape.Property] {
        let reading = read(wrapped(state, rest))
        #expect(reading.faults == [], "\(state)")
        return try #require(reading.schemas.first).contentState
    }

    @Test func theTypesOfCarillonKitAreKnown() throws {
        let reading = read("struct A: CarillonAttributes { struct ContentState: Codable { var a: CarillonCard } }")
        let card = Shape.structure([
            .init("activity", .string), .init("instance", .optional(.integer(.int))),
            .init("generation", .integer(.int)), .init("channel", .boolean),
        ])
        #expect(try #require(reading.schemas.first).contentState == [.init("a", card)])
    }

    @Test(
        arguments: [
            ("var a: Int", Shape.integer(.int)), ("var a: Int64 = 3", .integer(.int)),
            ("let a: UInt8", .integer(.uint8)),
            ("var a: Double?", .optional(.double)), ("var a: Bool!", .optional(.boolean)),
            ("var a = 3", .integer(.int)),
            ("var a = -3.5", .double), ("var a = \"x\"", .string), ("var a = true", .boolean),
            ("var a: [[String]]", .array(.array(.string))),
            ("var a: [String: Date]", .dictionary(keysAreIntegers: false, .date)),
            ("var a: [Int: UUID]", .dictionary(keysAreIntegers: true, .uuid)),
            ("var a: [UUID: URL]", .pairs(key: .uuid, .url)),
            ("var a: Swift.Array<Foundation.Data>", .array(.data)), ("var a: ClosedRange<Int>", .range(.integer(.int))),
            ("@available(iOS 17, *) public private(set) var a: Duration", .duration),
            ("var a: ((Int))", .integer(.int)),
            ("var a: TimeInterval", .double), ("var a: String? = nil // b", .optional(.string)),
            ("var a: Int = [1, 2]\n .reduce(0, +)", .integer(.int)), ("var a: Int = x ?? 3; ", .integer(.int)),
            ("var a: E; enum E: String, Codable { case b, c = \"d\" }", .enumeration(["b", "d"])),
            ("var a: E; enum E: Int, Codable { case b = -1, c, d = 1_000 }", .numbers([-1, 0, 1000])),
            (
                "var a: E; enum E: Codable { case b; case c(d: Int, _ e: Bool) }",
                .cases([.init("b"), .init("c", [.init("d", .integer(.int)), .init("_1", .boolean)])])
            ),
            (
                "var a: E; enum E: Codable { case b(c: Int); enum CodingKeys: String, CodingKey { case b = \"B\" }\n"
                    + "enum BCodingKeys: String, CodingKey { case c = \"C\" } }",
                .cases([.init("B", [.init("C", .integer(.int))])])
            ),
            ("var a: S; struct S: Codable { var b: Int; var c: Int { b } }", .structure([.init("b", .integer(.int))])),
            ("var a: T; typealias T = [Int]", .array(.integer(.int))),
            ("var a: Int { willSet { print(\"}\") } }", .integer(.int)),
            ("var a: Int = 5 { didSet { } }", .integer(.int)),
        ] as [(String, Shape)])
    func understood(_ state: String, _ shape: Shape) throws {
        #expect(try shapes(state) == [Shape.Property("a", shape)], "\(state)")
    }

    @Test(arguments: [
        "let a: Int = 5", "var a: Int { 3 }", "static var a = 3", "func a() { var b: Int }", "class func a() {}",
        "init(b: Int) { self.b = b }", "subscript(a: Int) -> Int { 3 }",
        "enum CodingKeys: CodingKey {}\nvar a: Int = 3",
    ])
    func notDecoded(_ state: String) throws {
        #expect(try shapes(state) == [], "\(state)")
    }

    @Test(arguments: [
        ("var a: (Int, Int)", "tuple"), ("var a: (Int) async throws -> Void", "function"),
        ("var a: Thing", "Thing is not declared"), ("var a: any P", "'any'"), ("var a: [3 of Int]", "syntax"),
        ("@Wrapped<X> var a: Int", "@Wrapped"), ("var a = f()", "annotation"), ("var (a, b) = (1, 2)", "pattern"),
        ("var a = 1\n + 0.5", "annotation"), ("var a: S; @Codable struct S { var b: Int }", "@Codable"),
        ("var a: E; enum E: String, Lenient { case b }", "adopts Lenient"),
    ])
    func anUncheckedPartLeavesTheRestChecked(_ state: String, _ reason: String) throws {
        let reading = read(wrapped(state + "\nvar n: Int"))
        #expect(reading.faults == [])
        #expect(reading.schemas.first?.contentState == [.init("n", .integer(.int))])
        let warning = try #require(reading.warnings.first)
        #expect(warning.detail.hasPrefix("ContentState.a is not checked: ") && warning.detail.contains(reason))
        #expect(warning.code == .sourceUnchecked && warning.place.hasPrefix("F0.swift:3:"))
    }

    @Test func platformConditionsAreEvaluatedForIOS() throws {
        let state = """
            #if os(macOS) || !canImport(ActivityKit)
            var a: String
            #elseif os(iOS) && !targetEnvironment(macCatalyst) // phones
            var a: Int
            #else
            var a: Bool
            #endif
            """
        #expect(try shapes(state) == [.init("a", .integer(.int))])
        #expect(read("#if FEATURE\n" + wrapped("var a: Int", "#endif")).warnings == [])
    }

    @Test func unrelatedCodeIsSkipped() throws {
        let rest = ##"func f() { _ = s.split(separator: /[("]/); _ = #/\{"/#; _ = a.reduce(1, /) / 2 }"##
        #expect(
            try shapes("var a: Int", rest + "\nprivate extension [Int] { var b: Int { 1 } }") == [
                .init("a", .integer(.int))
            ])
    }

    @Test func copiesOfATypeGiveOneSchema() {
        let same = read(wrapped("var a: Int"), wrapped("var a: Int"))
        #expect(same.schemas == read(wrapped("var a: Int")).schemas && same.warnings == [])
        let different = read(wrapped("var a: Int"), wrapped("var b: Int"))
        #expect(different.schemas.map(\.contentState) == [[]] && different.warnings.count == 1)
    }

    @Test func theProtocolOfAPushSDKMarksAnActivity() {
        let reading = read(wrapped("var a: Int").replacing("ActivityAttributes", with: "VendorLiveActivityAttributes"))
        #expect(reading.schemas.first?.contentState == [.init("a", .integer(.int))] && reading.warnings.count == 1)
    }

    @Test(arguments: [
        ("var a: [", 4, "mismatched bracket"), ("var a: Int = (3", 4, "mismatched bracket"),
        ("var a: Int /* b", 3, "unterminated comment"), ("var a = \"b", 3, "unterminated string"),
        ("enum E: String { case a = “b” }", 3, "typographic quote"),
    ])
    func namedWithItsPlace(_ state: String, _ line: Int, _ text: String) {
        let reading = read(wrapped(state))
        #expect(reading.schemas.isEmpty, "\(state)")
        let fault = reading.faults.first
        #expect(
            fault?.code == .sourceNotUnderstood && fault?.detail.contains(text) == true, "\(state): \(reading.faults)")
        #expect(fault?.place.hasPrefix("F0.swift:\(line):") == true, "\(state): \(fault?.place ?? "")")
    }

    @Test func severalFilesAndExtensionsBelongTogether() throws {
        let reading = read(
            "struct A {}\nextension A: ActivityKit.ActivityAttributes { typealias ContentState = Outer.State }",
            "extension Outer.State { enum P: String { case x } }\nenum Outer {}\n"
                + "extension Outer { struct State: Codable { var p: P } }")
        #expect(reading.faults == [])
        #expect(reading.schemas.first?.contentState == [.init("p", .enumeration(["x"]))])
    }

    @Test func sourcesWithoutTheProtocolAreSaidToBe() {
        let reading = read("struct A { var b: Int }\n#Preview { A() }\nimport X")
        #expect(reading.faults.map(\.code) == [.sourceWithoutAttributes])
        #expect(read("struct A: ActivityAttributes { var b: Int }").warnings.count == 1)
        #expect(read("}").faults.first?.place == "F0.swift:1:1")
    }

    /// A million question marks once were a million types inside each other, and the end of the process.
    @Test func optionalsOfOptionalsAreOne() throws {
        let marks = String(repeating: "?", count: 500_000)
        #expect(try shapes("var a: Int" + marks) == [.init("a", .optional(.integer(.int)))])
    }

    @Test func repeatedStructsStayFinite() {
        var text = wrapped("var a: S0")
        for index in 0..<11 {
            text += "struct S\(index) { "
            for name in 0..<8 { text += "var b\(name): S\(index + 1)\n" }
            text += "}\n"
        }
        let reading = read(text + "struct S11 { var b: Int }")
        #expect(reading.warnings.contains { $0.detail.contains("too large") })
    }

    @Test func schemaFilesSayTheSame() throws {
        let schemas = SchemaSet([try AgreementTests.schema()])
        let text = schemas.document.pretty
        #expect(try SchemaSet(reading: Array(text.utf8), place: "") == schemas)
    }

    /// Takes any bytes: pieces of a real source deleted, doubled and exchanged.
    @Test func damagedSourcesNeverTrap() throws {
        let source = try Array(Data(contentsOf: AgreementTests.source))
        var random = SplitMix64(seed: 7)
        for _ in 0..<400 {
            var bytes = source
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                let start = Int.random(in: 0..<bytes.count, using: &random)
                let end = min(bytes.count, start + Int.random(in: 1...12, using: &random))
                switch Int.random(in: 0..<3, using: &random) {
                case 0: bytes.removeSubrange(start..<end)
                case 1:
                    bytes.insert(contentsOf: bytes[start..<end], at: Int.random(in: 0...bytes.count, using: &random))
                default: bytes[start] = UInt8.random(in: 0...255, using: &random)
                }
                if bytes.isEmpty { break }
            }
            let reading = SwiftSource.read([SwiftSource.File(name: "F.swift", bytes: bytes)])
            #expect(!(reading.schemas.isEmpty && reading.faults.isEmpty))
            for schema in reading.schemas { #expect(!schema.name.isEmpty) }
        }
        for _ in 0..<300 {
            let pieces = [
                "struct A: ActivityAttributes {", "}", "(", "<", "[", "var a:", "case", "=", "\"", "#", "/*", "@", "`",
                "?", ",", "enum", "\n",
            ]
            let text = (0..<40).map { _ in pieces[Int.random(in: 0..<pieces.count, using: &random)] }.joined(
                separator: " ")
            let reading = SwiftSource.read([SwiftSource.File(name: "F.swift", bytes: Array(text.utf8))])
            #expect(!(reading.schemas.isEmpty && reading.faults.isEmpty), "\(text)")
        }
    }
}
