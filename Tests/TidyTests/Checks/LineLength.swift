extension Check {
    static let lineLength = Check(
        "lines have at most 120 characters",
        applies: {
            $0.isSwift || $0.path.hasSuffix(".h") || $0.path.hasSuffix(".cpp") || $0.path.hasSuffix(".c")
                || $0.path.hasSuffix(".sh")
        },
        find: { file in
            file.lines.enumerated().filter { $0.element.count > 120 }.map {
                Violation(file, line: $0.offset + 1, "\($0.element.count) characters, at most 120")
            }
        },
        bad: [SourceFile("Sources/Formats/Wire/Key.swift", "// " + String(repeating: "x", count: 118))],
        good: [SourceFile("Sources/Formats/Wire/Key.swift", "// " + String(repeating: "é", count: 117) + "\n")])
}
