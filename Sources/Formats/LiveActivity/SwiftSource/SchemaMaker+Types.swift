/// Resolves a type's spelling to a system type or a declaration.
extension SchemaMaker {
    private static let modules: Set<String> = ["Swift", "Foundation", "ActivityKit", "CoreFoundation", "CoreGraphics"]
    private static let doubles: Set<String> = [
        "Float64", "CGFloat", "Decimal", "TimeInterval", "CFTimeInterval", "CLLocationDegrees", "CLLocationDistance",
        "CLLocationSpeed", "CLLocationDirection",
    ]
    /// Static properties whose value has the type that declares them, so that `= Date.now` implies the type `Date`.
    private static let constants: Set<String> = ["now", "distantFuture", "distantPast", "zero", "min", "max", "pi"]

    mutating func resolve(_ spelling: TypeSpelling, _ scope: Scope) -> ValueType {
        switch spelling {
        case .optional(let inner): return shape(inner, scope).asOptional
        case .array(let element): return .array(shape(element, scope))
        case .dictionary(let key, let value): return dictionary(key, value, scope)
        case .other(let what, _): return unchecked("\(what) is not supported").asOptional
        case .named(let path, let arguments, _): return named(path, arguments, scope)
        case .call(let type, let hasArguments):
            // Infer `T` from `= T(…)` only if that initializer cannot fail. A failable one would make the property
            // optional.
            let target = unaliased(type, scope)
            let declared = target.match?.type
            let isTotal = declared.map(\.cases.isEmpty) ?? (!hasArguments || target.name == "Date")
            let isType = type.name.first?.isUppercase == true
            return isType && isTotal && declared?.hasFailableInitializer != true
                ? shape(type, scope) : needsAnnotation()
        case .member(let name, let type):
            let isCase = unaliased(type, scope).match?.type.cases.contains { $0.name == name }
            return isCase ?? Self.constants.contains(name) ? shape(type, scope) : needsAnnotation()
        }
    }

    /// Follows type aliases to a declaration, or to a name that the files do not declare.
    func unaliased(_ spelling: TypeSpelling, _ scope: Scope) -> (name: String, match: SourceModule.Match?) {
        var spelling = spelling
        var scope = scope
        for _ in 0..<SourceParser.depthMax {
            guard case .named(let path, _, _) = spelling else { break }
            let match = module.lookUp(path, scope).first
            guard let match, case .alias(let target) = match.type.kind else { return (spelling.name, match) }
            spelling = target
            scope = match.around
        }
        return ("", nil)
    }

    /// Returns the shape of a dictionary. It is a JSON object only if its key is exactly `String` or `Int`, or is
    /// `CodingKeyRepresentable`. Otherwise it is an array of alternating keys and values.
    private mutating func dictionary(_ key: TypeSpelling, _ value: TypeSpelling, _ scope: Scope) -> ValueType {
        let (name, match) = unaliased(key, scope)
        let values = shape(value, scope)
        if match == nil, name == "String" || name == "Int" {
            return .dictionary(keysAreIntegers: name == "Int", values)
        }
        if case .parameter? = match?.type.kind { return unchecked("its key type is generic") }
        var conformances = module.foreign.filter { $0.name == name }.flatMap(\.parents)
        if let match { conformances += ancestry(of: match.type, match.around).names }
        if conformances.contains("CodingKeyRepresentable") {
            return partly(.dictionary(keysAreIntegers: false, values), "any key is accepted for \(name)")
        }
        let keys = shape(key, scope)
        if keys.isUnchecked { return .unchecked }
        return .pairs(key: keys, values)
    }

    private mutating func named(_ path: [String], _ arguments: [TypeSpelling], _ scope: Scope) -> ValueType {
        let path = path[0] == "Self" ? [scope[scope.count - 1].name] + path.dropFirst() : path
        if let owner = scope.last(where: { $0.genericParameters.contains(path[0]) }), owner.type(path[0]) == nil {
            return unchecked("\(path[0]) is a generic parameter").asOptional
        }
        let matches = module.lookUp(path, scope)
        guard matches.isEmpty else {
            let bound = arguments.map { argument($0, scope) }
            let shapes = matches.map { (match: SourceModule.Match) -> ValueType in
                var type = match.type
                type.types += zip(type.genericParameters, bound.suffix(type.genericParameters.count)).map {
                    SourceType(kind: $1, name: $0, place: match.type.place)
                }
                return expand(type, match.around)
            }
            return common(shapes)
        }
        let isSystem = path.count == 1 || (path.count == 2 && Self.modules.contains(path[0]))
        if isSystem, let shape = builtIn(path[path.count - 1], arguments, scope) { return shape }
        // An undeclared type could be an alias of an optional, so the property's key may even be absent.
        return unchecked("\(path.joined(separator: ".")) is not declared in these files").asOptional
    }

    private mutating func builtIn(_ name: String, _ arguments: [TypeSpelling], _ scope: Scope) -> ValueType? {
        switch (name, arguments.count) {
        case ("Any", 0): return nil
        case ("Float32", 0): return .float
        case ("DateInterval", 0): return .structure([.init("start", .date), .init("duration", .double)])
        case ("CarillonCard", 0):
            let int = ValueType.integer(.int)
            return .structure([
                .init("activity", .string), .init("instance", .optional(int)), .init("generation", int),
                .init("channel", .boolean),
            ])
        case (_, 0): return Self.doubles.contains(name) ? .double : ValueType(named: name)
        case ("Optional", 1): return shape(arguments[0], scope).asOptional
        case ("Array", 1), ("Set", 1), ("ContiguousArray", 1): return .array(shape(arguments[0], scope))
        case ("Dictionary", 2): return dictionary(arguments[0], arguments[1], scope)
        case ("ClosedRange", 1), ("Range", 1):
            let bound = shape(arguments[0], scope)
            if bound.isOrdered, unaliased(arguments[0], scope).match == nil { return .range(bound) }
            return partly(.array(.unchecked), "the bounds of the range are not numbers or dates")
        default: return nil
        }
    }
}
