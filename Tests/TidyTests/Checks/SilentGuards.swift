extension Check {
    /// Guards in closures are left alone: mock servers skip events that way.
    static let silentGuards = Check(
        "a test does not pass by returning from `guard case`",
        applies: { $0.path.hasSuffix("Tests.swift") },
        find: { file in
            let code = file.code
            return code.indices.filter { code[$0].hasPrefix("        guard case ") }.compactMap { first in
                guard let last = code[first...].firstIndex(where: { $0.contains("else {") }) else { return nil }
                let returnsBelow = code[last].hasSuffix("{") && code.dropFirst(last + 1).first == "            return"
                guard returnsBelow || code[last].hasSuffix("else { return }") else { return nil }
                return Violation(file, line: first + 1, "a wrong case passes; call Issue.record before returning")
            }
        },
        bad: [" else { return }", "\n        else { return }", " else {\n            return\n        }"].map {
            SourceFile("Tests/Formats/WireTests/KeyTests.swift", "        guard case .a = b" + $0)
        },
        good: [
            "        guard case .a = b else {\n            Issue.record()\n            return\n        }",
            "            guard case .request = event else { return }",
        ].map { SourceFile("Tests/Formats/WireTests/KeyTests.swift", $0) })
}
