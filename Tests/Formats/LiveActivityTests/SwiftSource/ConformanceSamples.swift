// swift-format-ignore-file
import Foundation

// Compiled into the tests and also read as text: one type for each way to become Decodable.

protocol SampleModel: Decodable {}
protocol SampleTag: RawRepresentable, Decodable {}
protocol SampleTracked: ActivityAttributes {}
protocol SampleFallback: Decodable { static var fallback: Self { get } }
protocol SampleEmpty { init() }
typealias SampleValue = Decodable & Hashable
typealias SampleAliased = Samples.ExtendedByAlias

extension SampleFallback {
    init(from decoder: any Decoder) { self = .fallback }
}

extension Decodable where Self: SampleEmpty {
    init(from decoder: any Decoder) { self.init() }
}

extension KeyedDecodingContainer {
    func decode(_ type: Samples.Defaulted.Type, forKey key: Key) -> Samples.Defaulted { .a }
}

/// The types of `ConformanceTests`.
enum Samples {
    struct Plain: Decodable { var a: Int }
    struct Extended { var a: Int }
    struct ByProtocol: SampleModel { var a: Int }
    struct ByComposition: SampleValue { var a: Int }
    struct Tracked: SampleTracked {
        struct ContentState: Codable, Hashable { var a: Int }
        var a: String
    }
    struct Converting: Decodable {
        var a: Int
        init(from plain: Plain) { a = plain.a }
    }
    struct IntegerKeys: Decodable {
        var a: Int
        enum CodingKeys: Int, CodingKey { case a = 1 }
    }
    struct Lazy: Decodable { lazy var a: Int = 1 }

    class Base: Decodable { var a: Int }
    final class Derived: Base { var b: Int = 0 }
    class Undecodable { var b: Int = 0 }
    final class FirstDecodable: Undecodable, Decodable { var a: Int }

    struct Box<Value: Decodable>: Decodable { var a: Value }
    typealias List<Element> = [Element]
    struct Generic: Decodable { var a: Box<List<Int>> }
    struct GenericOptional: Decodable { var a: Box<Int?> }

    struct RawString: RawRepresentable, SampleValue { let rawValue: String }
    struct RawByProtocol: SampleTag { let rawValue: Bool }
    struct RawUUID: RawRepresentable, Decodable { let rawValue: UUID }
    struct NotRaw: Decodable { let rawValue: String }
    struct Options: OptionSet, Decodable { let rawValue: UInt8 }
    typealias Text = String
    enum Words: Text, Decodable { case a, café }
    enum Bits: UInt8, Decodable { case a = 0b1, b, c = 0xFF }
    enum Bare: Decodable { case a, b }
    enum Associated: Decodable { case a(a: Int = 1), b(String?) }

    struct InferredUUID: Decodable { var a = UUID() }
    struct InferredText: Decodable { var a = UUID().uuidString }
    struct InferredDate: Decodable { var a = Date.distantFuture }
    struct InferredCase: Decodable { var a = Words.a }
    struct InferredArray: Decodable { var a = [Int]() }
    struct InferredStruct: Decodable { var a = Plain(a: 1) }
    struct InferredExponent: Decodable { var a = 1e-3 }

    struct Half: Decodable { var a: Float16 }
    struct Single: Decodable { var a: Float }
    struct Unsigned: Decodable { var a: UInt64 }
    struct Elapsed: Decodable { var a: Duration }
    struct HalfOpen: Decodable { var a: Range<Int> }
    struct Interval: Decodable { var a: DateInterval }
    struct WideKeys: Decodable { var a: [Int64: Int] }
    struct RawKeys: Decodable { var a: [RawString: Int] }
    struct AliasKeys: Decodable { var a: [Text: Int] }

    struct Keyed: Decodable {
        var first: Int
        var b: [Int]
        enum Keys: String, CodingKey { case first = "a", b }
        init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: Keys.self)
            self.first = try values.decode(Int.self, forKey: .first)
            b = try values.decodeIfPresent([Int].self, forKey: .b) ?? []
        }
    }
    struct SynthesizedKeys: Codable {
        var a: Int
        var b: [Int]
        init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: CodingKeys.self)
            a = try values.decode(Int.self, forKey: .a)
            b = try values.decodeIfPresent([Int].self, forKey: .b) ?? []
        }
    }
    struct OuterKeys: Decodable {
        var b: Inner
        enum CodingKeys: String, CodingKey { case b = "a" }
        struct Inner: Decodable {
            var b: Int
            init(from decoder: any Decoder) throws {
                let values = try decoder.container(keyedBy: CodingKeys.self)
                b = try values.decode(Int.self, forKey: .b)
            }
        }
    }
    struct Tolerant: Decodable {
        var a: Int?
        enum CodingKeys: CodingKey { case a, b, c, d, e }
        init(from decoder: any Decoder) throws {
            let values = try decoder.container(keyedBy: CodingKeys.self)
            a = try values.decodeIfPresent(Int.self, forKey: .e)
            a = try? values.decode(Int.self, forKey: .a)
            do { a = try values.decode(Int.self, forKey: .b) } catch {}
            if a == 7, let other = try values.decodeIfPresent(Bool.self, forKey: .b), other { a = 0 }
            guard a == 7 else { return }
            a = try values.decode(Int.self, forKey: .d)
        }
    }
    struct SingleValue: Decodable {
        var a: String
        init(from decoder: any Decoder) throws { a = try decoder.singleValueContainer().decode(String.self) }
    }
    struct ExtendedByAlias { var a: Int }
    enum Fallback: String, SampleModel {
        case a
        init(rawValue: String) { self = .a }
    }
    enum ProtocolDefault: SampleFallback { case fallback }
    struct ConstrainedDefault: Decodable, SampleEmpty { var a: Int = 0 }
    enum Fraction: Double, Decodable { case a = 1.5 }
    enum Escaped: String, Decodable { case b = "\u{61}" }
    enum Defaulted: String, Decodable { case a }
    struct Overloaded: Decodable { var a: Defaulted }
    @propertyWrapper struct Lenient: Decodable {
        var wrappedValue: Int = 0
        init(from decoder: any Decoder) {}
    }
    struct Wrapped: Decodable { @Lenient var a: Int }
    struct Tree: Decodable { var a: [Tree] }
    enum Key: String, Decodable, CodingKeyRepresentable { case a }
    struct RepresentableKeys: Decodable { var a: [Key: Int] }
    struct ComputedKeys: Decodable {
        var b: Int
        enum CodingKeys: CodingKey {
            case b
            var stringValue: String { "a" }
        }
    }
    struct Conditional: Decodable {
        var a: Int
        #if INTERNAL_BUILD
            var b: Int
        #endif
    }
    struct InferredFailable: Decodable { var a = URL(string: "a") }
    struct Foreign: Decodable { var a: CGPoint }
}

extension Samples.Extended: Decodable {}

extension SampleAliased: Decodable {
    init(from decoder: any Decoder) { a = 0 }
}
