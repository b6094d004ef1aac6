/// Finds where a declaration gets its `init(from:)`, in the compiler's order: its own, a superclass, a protocol
/// extension, `RawRepresentable`, and last synthesis.
extension SchemaMaker {
    mutating func declared(_ type: SourceType, _ around: Scope) -> ValueType {
        switch type.kind {
        case .structure, .enumeration, .class: break
        case .alias(let spelling): return shape(spelling, type.types.isEmpty ? around : around + [type])
        case .extension: return unchecked("\(type.name) is not declared in these files")
        case .protocol, .parameter, .other: return unchecked("\(type.name) is not a struct, class or enum")
        }
        if !type.decoders.isEmpty { return handWritten(type, around) }
        if let macro = type.macro { return unchecked("@\(macro) can change how \(type.name) is decoded") }
        if let inherited = inherited(type, around) { return inherited }
        let ancestry = ancestry(of: type, around)
        if let source = ancestry.decoderSource {
            return unchecked("\(type.name) gets its initializer from an extension of \(source)")
        }
        for name in ancestry.unknown {
            let reason = "\(type.name) adopts \(name), which is not declared in these files"
            guard !Self.maySupplyDecoder(name, to: type) else { return unchecked(reason) }
            warn("is assumed to use synthesized decoding: \(reason)")
        }
        if ancestry.names.contains("RawRepresentable"), let raw = rawRepresentable(type, around) { return raw }
        if case .enumeration = type.kind { return synthesizedEnum(type, around) }
        return synthesizedStruct(type, around)
    }

    /// Whether the undeclared protocol or superclass `name` might give `type` its `init(from:)`. A protocol extension
    /// cannot set a struct's properties itself, so in practice that happens only to enums, wrappers of one value and
    /// classes.
    private static func maySupplyDecoder(_ name: String, to type: SourceType) -> Bool {
        if name.hasSuffix("Attributes") || name.hasSuffix("ContentState") { return false }
        guard case .structure = type.kind else { return true }
        return type.properties.count == 1 || name.hasSuffix("Codable") || name.hasSuffix("Decodable")
    }

    /// Returns the superclass's shape if `type` is a subclass of a decodable class, and otherwise nil. The inherited
    /// decoder ignores the subclass's own properties.
    private mutating func inherited(_ type: SourceType, _ around: Scope) -> ValueType? {
        guard case .class = type.kind, let first = type.parents.first else { return nil }
        let spelling = TypeSpelling.named([first], arguments: [], type.place)
        guard let parent = unaliased(spelling, around).match, case .class = parent.type.kind,
            ancestry(of: parent.type, parent.around).names.contains("Decodable")
        else { return nil }
        return shape(spelling, around)
    }

    private mutating func handWritten(_ type: SourceType, _ around: Scope) -> ValueType {
        let reason = "\(type.name) has a custom init(from:)"
        let decoder = type.decoders[0]
        guard type.decoders.count == 1, !decoder.place.isConditional(within: type.place), !decoder.reads.isEmpty,
            let name = decoder.keysName, let keys = CodingKeyNames(name, of: type),
            let cases = type.type(name)?.cases.map({ ($0.name, $0.place) }) ?? synthesizedKeys(of: type, around)
        else { return unchecked(reason) }
        let properties = cases.map { (key: String, place: SourcePlace) -> SourceProperty in
            let read = decoder.reads[key]
            return SourceProperty(
                name: key, type: read, isDecoded: true, problem: read == nil ? reason : nil, place: place)
        }
        let shape = ValueType.structure(keyed(properties, keys, around + [type]))
        return partly(shape, "\(reason), of which only unconditional decode calls are read")
    }

    /// Returns the case names and positions of the `CodingKeys` that the compiler synthesizes for `type`. Nil if its
    /// `init(from:)` may refer to another enum: that of an enclosing type, of a superclass or in another file.
    private mutating func synthesizedKeys(of type: SourceType, _ around: Scope) -> [(String, SourcePlace)]? {
        if case .class = type.kind, !["Codable", "Decodable", "NSObject"].contains(type.parents.first) { return nil }
        let decoder = type.decoders[0]
        guard decoder.keysName == "CodingKeys", Set(decoder.reads.keys).isSubset(of: type.properties.map(\.name)),
            unaliased(.named(["CodingKeys"], arguments: [], type.place), around).match == nil
        else { return nil }
        return type.properties.filter { $0.isDecoded || decoder.reads[$0.name] != nil }.map { ($0.name, $0.place) }
    }

    // MARK: - Raw values

