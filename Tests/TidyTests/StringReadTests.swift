import Testing

/// The console and the CLI read reports through `TypedReport`, so that the compiler finds a misspelled field.
@Suite struct StringReadTests {
    /// Most of the rest read users' payloads, HTTP headers and variables, or pass JSON on unchanged.
    private static let ceiling: Int = 70
    private static let readers: Set<String?> = ["Node", "Overview", "Pages", "Web", "carillon"]

    /// Counts the subscripts that begin with a string literal.
    private func reads(in line: String) -> Int {
        let bytes: [UInt8] = Array(line.utf8)
        return bytes.indices.dropFirst().dropLast().count { index in
            guard bytes[index] == UInt8(ascii: "["), bytes[index + 1] == UInt8(ascii: "\"") else { return false }
            return !" ([{:!\"".utf8.contains(bytes[index - 1])
        }
    }

    @Test func subscriptsCountAndLiteralsDoNot() {
        #expect(reads(in: #"status["cluster"]?["name"] ?? $0["node"]"#) == 3)
        #expect(reads(in: #"show(["a"], json: [["b": 1]], status.shards[.total])"#) == 0)
    }

    @Test func readsByStringStayFew() {
        let files: [SourceFile] = Repository.files.filter { $0.isSource && Self.readers.contains($0.target) }
        let count: Int = files.flatMap(\.lines).map(reads).reduce(0, +)
        #expect((1...Self.ceiling).contains(count), "add the field to the report's type instead")
    }
}
