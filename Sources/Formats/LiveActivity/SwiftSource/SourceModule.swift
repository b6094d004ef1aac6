/// The declarations of all files with their extensions merged in. Resolves names and conformances.
struct SourceModule {
    /// The types around a declaration, outermost first.
    typealias Scope = [SourceType]

    /// A declaration with the types around it.
    struct Match {
        let type: SourceType
        let around: Scope
    }

    /// Everything that a type inherits from or conforms to, directly or not.
    struct Ancestry {
        var names: Set<String> = []
        /// The names that neither the files nor the system frameworks declare.
        var unknown: [String] = []
        /// The name of an adopted protocol whose extension supplies `init(from:)` or `init(rawValue:)`; nil if none
        /// does.
        var decoderSource: String?
    }

    /// For some protocols of the system and CarillonKit, the other protocols that adopting them implies.
    private static let implied: [String: [String]] = [
        "Codable": ["Decodable"], "ActivityAttributes": ["Decodable"], "OptionSet": ["RawRepresentable"],
        "CarillonAttributes": ["ActivityAttributes"],
    ]
    /// Standard protocols and types, besides those in `implied`, that an inheritance list may name without a
    /// declaration.
    private static let system: Set<String> = [
        "Decodable", "Encodable", "Hashable", "Equatable", "Comparable", "Identifiable", "Sendable", "CaseIterable",
        "RawRepresentable", "CodingKey", "CodingKeyRepresentable", "Error", "LocalizedError", "AnyObject", "NSObject",
        "CustomStringConvertible", "CustomDebugStringConvertible", "LosslessStringConvertible", "ObservableObject",
        "AppEnum", "AppEntity", "Transferable", "TimelineEntry", "Sequence", "Collection", "Strideable", "Copyable",
        "BitwiseCopyable", "Swift", "Self",
    ]

    private(set) var root: SourceType
    /// Extensions of types that the files do not declare.
    private(set) var foreign: [SourceType] = []
    private var overloads: Set<String> = []

    init(_ files: SourceType) {
        root = files
        root.types = []
        for type in files.types {
            if case .extension = type.kind { foreign.append(type) } else { root.types.append(type) }
        }
        // An extension can extend a type that a later extension declares.
        var count: Int
        repeat {
            count = foreign.count
            let waiting = foreign
            foreign = waiting.filter { !root.extend($0.extended[...], by: $0) }
        } while foreign.count < count
        for addition in foreign {
            if addition.name.hasPrefix("KeyedDecodingContainer") { overloads.formUnion(addition.decodeOverloads) }
            // In `extension A.B` with an undeclared `A`, `A` may be the app's module, so try the path without it.
            if addition.extended.count > 1, root.type(addition.extended[0]) == nil {
                _ = root.extend(addition.extended.dropFirst(), by: addition)
            }
        }
    }

    /// Whether an extension of `KeyedDecodingContainer` may take over the decoding of properties of this type.
    func overloadsDecoding(of type: TypeSpelling) -> Bool { overloads.contains("*") || overloads.contains(type.name) }

    /// The declarations that a path can mean. There are several if files or `#if` branches repeat a name.
    func lookUp(_ path: [String], _ scope: Scope) -> [Match] {
        guard let depth = scope.lastIndex(where: { $0.type(path[0]) != nil }) else { return [] }
        var matches = [Match(type: scope[depth], around: Array(scope.prefix(depth)))]
        for name in path {
            matches = matches.flatMap { (outer: Match) -> [Match] in
                outer.type.types.filter { $0.name == name }.map { Match(type: $0, around: outer.around + [outer.type]) }
            }
        }
        return matches
    }

    func ancestry(of type: SourceType, _ around: Scope) -> Ancestry {
        var ancestry = Ancestry()
        var waiting = type.parents
        while let name = waiting.popLast() {
            guard ancestry.names.insert(name).inserted else { continue }
            let declarations = lookUp([name], around).map(\.type)
            waiting += Self.implied[name] ?? []
            for parent in declarations {
                waiting += parent.parents
                guard case .protocol = parent.kind else { continue }
                if parent.constraints.contains("RawRepresentable") { waiting.append("RawRepresentable") }
                if !parent.decoders.isEmpty || parent.hasRawValueInitializer { ancestry.decoderSource = name }
            }
            guard declarations.isEmpty, Self.implied[name] == nil else { continue }
            if ValueType(named: name) != nil {
                waiting.append("RawRepresentable")
            } else if !Self.system.contains(name), !name.hasPrefix("ExpressibleBy") {
                ancestry.unknown.append(name)
            }
        }
        for addition in foreign where !addition.decoders.isEmpty && ancestry.names.contains(addition.name) {
            let required = addition.constraints.filter { root.type($0) != nil && $0 != type.name }
            if ancestry.names.isSuperset(of: required) { ancestry.decoderSource = addition.name }
        }
        return ancestry
    }
}
