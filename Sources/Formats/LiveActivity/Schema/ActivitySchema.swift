/// The schema of one of an app's `ActivityAttributes` types: the JSON that a device can decode as its attributes and
/// content state (Docs/APNs.md 4.4).
public struct ActivitySchema: Hashable, Sendable {
    /// The Swift type's name, which a start gives in `aps.attributes-type`.
    public let name: String
    /// The properties of the attributes, except those that the schema leaves unchecked, such as `Any`.
    public let attributes: [Shape.Property]
    /// The properties of `ContentState`, except those that the schema leaves unchecked, such as `Any`.
    public let contentState: [Shape.Property]
    /// The name of a numeric content-state field that should never decrease, such as a sequence number, or nil. The
    /// simulator tracks it on each phone.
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

    /// Two schemas are equal if their names, attribute types, content-state types and monotone fields are.
    public static func == (left: ActivitySchema, right: ActivitySchema) -> Bool {
        left.name == right.name && left.attributesType == right.attributesType
            && left.contentStateType == right.contentStateType && left.monotoneField == right.monotoneField
    }

    /// Hashes the name only.
    public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

extension ActivitySchema {
    /// Whether a device could decode `bytes`, the JSON object in `content-state`, as this type's `ContentState`.
    public func decodesState(_ bytes: Span<UInt8>) -> Bool { contentStateTable.decodes(bytes) }

    /// Whether a device could decode `bytes`, the JSON object in `attributes`, as this type.
    public func decodesAttributes(_ bytes: Span<UInt8>) -> Bool { attributesTable.decodes(bytes) }
}

extension Shape {
    /// Whether a plain `JSONDecoder` would decode `bytes`, one whole document, into this type.
    public func decodes(_ bytes: Span<UInt8>) -> Bool { SchemaTable(ValueType(self)).decodes(bytes) }
}
