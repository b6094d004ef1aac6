extension Check {
    static let vagueFunctions = Check(
        "no function is called just take, note or tell",
        applies: { $0.isSwift },
        find: { file in
            file.code.enumerated().compactMap { index, line in
                guard let name = declaredName(in: line, after: ["func"]), ["take", "note", "tell"].contains(name)
                else { return nil }
                let isReleased: Bool = releasedTakes.contains(file.path) && line.contains("public func take(into ")
                return isReleased ? nil : Violation(file, line: index + 1, "'\(name)' does not say what it does")
            }
        },
        bad: [
            SourceFile("Sources/Core/Cluster/A.swift", "    public func take(into batch: inout [Int]) {}"),
            SourceFile("Sources/IO/Loops/Mailbox.swift", "    private mutating func note<T>(_ value: T) {}"),
            SourceFile("Tests/Server/NodeTests/A.swift", "func tell() {}"),
        ],
        good: [
            SourceFile("Sources/Core/Cluster/A.swift", "func takeDue(note: Int) { due.take() }  // func take()"),
            SourceFile("Sources/IO/Loops/Mailbox.swift", "    public func take(into batch: inout [Int]) {}"),
        ])

    static let uniqueTypes = Check(
        "no two top-level types of the server have one name",
        applies: { isServer($0) },
        find: { file in
            topLevelTypes(in: file).filter { !releasedDuplicates.contains($0) }.flatMap { name in
                pathsByType[name, default: []].filter { $0 != file.path }.map {
                    Violation(file, "\(name) is also declared in \($0)")
                }
            }
        },
        bad: [
            SourceFile("Sources/Server/Node/A.swift", "struct Gateway {}"),
            SourceFile("Sources/Simulation/SimulatedAPNs/A.swift", "package final class Mailbox<T>: Sendable {}"),
        ],
        good: [
            SourceFile("Sources/Server/Node/A.swift", "extension Gateway {\n    struct Mailbox {}\n}"),
            SourceFile("Sources/Clients/CarillonKit/A.swift", "struct Gateway {}"),
        ])

    // Programs can import these functions and types, so they keep their names.
    private static let releasedTakes: Set<String> = [
        "Sources/IO/Loops/Mailbox.swift", "Sources/IO/Messaging/Names/NameResolver.swift",
    ]
    private static let releasedDuplicates: Set<String> = ["JSONText"]

    private static let pathsByType: [String: [String]] = {
        var paths: [String: [String]] = [:]
        for file in Repository.files where isServer(file) {
            for name in topLevelTypes(in: file) { paths[name, default: []].append(file.path) }
        }
        return paths
    }()

    private static func isServer(_ file: SourceFile) -> Bool {
        file.isSource && !file.path.hasPrefix("Sources/Clients/")
    }

    private static func topLevelTypes(in file: SourceFile) -> [String] {
        file.code.filter { !$0.hasPrefix(" ") && imported($0) == nil }.compactMap {
            declaredName(in: $0, after: ["struct", "class", "enum", "actor", "protocol", "typealias"])
        }
    }

    /// The identifier that follows the first of `keywords` in a line of code.
    private static func declaredName(in line: String, after keywords: [Substring]) -> String? {
        let word: Substring? = line.split(separator: " ").drop { !keywords.contains($0) }.dropFirst().first
        return word.map { String($0.prefix { $0.isLetter || $0.isNumber || $0 == "_" }) }
    }
}
