/// Derives schemas from declarations. Whatever it cannot derive is left unchecked, with a warning.
struct SchemaMaker {
    typealias Scope = SourceModule.Scope

    /// The most shapes (`ValueType` values, nested ones included) to derive for one activity type. Nested structs can
    /// otherwise expand exponentially.
    private static let shapesMax: Int = 4096
    private static let depthMax: Int = 24
    private static let argumentShapesMax: Int = 128
    private static let warningsMax: Int = 256
    /// What each derived `ValueType` is charged against `effortMax`: roughly the bytes that it takes in a schema file.
    private static let shapeWork: Int = 8

    let module: SourceModule
    private(set) var warnings: [SourceFailure] = []
    /// How many properties enclose the value being described; 0 for the content state and the attributes.
    private(set) var propertyDepth: Int = 0
    private var shapes: Int = 0
    private var depth: Int = 0
    private var effortLeft: Int
    /// The declarations being expanded, to detect recursion.
    private var expanding: [SourcePlace] = []
    /// The property being described, which warnings name.
    private var subject: (name: String, place: SourcePlace)

    init(_ module: SourceModule, effortMax: Int) {
        self.module = module
        effortLeft = effortMax
        subject = ("", module.root.place)
    }

    /// Whether the schemas have outgrown `effortMax`, the limit on their approximate size in bytes.
    var isExhausted: Bool { effortLeft < 0 }

    /// A schema for every type that conforms to `ActivityAttributes`; none if `effortMax` is exceeded.
    mutating func schemas() -> [ActivitySchema] {
        var schemas: [ActivitySchema] = []
        collect(module.root.types + module.foreign.filter { module.root.type($0.name) == nil }, [module.root], &schemas)
        return isExhausted ? [] : schemas
    }

    private mutating func collect(_ types: [SourceType], _ around: Scope, _ schemas: inout [ActivitySchema]) {
        for type in types where !isExhausted {
            if isActivity(type, around) { add(schema(type, around), to: &schemas) }
            collect(type.types, around + [type], &schemas)
        }
    }

    private mutating func isActivity(_ type: SourceType, _ around: Scope) -> Bool {
        switch type.kind {
        case .protocol, .alias: return false
        default:
            let ancestry = ancestry(of: type, around)
            // Push SDKs declare their own protocols that refine ActivityAttributes.
            return ancestry.names.contains("ActivityAttributes")
                || (ancestry.unknown.contains { $0.hasSuffix("Attributes") } && type.type("ContentState") != nil)
        }
    }

    private mutating func schema(_ type: SourceType, _ around: Scope) -> ActivitySchema {
        shapes = 0
        subject = ("\(type.name).ContentState", type.type("ContentState")?.place ?? type.place)
        let state =
            type.type("ContentState") == nil
            ? unchecked("it is not declared in these files")
            : shape(.named(["ContentState"], arguments: [], type.place), around + [type])
        subject = ("aps.attributes of \(type.name)", type.place)
        let attributes = expand(type, around)
        subject.name = type.name
        return ActivitySchema(name: type.name, attributesType: attributes, contentStateType: state)
    }

    /// Adds `schema` to `schemas`, merging it with any of the same name. An app and its widget often each declare the
    /// type.
    private mutating func add(_ schema: ActivitySchema, to schemas: inout [ActivitySchema]) {
        guard let index = schemas.firstIndex(where: { $0.name == schema.name }) else { return schemas.append(schema) }
        schemas[index] = ActivitySchema(
            name: schema.name, attributesType: common([schemas[index].attributesType, schema.attributesType]),
            contentStateType: common([schemas[index].contentStateType, schema.contentStateType]))
    }

    /// Returns the shape that all declarations of one name share. If they differ, warns and returns an unchecked shape.
    mutating func common(_ shapes: [ValueType]) -> ValueType {
        shapes.dropFirst().allSatisfy { $0 == shapes[0] }
            ? shapes[0] : unchecked("the type has several declarations that differ").asOptional
    }

    // MARK: - Bounded descent

    /// Returns the JSON shape of the type that `spelling` names inside `scope`; unchecked if it is too large or deep.
    mutating func shape(_ spelling: TypeSpelling, _ scope: Scope) -> ValueType {
        shapes += 1
        effortLeft -= Self.shapeWork + scope.count
        guard shapes <= Self.shapesMax, depth < Self.depthMax, !isExhausted else {
            return unchecked("the type is too large or nested too deeply").asOptional
        }
        depth += 1
        defer { depth -= 1 }
        return resolve(spelling, scope)
    }

    /// Resolves a generic argument, and returns it with its cost in shapes and effort. That cost is charged again at
    /// each use of the parameter, because each use copies the argument into the schema.
    mutating func argument(_ spelling: TypeSpelling, _ scope: Scope) -> SourceType.Kind {
        let before = (shapes: shapes, effort: effortLeft)
        let shape = shape(spelling, scope)
        let cost = (shapes: shapes - before.shapes, effort: before.effort - effortLeft)
        guard cost.shapes <= Self.argumentShapesMax else {
            return .parameter(unchecked("its generic argument is too large"), cost: (0, 0))
        }
        return .parameter(shape, cost: cost)
    }

    /// Derives the shape of the declared `type`, which is nested in `around`. A recursive use is left unchecked.
    mutating func expand(_ type: SourceType, _ around: Scope) -> ValueType {
        if case .parameter(let argument, let cost) = type.kind {
            shapes += cost.shapes
            effortLeft -= cost.effort
            // Swift requires the key even if the argument is optional, which a schema cannot express.
            return argument.isOptional ? partly(argument, "its generic argument is optional") : argument
        }
        guard !expanding.contains(type.place) else { return unchecked("\(type.name) is recursive") }
        effortLeft -= type.types.reduce(type.weight) { $0 + $1.weight }
        guard !isExhausted else { return .unchecked }
        expanding.append(type.place)
        defer { expanding.removeLast() }
        return declared(type, around)
    }

    mutating func ancestry(of type: SourceType, _ around: Scope) -> SourceModule.Ancestry {
        let ancestry = module.ancestry(of: type, around)
        effortLeft -= ancestry.names.count
        return ancestry
    }

    /// The shape of a property of the innermost type of `scope`.
    mutating func shape(of property: SourceProperty, _ scope: Scope) -> ValueType {
        let outer = subject
        propertyDepth += 1
        defer {
            subject = outer
            propertyDepth -= 1
        }
        subject = ("\(scope[scope.count - 1].name).\(property.name)", property.place)
        if let problem = property.problem { return unchecked(problem).asOptional }
        guard let type = property.type else { return needsAnnotation() }
        guard !module.overloadsDecoding(of: type) else {
            return unchecked("an extension of KeyedDecodingContainer may decode it").asOptional
        }
        return shape(type, scope)
    }

    // MARK: - Warnings

    mutating func unchecked(_ reason: String) -> ValueType {
        warn("is not checked: \(reason)")
        return .unchecked
    }

    mutating func needsAnnotation() -> ValueType { unchecked("it needs a type annotation").asOptional }

    mutating func partly(_ shape: ValueType, _ reason: String) -> ValueType {
        warn("is only partly checked: \(reason)")
        return shape
    }

    mutating func warn(_ text: String) {
        guard warnings.count < Self.warningsMax else { return }
        let problem = String("\(subject.name) \(text)".prefix(400))
        let warning = SourceFailure(file: subject.place.file, offset: subject.place.offset, problem: problem)
        if !warnings.contains(warning) { warnings.append(warning) }
    }
}
