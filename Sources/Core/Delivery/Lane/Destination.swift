public import CarillonPrimitives
public import Wire

/// One channel or one token of one app, to which a lane sends. Values compare by their bytes.
public struct Destination: Hashable, Sendable {
    /// Which request the lane makes.
    public enum Kind: UInt8, Sendable {
        /// `POST /4/broadcasts/apps/<bundle id>` with `apns-channel-id`.
        case channel = 1
        /// `POST /3/device/<token>`, an activity's update token.
        case token = 2
        /// `POST /3/device/<token>`, a push-to-start token.
        case startToken = 3
        /// `POST /3/device/<token>`, a token for ordinary notifications: the fallback when no activity is possible.
        case ordinaryToken = 4
    }

    /// The APNs environment that a token was registered with. The raw values are stored.
    package enum Environment: UInt8, Sendable {
        case sandbox = 1
        case production = 2
    }

    /// The buffer that contains the address, at `addressRange`. For a registered token it is the token's stored row.
    public let storage: SplicedBytes
    /// How many bytes of `storage` come before and after the address.
    private let before: UInt16
    private let after: UInt16
    /// Index of the app in the node's configuration; chooses credentials, hosts and pool.
    public let app: UInt16
    /// Packs `kind` (bits 0 to 3), `environment` (bits 4 and 5) and `provider` (bit 7), to keep every token small.
    @usableFromInline var tag: UInt8

    /// The kind of request.
    @inlinable public var kind: Kind {
        switch tag & 0xF {
        case 1: .channel
        case 2: .token
        case 3: .startToken
        default: .ordinaryToken
        }
    }

    /// The token's APNs environment, or nil for the one that its app is configured with. It selects the host, and `==`
    /// ignores it.
    package var environment: Environment? {
        get { Environment(rawValue: tag >> 4 & 3) }
        set { if provider == .apns { tag = tag & 0xF | (newValue?.rawValue ?? 0) << 4 } }
    }

    /// The provider, which is FCM if the address begins with `@`. An FCM device has the kind `startToken`, and each of
    /// its cards has the kind `token`.
    @inlinable package var provider: PushProvider { tag & 0x80 == 0 ? .apns : .fcm }

    /// The kind of a token in listings and webhooks.
    package var kindName: String {
        provider == .fcm ? "fcm" : kind == .startToken ? "start" : kind == .ordinaryToken ? "ordinary" : "update"
    }

    /// Returns a copy with `environment` replaced.
    package func with(_ environment: Environment?) -> Destination {
        var copy: Destination = self
        copy.environment = environment
        return copy
    }

    /// Makes a destination; `address` is ASCII.
    public init(kind: Kind, app: UInt16, address: [UInt8]) {
        self.init(kind: kind, app: app, address: address.indices, in: address)
    }

    /// Makes a destination that refers to a range of `storage` without copying it. Fewer than 64 KiB may lie on each
    /// side of the range.
    public init(kind: Kind, app: UInt16, address: Range<Int>, in storage: [UInt8]) {
        self.init(kind: kind, app: app, address: address, in: SplicedBytes(storage))
    }

    /// Makes a destination whose address is a range of `storage`, without copying it. Fewer than 64 KiB may lie on each
    /// side of the range.
    package init(kind: Kind, app: UInt16, address: Range<Int>, in storage: SplicedBytes) {
        let isFCM: Bool = !address.isEmpty && storage.withUnsafeBytes { $0[address.lowerBound] == UInt8(ascii: "@") }
        tag = kind.rawValue | (isFCM ? 0x80 : 0)
        self.app = app
        self.storage = storage
        before = UInt16(address.lowerBound)
        after = UInt16(storage.count - address.upperBound)
    }

    /// Where the address lies in `storage`.
    public var addressRange: Range<Int> { Int(before)..<storage.count - Int(after) }

    /// Channel ID (base64 as APNs returned it) or token (lower-case hex), as ASCII bytes. Never logged whole.
    public var address: [UInt8] { before == 0 && after == 0 ? storage.array : withAddress { [UInt8]($0) } }

    /// Calls `body` with the address, which avoids the copy that `address` may need.
    @inlinable public func withAddress<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[addressRange])) }
    }

    /// Compares kind, app and address.
    public static func == (left: Self, right: Self) -> Bool {
        guard left.kind == right.kind, left.app == right.app else { return false }
        if left.before == right.before, left.after == right.after, left.storage.isShared(with: right.storage) {
            return true
        }
        return left.withAddress { own in right.withAddress { own.hasSameBytes(as: $0) } }
    }

    /// Hashes kind, app and address. SipHash would take a thousand instructions for a token, so its first 256 bytes
    /// are reduced to 16 by NH (RFC 4418). Nobody can make that collide without knowing `hashKeys`.
    public func hash(into hasher: inout Hasher) {
        withAddress { address in
            let keys: [UInt64] = Self.hashKeys
            func word(_ index: Int) -> UInt128 {
                UInt128(address.loadUnaligned(fromByteOffset: 8 * index, as: UInt64.self) &+ keys[index])
            }
            let pairs: Int = min(address.count / 16, keys.count / 2)
            hasher.combine((0..<pairs).reduce(UInt128.zero) { $0 &+ word(2 * $1) &* word(2 * $1 + 1) })
            hasher.combine(address.count << 24 | Int(app) << 8 | Int(kind.rawValue))
            hasher.combine(bytes: UnsafeRawBufferPointer(rebasing: address[(16 * pairs)...]))
        }
    }

    /// Random for each process, like the seed of `Hasher`.
    private static let hashKeys: [UInt64] = (0..<32).map { UInt64(truncatingIfNeeded: "address \($0)".hashValue) }
}
