/// Which target may import which, as `Package.swift` declares it and Docs/Internals/Architecture.md draws it.
struct ImportTable: Sendable {
    /// Import nothing but each other and FoundationEssentials.
    static let pureTargets: Set<String> = [
        "Codes", "LiveActivity", "Wire", "API", "Cluster", "Delivery", "Gateway", "SimulatedAPNs", "Overview",
        "Pages", "Randomness", "CoreTypes", "Membership", "Consensus", "Replication", "Coordination", "ActivityTypes",
        "Channels", "Rows", "Devices", "Keys", "Events", "Cards", "Operations", "Transfer", "Owner",
        "Primitives", "DeviceCSV", "SimulatedFCM", "Pipeline",
    ]

    /// The kinds of targets, from the inside out; a target imports its own layer and those within.
    static let kinds = [
        "pure": 0, "service": 1, "shell": 2, "double": 2, "library": 2, "composition": 3, "executable": 4,
    ]

    /// Target → layer, from the table of Docs/Internals/Architecture.md.
    let layers: [String: Int]
    /// Target → its declared dependencies.
    let dependencies: [String: Set<String>]

    /// Reads the calls `module("Name", ["A", "B"])`, the executable's declaration, and the rows
    /// `| `KeyState` | kind | … |`.
    init(manifest: String, architecture: String) {
        var layers: [String: Int] = [:]
        for row in architecture.split(separator: "\n") where row.hasPrefix("| `") {
            let cells = row.split(separator: "|").map { $0.filter { $0 != " " && $0 != "`" } }
            if cells.count > 1, let layer = Self.kinds[cells[1]] { layers[cells[0]] = layer }
        }
        var dependencies: [String: Set<String>] = [:]
        for call in ["module(", "name: "] {
            for piece in manifest.split(separator: call, omittingEmptySubsequences: false).dropFirst() {
                let strings = Self.strings(String(piece.prefix(900)))
                guard let name = strings.name, layers[name] != nil else { continue }
                dependencies[name, default: []].formUnion(strings.list)
            }
        }
        (self.layers, self.dependencies) = (layers, dependencies)
    }

    /// The first string, and the strings of the first list if one follows before the next call.
    private static func strings(_ text: String) -> (name: String?, list: [String]) {
        let parts = text.split(separator: "\"", omittingEmptySubsequences: false)
        guard parts.count > 2 else { return (nil, []) }
        let rest = text.dropFirst(parts[0].count + parts[1].count + 2)
        let gap = rest.prefix { $0 != "[" }
        guard !gap.contains(")"), gap.count < 40, let end = rest[gap.endIndex...].firstIndex(of: "]") else {
            return (String(parts[1]), [])
        }
        let list = rest[rest.index(rest.startIndex, offsetBy: gap.count)..<end]
        let names = list.split(separator: "\"", omittingEmptySubsequences: false).enumerated()
            .filter { $0.offset % 2 == 1 }.map { String($0.element) }
        return (String(parts[1]), names)
    }

    /// `CarillonStorage` → `Storage`.
    func folder(of module: String) -> String {
        layers[module] == nil && module.hasPrefix("Carillon") ? String(module.dropFirst("Carillon".count)) : module
    }

    /// What is wrong with importing `module` in `target`; nil when it is right.
    func problem(importing module: String, in target: String) -> String? {
        if target == "CarillonKit" {
            return ["Foundation", "FoundationNetworking", "ActivityKit", "UIKit"].contains(module)
                ? nil : "CarillonKit may import only Foundation, ActivityKit and UIKit, not \(module)"
        }
        if module == "FoundationEssentials" { return nil }
        let isC =
            module.hasPrefix("C") && module.dropFirst().first?.isUppercase == true && layers[module] == nil
        if Self.pureTargets.contains(target) {
            return Self.pureTargets.contains(module) && declares(target, module)
                ? nil : "\(target) is pure and may not import \(module)"
        }
        guard let layer = layers[target] else { return "\(target) has no row in Docs/Internals/Architecture.md" }
        if let other = layers[module] {
            if other > layer { return "\(target) may not import \(module): arrows point inwards" }
            return declares(target, module) ? nil : "\(target) does not declare \(module) in Package.swift"
        }
        if isC { return declares(target, module) ? nil : "\(target) does not declare \(module) in Package.swift" }
        return "\(module) is no module of this package"
    }

