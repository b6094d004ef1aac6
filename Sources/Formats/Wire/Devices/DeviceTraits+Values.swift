/// The types that describe a field, and the rules that hold for all fields.
extension DeviceTraits {
    package enum Kind: Hashable, Sendable {
        /// `bytesMax` limits requests, and must not exceed `storedBytesMax`.
        case text(Format, bytesMax: Int)
        case flag
    }

    /// What a text must look like. The raw value stands for it in `--help`.
    package enum Format: String, Sendable {
        case version = "VERSION"
        case languageTag = "TAG"
    }

    package struct Help: Sendable {
        /// The description in OpenAPI.
        package let meaning: String
        /// The description in `device add --help`.
        package let option: String
        /// The heading in the table of `device list`, if the field is shown there.
        package let column: String?

        init(_ meaning: String, option: String? = nil, column: String? = nil) {
            (self.meaning, self.option, self.column) = (meaning, option ?? meaning, column)
        }
    }

    package enum Value: Hashable, Sendable {
        case text([UInt8])
        case flag(Bool)

        var bytes: [UInt8]? { if case .text(let bytes) = self { bytes } else { nil } }
        var bool: Bool? { if case .flag(let bool) = self { bool } else { nil } }

        package var string: String {
            switch self {
            case .text(let bytes): String(decoding: bytes, as: UTF8.self)
            case .flag(let bool): String(bool)
            }
        }
    }

    /// The longest text that the registry stores.
    package static let storedBytesMax: Int = 64
    /// `Field.allCases`, built once.
    package static let fields: [Field] = Field.allCases

    /// The size of all texts together.
    package var textByteCount: Int { Self.fields.reduce(0) { $0 + (self[$1]?.bytes?.count ?? 0) } }

    /// The first text that is too long to store.
    package var oversizedText: (field: Field, bytes: [UInt8])? {
        for field in Self.fields {
            if let bytes = self[field]?.bytes, bytes.count > Self.storedBytesMax { return (field, bytes) }
        }
        return nil
    }

    /// Takes the fields that `update` has. A cleared text becomes nil, so that it equals one that was never set.
    package mutating func apply(_ update: DeviceTraits) {
        for field in Self.fields {
            if let value = update[field] { self[field] = value.bytes?.isEmpty == true ? nil : value }
        }
    }
}
