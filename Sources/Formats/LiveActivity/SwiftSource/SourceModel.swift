/// A position in a source file.
struct SourcePlace: Hashable {
    let file: Int
    let offset: Int
    /// The number of the innermost enclosing `#if` branch that only some builds compile; 0 if there is none.
    var branch: Int = 0

    /// Whether this position is inside an `#if` branch that a build can omit while it still compiles `owner`.
    func isConditional(within owner: SourcePlace) -> Bool {
        branch != 0 && (branch != owner.branch || file != owner.file)
    }
}

/// A Swift type as the source writes it, before its names are resolved.
indirect enum TypeSpelling {
    /// `Name`, `Outer.Inner`, `Name<Argument>`.
    case named([String], arguments: [TypeSpelling], SourcePlace)
    case optional(TypeSpelling)
    case array(TypeSpelling)
    case dictionary(key: TypeSpelling, value: TypeSpelling)
    /// A type that a schema cannot express, such as a tuple or a function.
    case other(String, SourcePlace)
    /// The type of the initial value `Name(…)`.
    case call(TypeSpelling, hasArguments: Bool)
    /// The type of the initial value `Name.member`.
    case member(String, of: TypeSpelling)

    /// The name of the outermost type, ignoring optionals.
    var name: String {
        switch self {
        case .named(let path, _, _): path.last { $0 != "Type" } ?? ""
        case .optional(let inner), .call(let inner, _), .member(_, let inner): inner.name
        case .array: "Array"
        case .dictionary: "Dictionary"
        case .other: ""
        }
    }
}

/// A stored property.
struct SourceProperty {
    let name: String
    /// Nil if the property has no annotation and its type cannot be inferred from the initial value.
    var type: TypeSpelling?
    /// Whether a synthesized decoder reads the property. False for a `let` with an initial value.
    var isDecoded: Bool
    var hasValue: Bool = false
    /// Why the schema must leave this property unchecked, for the warning. Nil if it can be checked.
    var problem: String?
    let place: SourcePlace
}

/// A case of an enum.
struct SourceCase {
    let name: String
    /// The literal after `=`.
    let rawValue: SourceToken?
    let isNegative: Bool
    let values: [(label: String?, type: TypeSpelling)]
    let place: SourcePlace
}

/// A type that the source declares, or what an extension adds to one.
struct SourceType {
    enum Kind {
        case structure
        case enumeration
        case alias(TypeSpelling)
        case `extension`
        case `class`
        case `protocol`
        /// A generic parameter, bound to its argument's `ValueType`. `cost` counts toward `SchemaMaker`'s limits at
        /// each use.
        case parameter(ValueType, cost: (shapes: Int, effort: Int))
        /// Any other declaration, such as an actor, or the file or module that holds the top-level types.
        case other(String)
    }

    var kind: Kind
    /// The type's name. For an extension of a nested type, this is the last component.
    var name: String
    /// Names of what it inherits from or conforms to.
    var parents: [String] = []
    /// The type and protocol names in the declaration's `where` clause.
    var constraints: [String] = []
    var genericParameters: [String] = []
    /// The name of an attribute on the type that may be a macro which generates its decoder; nil if there is none.
    var macro: String?
    /// The types of the computed properties, by property name.
    var computed: [String: TypeSpelling] = [:]
    var hasFailableInitializer: Bool = false
    var hasRawValueInitializer: Bool = false
    /// The types for which this type or extension declares `decode` or `decodeIfPresent`; `*` stands for a generic
    /// parameter.
    var decodeOverloads: [String] = []
    var properties: [SourceProperty] = []
    var cases: [SourceCase] = []
    var types: [SourceType] = []
    /// The type's hand-written `init(from:)` initializers. There can be several in different `#if` branches.
    var decoders: [CustomDecoder] = []
    let place: SourcePlace
    /// For an extension, the path of the extended type, such as `["Match", "ContentState"]`.
    var extended: [String] = []

    /// What `SchemaMaker` charges against its size limit for each use of this type: about the bytes of its names.
    var weight: Int {
        var sum = parents.count + types.count
        for property in properties { sum += 1 + property.name.utf8.count }
        for item in cases {
            sum += 1 + item.name.utf8.count
            sum += item.rawValue?.text.utf8.count ?? 0
            for value in item.values { sum += value.label?.utf8.count ?? 0 }
        }
        return sum
    }

    func type(_ name: String) -> SourceType? { types.first { $0.name == name } }

    /// Merges the extension `addition` into the nested type at `path`, or into this type if `path` is empty. Returns
    /// false if there is no such type.
    mutating func extend(_ path: ArraySlice<String>, by addition: SourceType) -> Bool {
        guard let first = path.first else {
            parents += addition.parents
            types += addition.types
            decoders += addition.decoders
            computed.merge(addition.computed) { first, _ in first }
            hasFailableInitializer = hasFailableInitializer || addition.hasFailableInitializer
            hasRawValueInitializer = hasRawValueInitializer || addition.hasRawValueInitializer
            return true
        }
        var target = [first]
        if case .alias(.named(let aliased, _, _))? = type(first)?.kind, type(aliased[0]) != nil { target = aliased }
        var found = false
        for index in types.indices where types[index].name == target[0] {
            if types[index].extend(target.dropFirst() + path.dropFirst(), by: addition) { found = true }
        }
        return found
    }
}
