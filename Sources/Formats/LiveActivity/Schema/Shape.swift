/// The Swift type of a value in `ContentState` or `ActivityAttributes`, as a plain `JSONDecoder` reads it
/// (Docs/APNs.md 4.4).
public indirect enum Shape: Hashable, Sendable {
    /// An integer type: any whole JSON number within its range, even if it is written like `1.0`.
    case integer(IntegerType)
    /// `Double`, `Float`.
    case double
    /// `Bool`: `true` or `false`. The numbers 0 and 1 do not decode.
    case boolean
    /// `String`.
    case string
    /// `Date`: a number of seconds since 2001.
    case date
    /// `URL`: a string that is not empty.
    case url
    /// `UUID`: a string in canonical form.
    case uuid
    /// `Data`: a base64 string.
    case data
    /// `Duration`: an array of two whole numbers.
    case duration
    /// `T?`: absent, `null`, or a `T`.
    case optional(Shape)
    /// `[T]` and `Set<T>`.
    case array(Shape)
    /// `[String: T]` and `[Int: T]`: an object.
    case dictionary(keysAreIntegers: Bool, Shape)
    /// `[K: T]` for any other key: keys and values alternate in an array.
    case pairs(key: Shape, Shape)
    /// `ClosedRange` of a number or date: `[lower, upper]`, lower not above upper.
    case range(Shape)
    /// An enum with these `String` raw values.
    case enumeration([String])
    /// An enum with these integer raw values.
    case numbers([Int64])
    /// An enum without raw values. Its JSON is an object with the case's name as its only key, and an object of the
    /// associated values under that, as in `{"moving":{"km":3}}`.
    case cases([Case])
    /// A nested struct.
    case structure([Property])

    /// Swift's fixed-width integer types.
    public enum IntegerType: String, Hashable, Sendable, CaseIterable {
        /// A signed 64-bit integer.
        case int = "Int"
        /// A signed 8-bit integer.
        case int8 = "Int8"
        /// A signed 16-bit integer.
        case int16 = "Int16"
        /// A signed 32-bit integer.
        case int32 = "Int32"
        /// An unsigned 64-bit integer.
        case uint = "UInt"
        /// An unsigned 8-bit integer.
        case uint8 = "UInt8"
        /// An unsigned 16-bit integer.
        case uint16 = "UInt16"
        /// An unsigned 32-bit integer.
        case uint32 = "UInt32"

        /// The type of this name; `Int64` is `Int` and `UInt64` is `UInt`.
        public init?(named name: String) {
            switch name {
            case "Int64": self = .int
            case "UInt64": self = .uint
            default: self.init(rawValue: name)
            }
        }

        /// The type's range. Values of `UInt` above `Int64.max` are checked separately.
        var bounds: ClosedRange<Int64> {
            switch self {
            case .int: Int64.min...Int64.max
            case .int8: -128...127
            case .int16: -32_768...32_767
            case .int32: -2_147_483_648...2_147_483_647
            case .uint: 0...Int64.max
            case .uint8: 0...255
            case .uint16: 0...65_535
            case .uint32: 0...4_294_967_295
            }
        }
    }

    /// One case of an enum with associated values.
    public struct Case: Hashable, Sendable {
        /// Name of the case.
        public var name: String
        /// The case's associated values; unlabeled ones are `_0`, `_1`, …
        public var values: [Property]

        /// Describes a case.
        public init(_ name: String, _ values: [Property] = []) {
            self.name = name
            self.values = values
        }
    }

    /// A named value of a struct or case.
    public struct Property: Hashable, Sendable {
        /// The property's JSON key, which must match exactly.
        public var name: String
        /// The property's type.
        public var shape: Shape

        /// Describes a property.
        public init(_ name: String, _ shape: Shape) {
            self.name = name
            self.shape = shape
        }
    }
}
