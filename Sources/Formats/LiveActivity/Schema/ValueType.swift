/// What a JSON value must look like to decode. Schema files, the Swift reader and the checker all use this model.
///
/// `Shape` is its public view. Clients switch over `Shape`, so new kinds of value are added only here.
indirect enum ValueType: Hashable, Sendable {
    /// Any value, including `null`.
    case unchecked
    case integer(Shape.IntegerType)
    case double, float, float16
    case boolean, string, date, url, uuid, data, duration
    case optional(ValueType)
    case array(ValueType)
    case dictionary(keysAreIntegers: Bool, ValueType)
    case pairs(key: ValueType, ValueType)
    case range(ValueType)
    case enumeration([String])
    case numbers([Int64])
    case cases([Case])
    case structure([Property])

    struct Case: Hashable, Sendable {
        let name: String
        let values: [Property]

        init(_ name: String, _ values: [Property]) {
            self.name = name
            self.values = values
        }
    }

    struct Property: Hashable, Sendable {
        let name: String
        let shape: ValueType

        init(_ name: String, _ shape: ValueType) {
            self.name = name
            self.shape = shape
        }
    }

    var isOptional: Bool {
        if case .optional = self { true } else { false }
    }

    /// The same type, allowed to be absent or `null`.
    var asOptional: ValueType { isOptional ? self : .optional(self) }

    var isUnchecked: Bool { asOptional == .optional(.unchecked) }

    var isNumber: Bool {
        switch self {
        case .integer, .double, .float, .float16: true
        default: false
        }
    }

    /// Whether this is a number or a date, so that two values can be compared as the bounds of a range.
    var isOrdered: Bool { isNumber || self == .date }

    /// The properties of a struct; empty for other types.
    var properties: [Property] {
        if case .structure(let properties) = self { properties } else { [] }
    }
}

extension ValueType {
    init(_ shape: Shape) {
        switch shape {
        case .integer(let type): self = .integer(type)
        case .double: self = .double
        case .boolean: self = .boolean
        case .string: self = .string
        case .date: self = .date
        case .url: self = .url
        case .uuid: self = .uuid
        case .data: self = .data
        case .duration: self = .duration
        case .optional(let inner): self = .optional(ValueType(inner))
        case .array(let element): self = .array(ValueType(element))
        case .dictionary(let integers, let value): self = .dictionary(keysAreIntegers: integers, ValueType(value))
        case .pairs(let key, let value): self = .pairs(key: ValueType(key), ValueType(value))
        case .range(let bound): self = .range(ValueType(bound))
        case .enumeration(let names): self = .enumeration(names)
        case .numbers(let numbers): self = .numbers(numbers)
        case .cases(let cases): self = .cases(cases.map { Case($0.name, ValueType(.structure($0.values)).properties) })
        case .structure(let properties): self = .structure(properties.map { Property($0.name, ValueType($0.shape)) })
        }
    }

    /// The closest `Shape` that accepts everything this type accepts; nil if there is none.
    var publicShape: Shape? {
        switch self {
        case .unchecked: nil
        case .integer(let type): .integer(type)
        case .double, .float, .float16: .double
        case .boolean: .boolean
        case .string: .string
        case .date: .date
        case .url: .url
        case .uuid: .uuid
        case .data: .data
        case .duration: .duration
        case .optional(let inner): inner.publicShape.map(Shape.optional)
        case .array(let element): element.publicShape.map(Shape.array)
        case .dictionary(let integers, let value): value.publicShape.map { .dictionary(keysAreIntegers: integers, $0) }
        case .pairs(let key, let value):
            key.publicShape.flatMap { key in value.publicShape.map { .pairs(key: key, $0) } }
        case .range(let bound): bound.publicShape.map(Shape.range)
        case .enumeration(let names): .enumeration(names)
        case .numbers(let numbers): .numbers(numbers)
        case .cases(let cases): .cases(cases.map { Shape.Case($0.name, Self.structure($0.values).publicProperties) })
        case .structure: .structure(publicProperties)
        }
    }

    /// The struct's properties as public `Shape` values. Those that `Shape` cannot express are left out.
    var publicProperties: [Shape.Property] {
        properties.compactMap { property in property.shape.publicShape.map { Shape.Property(property.name, $0) } }
    }
}
