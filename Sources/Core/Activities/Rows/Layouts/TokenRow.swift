package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonPrimitives
package import Wire

/// The stored form of a registered update token.
package struct TokenRow: Hashable {
    /// Which start a token's card is of, by the card's attributes.
    package struct Label: Hashable {
        package var instance: UInt32
        package var generation: UInt16

        /// Nil unless the registration names both.
        package init?(of input: RegisterInput) {
            guard let instance = input.instance, let generation = input.generation else { return nil }
            self.init(instance: instance, generation: generation)
        }

        package init(instance: UInt32, generation: UInt16) {
            self.instance = instance
            self.generation = generation
        }
    }

    /// Who has registered a token, which decides whether it may take the token from another device.
    package enum Source: UInt8 {
        case backend = 1
        case phone = 2
    }

    /// The parts of the byte that follows the fault. Up to release 0.10, it has only `isReplaced`.
    private enum Flags {
        static let isReplaced: UInt8 = 0b0001
        static let source: UInt8 = 0b0110
        static let hasFirstTime: UInt8 = 0b1000
    }

    static let layoutVersion: UInt8 = 2
    /// Longest token in characters.
    package static let addressBytesMax = 512
    /// The most marks in `formerTokens`.
    package static let formerTokensMax: Int = 8

    /// The key of the activity that the token subscribes to, encoded as `Key.nameBytes`.
    package var activity: [UInt8]
    /// `TokenPlacement.noInstance` if the token waits for its `run`, or is too late for it.
    package var instance: UInt32
    /// The hash of the `run` that the token was registered for.
    package var run: UInt64?
    /// Nil unless a registration has named it. Up to release 0.10, only a token that waits for its `run` keeps it.
    package var label: Label?
    package var registeredAtMilliseconds: WallTime
    package var user: [UInt8]
    package var device: [UInt8]
    /// Why the token is in quarantine; nil while it is in use.
    package var fault: TokenFault?
    package var environment: Destination.Environment?
    /// Whether the token's card has been replaced or taken away, so that the token is kept only to be sent an end.
    package var isReplaced: Bool = false
    /// The marks of the tokens that the device had for this activity before, oldest first. If one of them is registered
    /// again, it does not replace this one.
    package var formerTokens: [UInt32] = []
    /// Nil if the token was registered before `Feature.tokenSources`, or imported without this fact.
    package var source: Source?
    /// When the token was first registered. Set only once it is registered again, and only beside a `source`.
    package var firstRegisteredAt: WallTime?
    /// The producer that registered the token on this node; not stored.
    package var producer: [UInt8] = []

    /// A short hash by which `formerTokens` knows a token. A collision only keeps a replaced token in use.
    package static func mark(of token: Destination) -> UInt32 {
        UInt32(truncatingIfNeeded: FNV1a.hash(token.address) >> 16)
    }

    /// Encodes the key of a token's row: the token's kind, the app's name and the token itself.
    package static func key(_ destination: Destination, app: String) -> [UInt8] {
        var kind = destination.kind
        var app = app
        var address = destination.address
        return Coder.encode { codeKey(&kind, &app, &address, &$0) }
    }

    /// Decodes a row's key; nil if it is invalid or its app is no longer configured.
    package static func destination(key: [UInt8], apps: [String: UInt16]) -> Destination? {
        var kind = Destination.Kind.token
        var app = ""
        var address = [UInt8]()
        guard Coder.decode(key, { codeKey(&kind, &app, &address, &$0) }), let index = apps[app] else { return nil }
        return Destination(kind: kind, app: index, address: address)
    }

    /// The app that a row's key names, whether it is configured or not; nil if the key is invalid.
    static func app(key: [UInt8]) -> String? {
        var kind = Destination.Kind.token
        var app = ""
        var address = [UInt8]()
        return Coder.decode(key) { codeKey(&kind, &app, &address, &$0) } ? app : nil
    }

    private static func codeKey(
        _ kind: inout Destination.Kind, _ app: inout String, _ address: inout [UInt8], _ coder: inout Coder
    ) {
        coder.choice(&kind)
        coder.require(kind == .token)
        coder.lenientText(&app, limit: Key.appBytesMax)
        coder.bytes(&address, limit: addressBytesMax)
    }

    package var awaitsRun: Bool { instance == TokenPlacement.noInstance && run != nil && !isReplaced }

    package func deviceName(app: UInt16) -> DeviceName { DeviceName(app: app, user: user, device: device) }

    /// The row's value.
    package var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// The complete row, with `key` and the encoded value.
    package func stored(key: [UInt8]) -> RowContent {
        RowContent(kind: StoredKind.token.rawValue, key: key, value: bytes)
    }

    /// Decodes the row's value; nil if it is invalid.
    package init?(_ row: RowContent) {
        self.init(activity: [], instance: 0, registeredAtMilliseconds: .zero)
        guard Coder.decode(part: row.bytes[row.keyCount...], { code(&$0) }) else { return nil }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.bytes(&activity, limit: 400)
        coder.field(&instance)
        coder.time(&registeredAtMilliseconds)
        coder.bytes(&user, limit: 255)
        coder.bytes(&device, limit: DeviceName.bytesMax)
        coder.fault(&fault, environment: &environment)
        // Later releases have appended the rest. The row stops after the last field that is set.
        let namesCard: Bool = run != nil || label != nil
        guard coder.isReading ? coder.remaining > 0 : flags != 0 || !formerTokens.isEmpty || namesCard else { return }
        codeFlags(&coder)
        guard coder.isReading ? coder.remaining > 0 : !formerTokens.isEmpty || namesCard else {
            return coder.require(flags != 0)
        }
        coder.list(&formerTokens, limit: Self.formerTokensMax, smallest: 4, blank: 0) { $1.field(&$0) }
        guard coder.isReading ? coder.remaining > 0 : namesCard else { return coder.require(!formerTokens.isEmpty) }
        let storedRun: UInt64 = coder.coded(run ?? 0)
        run = storedRun == 0 ? nil : storedRun
        guard coder.isReading ? coder.remaining > 0 : label != nil else { return coder.require(run != nil) }
        label = Label(instance: coder.coded(label?.instance ?? 0), generation: coder.coded(label?.generation ?? 0))
    }

    private var flags: UInt8 {
        let replaced: UInt8 = isReplaced ? Flags.isReplaced : 0
        guard let source else { return replaced }
        return replaced | source.rawValue << 1 | (firstRegisteredAt == nil ? 0 : Flags.hasFirstTime)
    }

    /// Codes `flags`, and the time that they announce.
    private mutating func codeFlags(_ coder: inout Coder) {
        let byte: UInt8 = coder.coded(flags)
        isReplaced = byte & Flags.isReplaced != 0
        source = Source(rawValue: (byte & Flags.source) >> 1)
        if byte & Flags.hasFirstTime != 0 {
            var time: WallTime = firstRegisteredAt ?? .zero
            coder.time(&time)
            firstRegisteredAt = time
        }
        coder.require(byte == flags)
    }

    package init(
        activity: [UInt8], instance: UInt32, registeredAtMilliseconds: WallTime, user: [UInt8] = [],
        device: [UInt8] = []
    ) {
        self.activity = activity
        self.instance = instance
        self.registeredAtMilliseconds = registeredAtMilliseconds
        self.user = user
        self.device = device
    }
}

extension RowContent {
    /// For a row whose key ends with a card of `device`, an equal row that borrows the FCM token from `device.storage`.
    package func borrowingFCMToken(from device: Destination) -> RowContent {
        let lender: [UInt8] = device.storage.array
        let token: Range<Int> = device.addressRange
        let start: Int = keyCount - CardAddress.suffixCount - token.count
        guard start >= 0, !storage.borrows(from: lender), let shared = storage.borrowing(token, of: lender, at: start)
        else { return self }
        return RowContent(kind: kind, storage: shared, keyCount: keyCount, hasValue: hasValue)
    }
}

extension Destination {
    /// An equal destination that reads the token's bytes from the end of `row`'s key, instead of holding its own copy.
    package func moved(into row: RowContent) -> Destination {
        Destination(kind: kind, app: app, address: row.keyCount - addressRange.count..<row.keyCount, in: row.storage)
            .with(environment)
    }
}