    /// Returns the shape of a `RawRepresentable` type, which decodes from its raw value. Nil if the standard library
    /// has no such decoder for the raw type, so that the compiler synthesizes one.
    private mutating func rawRepresentable(_ type: SourceType, _ around: Scope) -> ValueType? {
        let scope = around + [type]
        let explicit = type.properties.first { $0.name == "rawValue" }?.type ?? type.computed["rawValue"]
        let listed = type.cases.isEmpty ? nil : type.parents.first
        guard let spelling = explicit ?? listed.map({ .named([$0], arguments: [], type.place) }) else {
            return unchecked("the raw type of \(type.name) is unknown")
        }
        let raw = shape(spelling, scope)
        if raw.isUnchecked { return .unchecked }
        guard raw.isNumber || raw == .string || raw == .boolean else { return nil }
        let (name, match) = unaliased(spelling, scope)
        guard match == nil, !["", "CGFloat", "Decimal", "Float16"].contains(name) else {
            return unchecked("the raw type of \(type.name) is not supported")
        }
        guard case .enumeration = type.kind else {
            return type.hasFailableInitializer ? partly(raw, "\(type.name) may reject some raw values") : raw
        }
        guard !type.hasRawValueInitializer, explicit == nil else {
            return partly(raw, "\(type.name) has its own mapping of raw values")
        }
        return Self.rawValues(of: type, raw) ?? partly(raw, "the raw values of \(type.name) cannot be listed")
    }

    private static func rawValues(of type: SourceType, _ raw: ValueType) -> ValueType? {
        if raw == .string {
            guard type.cases.allSatisfy({ $0.rawValue == nil || $0.rawValue?.kind == .string }) else { return nil }
            return .enumeration(type.cases.map { $0.rawValue?.text ?? $0.name })
        }
        // An enum case inside `#if` shifts the implicit raw values after it, so they cannot be listed.
        guard case .integer = raw, !type.cases.contains(where: { $0.place.isConditional(within: type.place) }) else {
            return nil
        }
        let radixes: [Substring: Int] = ["0x": 16, "0o": 8, "0b": 2]
        var numbers: [Int64] = []
        for item in type.cases {
            guard let text: String = item.rawValue?.text.filter({ $0 != "_" }) else {
                numbers.append((numbers.last ?? -1) &+ 1)
                continue
            }
            let radix = radixes[text.prefix(2)]
            let digits = radix == nil ? text : String(text.dropFirst(2))
            guard let value = Int64(item.isNegative ? "-" + digits : digits, radix: radix ?? 10) else { return nil }
            numbers.append(value)
        }
        return .numbers(numbers)
    }

    // MARK: - Synthesis

    private mutating func synthesizedStruct(_ type: SourceType, _ around: Scope) -> ValueType {
        guard let keys = CodingKeyNames("CodingKeys", of: type) else { return unknownKeys(of: type) }
        var properties = type.properties.filter(\.isDecoded)
        for index in properties.indices where properties[index].place.isConditional(within: type.place) {
            properties[index].problem = "it is inside #if"
        }
        let shape = ValueType.structure(keyed(properties, keys, around + [type]))
        // Without coding keys, the synthesized decoder never looks at the value.
        let hasKeys = type.properties.contains { !keys[$0.name].isEmpty && !$0.place.isConditional(within: type.place) }
        return hasKeys || propertyDepth == 0 ? shape : .unchecked
    }

    private mutating func synthesizedEnum(_ type: SourceType, _ around: Scope) -> ValueType {
        guard let keys = CodingKeyNames("CodingKeys", of: type) else { return unknownKeys(of: type) }
        var cases: [ValueType.Case] = []
        for item in type.cases {
            let capital = item.name.prefix(1).uppercased() + item.name.dropFirst()
            guard let labels = CodingKeyNames(capital + "CodingKeys", of: type) else { return unknownKeys(of: type) }
            let values = item.values.enumerated().map {
                SourceProperty(name: $1.label ?? "_\($0)", type: $1.type, isDecoded: true, place: item.place)
            }
            for key in keys[item.name] {
                cases.append(ValueType.Case(key.name, keyed(values, labels, around + [type])))
            }
        }
        guard !cases.isEmpty, Set(cases.map(\.name)).count == cases.count else {
            return unchecked("\(type.name) has no cases, or declares one twice")
        }
        return .cases(cases)
    }

    private mutating func unknownKeys(of type: SourceType) -> ValueType {
        unchecked("the coding keys of \(type.name) are not one enum with plain raw values")
    }

    private mutating func keyed(_ properties: [SourceProperty], _ keys: CodingKeyNames, _ scope: Scope) -> [ValueType
        .Property]
    {
        var result: [ValueType.Property] = []
        var seen: Set<String> = []
        for var property in properties {
            for key in keys[property.name] where seen.insert(key.name).inserted {
                if key.isConditional { property.problem = "its coding key is inside #if" }
                result.append(ValueType.Property(key.name, shape(of: property, scope)))
            }
        }
        return result
    }
}
