/// The JSON keys that a `CodingKeys` enum gives to properties or cases.
struct CodingKeyNames {
    typealias Key = (name: String, isConditional: Bool)

    /// The JSON keys by property or case name. Nil if the type has no `CodingKeys` enum, so that names are used as
    /// keys.
    private var keys: [String: [Key]]?

    /// Reads the nested enum `name`. Fails if its keys are computed or depend on the build.
    init?(_ name: String, of type: SourceType) {
        guard let declared = type.type(name) else { return }
        guard case .enumeration = declared.kind, !declared.place.isConditional(within: type.place),
            declared.computed["stringValue"] == nil, declared.computed["rawValue"] == nil,
            declared.parents.contains("CodingKey")
        else { return nil }
        var keys: [String: [Key]] = [:]
        for item in declared.cases {
            if item.rawValue?.kind == .complexString { return nil }
            // With integer raw values, JSON still uses the names of the cases.
            let renamed = item.rawValue?.kind == .string ? item.rawValue?.text : nil
            keys[item.name, default: []].append(
                (renamed ?? item.name, item.place.isConditional(within: declared.place)))
        }
        self.keys = keys
    }

    /// The JSON keys of `property`: normally one, none if it is not decoded, or several from different `#if` branches.
    subscript(property: String) -> [Key] {
        guard let keys else { return [(property, false)] }
        return keys[property] ?? []
    }
}
