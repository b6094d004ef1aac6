/// The types that describe a device trait's kind, help text and value, and the operations that apply to all traits.
extension DeviceTraits {
    package enum Kind: Hashable, Sendable {
        /// A text trait. `bytesMax` is the longest value that a request may give, and must not exceed `storedBytesMax`.
        case text(Format, bytesMax: Int)
        case flag
    }

    /// The required format of a text trait. The raw value is the placeholder for it in `--help`.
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
            self.meaning = meaning
            self.option = option ?? meaning
            self.column = column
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

    /// The maximum length, in bytes, of a text trait that the device registry stores.
    package static let storedBytesMax: Int = 64
    /// `Field.allCases`, built once.
    package static let fields: [Field] = Field.allCases

    /// The total size of the text traits, such as `osVersion` and `language`, in bytes.
    package var textByteCount: Int { Self.fields.reduce(0) { $0 + (self[$1]?.bytes?.count ?? 0) } }

    /// The first text trait that exceeds `storedBytesMax`, with its value; nil if none does.
    package var oversizedText: (field: Field, bytes: [UInt8])? {
        for field in Self.fields {
            if let bytes = self[field]?.bytes, bytes.count > Self.storedBytesMax { return (field, bytes) }
        }
        return nil
    }

    /// Overwrites the traits that are set in `update`. An empty text clears its trait to nil, as if it had never been
    /// set.
    package mutating func apply(_ update: DeviceTraits) {
        for field in Self.fields {
            if let value = update[field] { self[field] = value.bytes?.isEmpty == true ? nil : value }
        }
    }
}
