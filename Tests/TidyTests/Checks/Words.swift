extension Check {
    static let bannedCalls = Check(
        "dangerous words in Sources have their reason on the same line",
        applies: { $0.isSource },
        find: { file in
            let banned = ["try!", "as!", "fatalError(", "@unchecked Sendable", "nonisolated(unsafe)"]
            return file.code.enumerated().flatMap { index, code in
                // A reason is a comment behind the code: in the blanked line nothing is left of it.
                let isJustified = file.lines[index].contains(" // ") && code.contains { !$0.isWhitespace }
                return isJustified
                    ? []
                    : banned.filter { occurs($0, in: code) }.map {
                        Violation(file, line: index + 1, "\($0) without a reason")
                    }
            }
                + file.code.enumerated().filter { imported($0.element) == "Synchronization" }.map {
                    Violation(file, line: $0.offset + 1, "use Loops.Lock instead of Synchronization")
                }
        },
        bad: [
            SourceFile("Sources/Formats/Wire/Key.swift", "let x = try! f()"),
            SourceFile("Sources/Formats/Wire/Key.swift", "let x = y as! Z"),
            SourceFile("Sources/Formats/Wire/Key.swift", "fatalError()"),
            SourceFile("Sources/Formats/Wire/Key.swift", "final class A: @unchecked Sendable {}"),
            SourceFile("Sources/Formats/Wire/Key.swift", "// a reason\nnonisolated(unsafe) var x = 1"),
            SourceFile("Sources/Formats/Wire/Key.swift", "internal import Synchronization // reason"),
            SourceFile("Sources/Formats/Wire/Key.swift", "let url = \"http://x\"; fatalError(url)"),
        ],
        good: [
            SourceFile(
                "Sources/Formats/Wire/Key.swift",
                "final class A: @unchecked Sendable {  // the value is behind a mutex\n}"),
            SourceFile("Sources/Formats/Wire/Key.swift", "// never fatalError( here\nlet text = \"try! it\""),
            SourceFile("Sources/Formats/Wire/Key.swift", "let canvas = x as Z; let entry = retry != 1"),
            SourceFile("Tests/Formats/WireTests/KeyTests.swift", "let x = y as! Z"),
        ])

    /// The iOS kit is exempt: it is not linked into the server.
    static let foundation = Check(
        "of Foundation, source files import only FoundationEssentials",
        applies: { $0.isSource && $0.target != "CarillonKit" },
        find: { file in
            file.code.indices.filter { index in
                let module = imported(file.code[index]) ?? ""
                return module.hasPrefix("Foundation") && module != "FoundationEssentials"
            }.map { Violation(file, line: $0 + 1, "Foundation links 38 MB of ICU; import FoundationEssentials") }
        },
        bad: [
            SourceFile("Sources/Server/Node/Node.swift", "import Foundation\n"),
            SourceFile("Sources/Server/Node/Node.swift", "internal import FoundationNetworking\n"),
            SourceFile("Sources/Server/Node/Node.swift", "@preconcurrency public import struct Foundation.URL\n"),
        ],
        good: [
            SourceFile("Sources/Server/Node/Node.swift", "// import Foundation\n"),
            SourceFile("Sources/Server/Node/Node.swift", "internal import FoundationEssentials\n"),
        ])

    /// A file can reach these only if it imports FoundationEssentials itself.
    static let purity = Check(
        "pure modules use no clock, file or random UUID",
        applies: { $0.isSource && ImportTable.pureTargets.contains($0.target ?? "") },
        find: { file in
            guard file.code.contains(where: { imported($0) == "FoundationEssentials" }) else { return [Violation]() }
            let impure = [
                "Date()", "Date.now", "timeIntervalSinceNow", "Calendar.current", "TimeZone.current", "Locale.current",
                "UUID()", "FileManager", "ProcessInfo", "Data(contentsOf:", "String(contentsOf", ".write(to",
            ]
            return file.code.enumerated().flatMap { index, code in
                impure.filter { occurs($0, in: code) }.map { Violation(file, line: index + 1, "\($0) is not pure") }
            }
        },
        bad: [
            SourceFile("Sources/Formats/Wire/Key.swift", "import FoundationEssentials\nlet now = Date()"),
            SourceFile("Sources/Formats/Wire/Key.swift", "import FoundationEssentials\nlet id = UUID()"),
            SourceFile("Sources/Formats/Wire/Key.swift", "import FoundationEssentials\ntry data.write(to: url)"),
        ],
        good: [
            SourceFile("Sources/Formats/Wire/Key.swift", "import FoundationEssentials\nlet id = UUID(uuidString: a)"),
            SourceFile("Sources/Server/Node/Node.swift", "import FoundationEssentials\nlet id = UUID()"),
        ])

    static let printing = Check(
        "only the executable prints",
        applies: { $0.isSource && $0.target != "carillon" },
        find: { file in
            file.code.indices.filter { index in
                ["print(", "debugPrint(", "dump("].contains { word in
                    occurs(word, in: file.code[index]) && !file.code[index].contains("func " + word)
                }
            }.map { Violation(file, line: $0 + 1, "use the Logger or return the text") }
        },
        bad: [
            SourceFile("Sources/Server/Node/Node.swift", "    print(x)"),
            SourceFile("Sources/Formats/Wire/Key.swift", "dump(x)"),
        ],
        good: [
            SourceFile("Sources/CLI/carillon/Run.swift", "print(x)"),
            SourceFile("Sources/CLI/Terminal/Help.swift", "let text = fingerprint(x)"),
        ])

    static let sleeping = Check(
        "tests wait for conditions, never for time",
        applies: { $0.isTest },
        find: { file in
            file.code.indices.filter { index in
                ["Task.sleep", "usleep(", "nanosleep(", "sleep("].contains { occurs($0, in: file.code[index]) }
            }.map { Violation(file, line: $0 + 1, "wait for the condition with a bounded deadline") }
        },
        bad: [
            SourceFile("Tests/Server/NodeTests/A.swift", "try await Task.sleep(for: .seconds(1))"),
            SourceFile("Tests/Server/NodeTests/A.swift", "usleep(10)"),
            SourceFile("Tests/Server/NodeTests/A.swift", "    sleep(1)"),
        ],
        good: [SourceFile("Tests/Server/NodeTests/A.swift", "// sleep(1)\nlet asleep = oversleep(1)")])

    static let leftovers = Check(
        "nothing is left to do",
        applies: {
            $0.isSwift || $0.path.hasPrefix("Docs/") || $0.path.hasPrefix("Deploy/") || $0.path.hasPrefix("Sources/")
                || $0.path.hasPrefix("Tests/Scripts/")
        },
        find: { file in
            let words = ["TO" + "DO", "FIX" + "ME"]
            return file.lines.enumerated().flatMap { index, line in
                words.filter { occurs($0, in: line, after: true) }.map {
                    Violation(file, line: index + 1, "\($0) left behind")
                }
            }
        },
        bad: [
            SourceFile("Sources/Formats/Wire/Key.swift", "// TO" + "DO: more"),
            SourceFile("Docs/A.md", "FIX" + "ME later"),
        ],
        good: [SourceFile("Sources/Formats/Wire/Key.swift", "let toDo = fixMe")])

    static let pureCores = Check(
        "pure targets know no clock and no global randomness",
        applies: { $0.isSource && ImportTable.pureTargets.contains($0.target ?? "") },
        find: { file in
            let banned = [
                ".random(", ".shuffled()", ".shuffle()", ".randomElement()", "SystemRandomNumberGenerator",
                "ContinuousClock", "SuspendingClock", "Task.detached", "Task {", "@MainActor",
            ]
            return file.code.enumerated().flatMap { index, line in
                banned.filter { line.contains($0) }.map { Violation(file, line: index + 1, "\($0) in a pure target") }
            }
        },
        bad: [
            SourceFile("Sources/Core/Cluster/A.swift", "let x = Int.random(in: 0..<3)"),
            SourceFile("Sources/Core/Delivery/A.swift", "let now = ContinuousClock().now"),
        ],
        good: [
            SourceFile("Sources/Server/Node/A.swift", "let now = ContinuousClock().now"),
            SourceFile("Sources/Core/Cluster/A.swift", "let x = random.next() // not Int.random(in:)"),
        ])

    /// Whether `word` occurs in `line` and no longer name ends (or, with `after`, goes on) there.
    static func occurs(_ word: String, in line: String, after: Bool = false) -> Bool {
        var rest = line[...]
        while let range = rest.firstRange(of: word) {
            let before = range.lowerBound > line.startIndex ? line[line.index(before: range.lowerBound)] : " "
            let next = range.upperBound < line.endIndex ? line[range.upperBound] : " "
            let isName: (Character) -> Bool = { $0.isLetter || $0.isNumber || $0 == "_" }
            let begins = !isName(before) || !isName(word.first ?? " ")
            if begins && !(after && isName(next)) { return true }
            rest = line[range.upperBound...]
        }
        return false
    }

    /// The module that a line imports.
    static func imported(_ line: String) -> String? {
        let words = line.split(separator: " ")
        guard let keyword = words.firstIndex(of: "import") else { return nil }
        let accepted: Set<Substring> = ["public", "internal", "private", "fileprivate", "package"]
        guard words[..<keyword].allSatisfy({ accepted.contains($0) || $0.hasPrefix("@") }) else { return nil }
        let kinds: Set<Substring> = ["struct", "class", "enum", "func", "protocol", "let", "var", "typealias"]
        let name = words[(keyword + 1)...].first { !kinds.contains($0) }
        return name?.split(separator: ".").first.map { String($0.prefix { $0.isLetter || $0.isNumber || $0 == "_" }) }
    }
}
