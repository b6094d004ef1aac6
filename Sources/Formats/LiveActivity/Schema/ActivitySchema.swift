/// What an app's `ActivityAttributes` type looks like to a device (Docs/APNs.md 4.4).
public struct ActivitySchema: Hashable, Sendable {
    /// Name of the type: `attributes-type` of a push-to-start.
    public let name: String
    /// Shape of the attributes, without unchecked properties.
    public let attributes: [Shape.Property]
    /// Shape of `ContentState`, without unchecked properties.
    public let contentState: [Shape.Property]
    /// A numeric field of the content state that should never decrease, such as a sequence number. The simulator tracks
    /// it on each phone.
    public let monotoneField: String?
    let attributesType: ValueType
    let contentStateType: ValueType
    let attributesTable: SchemaTable
    let contentStateTable: SchemaTable

    /// Describes a type.
    public init(
        name: String, attributes: [Shape.Property] = [], contentState: [Shape.Property], monotoneField: String? = nil
    ) {
        self.init(
            name: name, attributesType: ValueType(.structure(attributes)),
            contentStateType: ValueType(.structure(contentState)), monotoneField: monotoneField)
    }

    init(name: String, attributesType: ValueType, contentStateType: ValueType, monotoneField: String? = nil) {
        self.name = name
        self.attributesType = attributesType
        self.contentStateType = contentStateType
        self.monotoneField = monotoneField
        attributes = attributesType.publicProperties
        contentState = contentStateType.publicProperties
        attributesTable = SchemaTable(attributesType)
        contentStateTable = SchemaTable(contentStateType)
    }

    /// Types are equal when they are described alike.
    public static func == (left: ActivitySchema, right: ActivitySchema) -> Bool {
        left.name == right.name && left.attributesType == right.attributesType
            && left.contentStateType == right.contentStateType && left.monotoneField == right.monotoneField
    }

    /// Hashes the name only.
    public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

extension ActivitySchema {
    /// Whether a `content-state`, an object with its braces, decodes.
    public func decodesState(_ bytes: Span<UInt8>) -> Bool { contentStateTable.decodes(bytes) }

    /// Whether `attributes`, an object with its braces, decode.
    public func decodesAttributes(_ bytes: Span<UInt8>) -> Bool { attributesTable.decodes(bytes) }
}

extension Shape {
    /// Whether a plain `JSONDecoder` would decode `bytes`, one whole document, into this type.
    public func decodes(_ bytes: Span<UInt8>) -> Bool { SchemaTable(ValueType(self)).decodes(bytes) }
}