    /// Of this repository; nil when one of the files is gone.
    static let repository: ImportTable? = Repository.file("Package.swift").flatMap { manifest in
        Repository.file("Docs/Internals/Architecture.md")
            .map { ImportTable(manifest: manifest.text, architecture: $0.text) }
    }

    /// Whether the target depends on the module, directly or through others.
    func declares(_ target: String, _ module: String) -> Bool {
        var (seen, open): (Set<String>, [String]) = ([], [target])
        while let next = open.popLast() { open += dependencies[next, default: []].filter { seen.insert($0).inserted } }
        return seen.contains(module)
    }
}

extension Check {
    private static let sampleTable = ImportTable(
        manifest: """
            module("Codes"), module("Wire", ["Codes"]), module("Loops", ["CLinux"]),
            module("HTTP2", ["Codes", "Loops", "COpenSSL"]), module(
                "Node",
                [
                    "Codes", "HTTP2",
                ]),
            .executableTarget(
                name: "carillon",
                dependencies: ["Node"])
            """,
        architecture: """
            | `Codes` | pure | Codes |
            | `Wire` | pure | Bytes |
            | `Loops` | service | Threads |
            | `HTTP2` | shell | Sessions |
            | `Node` | composition | All |
            | `carillon` | executable | Commands |
            """)

    static let importRules = importRules(ImportTable.repository)

    /// With the repository's manifest, or that of the samples.
    private static func importRules(_ table: ImportTable?) -> Check {
        Check(
            "imports follow the arrows", applies: { $0.isSource },
            find: { file in
                let isSample = file.path.hasSuffix("/Sample.swift")
                guard let table = isSample ? sampleTable : table, let target = file.target else {
                    return [Violation(file, "no manifest or target")]
                }
                return file.code.enumerated().flatMap { index, line in
                    imported(line).map { violations(file, index + 1, line, table, target, table.folder(of: $0)) } ?? []
                }
            },
            bad: [
                SourceFile("Sources/Clients/CarillonKit/Sample.swift", "import SwiftUI"),
                SourceFile("Sources/Formats/Wire/Sample.swift", "import Loops"),
                SourceFile("Sources/Formats/Wire/Sample.swift", "import Glibc"),
                SourceFile("Sources/Formats/Wire/Sample.swift", "import Dispatch"),
                SourceFile("Sources/IO/Loops/Sample.swift", "import HTTP2"),
                SourceFile("Sources/IO/HTTP2/Sample.swift", "internal import CSQLite"),
                SourceFile("Sources/IO/HTTP2/Sample.swift", "import Wire"),
                SourceFile("Sources/IO/Loops/Sample.swift", "import CLinux"),
                SourceFile("Sources/Core/New/Sample.swift", "import Codes"),
                SourceFile("Sources/IO/Loops/Sample.swift", "import NIO"),
                SourceFile("Sources/IO/HTTP2/Sample.swift", "public import COpenSSL"),
            ],
            good: [
                SourceFile("Sources/Formats/Wire/Sample.swift", "public import Codes"),
                SourceFile("Sources/IO/HTTP2/Sample.swift", "internal import COpenSSL\nimport Loops"),
                SourceFile("Sources/Server/Node/Sample.swift", "import HTTP2"),
                SourceFile("Sources/CLI/carillon/Sample.swift", "import Node"),
                SourceFile("Sources/Formats/Wire/Sample.swift", "// import Glibc"),
                SourceFile("Sources/Formats/Wire/Sample.swift", "import FoundationEssentials"),
            ])
    }

    private static func violations(
        _ file: SourceFile, _ number: Int, _ line: String, _ table: ImportTable, _ target: String, _ module: String
    ) -> [Violation] {
        var found = table.problem(importing: module, in: target).map { [Violation(file, line: number, $0)] } ?? []
        let isC = module.hasPrefix("C") && module.dropFirst().first?.isUppercase == true
        if isC && table.layers[module] == nil && !line.contains("internal import") {
            found.append(Violation(file, line: number, "C modules are imported with `internal import`"))
        }
        return found
    }
}
