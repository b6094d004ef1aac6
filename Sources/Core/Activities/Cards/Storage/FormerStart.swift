import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// A start of an earlier instance whose update token had not come when the next instance began.
package struct FormerStart: Hashable {
    /// The `StartPlan.id` of its instance, and its position in that plan's ledger.
    struct ID: Hashable {
        var plan: UInt64
        var number: UInt64
    }

    /// APNs may store a start for as long as iOS then runs its card.
    private static let keepMilliseconds: Int64 = 2 * Tolerance.lifetime

    /// The `instance` of a start that no instance of today's activity is known to have sent: the activity was erased
    /// since, or a failover has left only the pages of the start's ledger.
    package static let unknownInstance: UInt32 = 0

    var id: ID
    var name: DeviceName
    package var instance: UInt32
    /// The hash of its `run`; nil if that had no name, or is not known.
    package var run: UInt64?
    /// Whether its card has a generation, which tells it from a card that the app has started.
    package var isLabeled: Bool = false
    var since: WallTime
    /// The `TokenRow.mark` of its token, once that has come. A retry of that registration must find the start again.
    package var tokenMark: UInt32?

    package var hasKnownInstance: Bool { instance != Self.unknownInstance }

    /// Whether both were read from the same device's record of the same instance.
    func repeats(_ other: FormerStart) -> Bool {
        name == other.name && (id.plan == other.id.plan || hasKnownInstance && instance == other.instance)
    }

    func isOutdated(now: Moment) -> Bool { now.age(ofStored: since) > Self.keepMilliseconds }

    /// The value of its row.
    var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(1)
        coder.bytes(&name.user, limit: DeviceName.bytesMax)
        coder.bytes(&name.device, limit: DeviceName.bytesMax)
        coder.field(&instance)
        let storedRun: UInt64 = coder.coded(run ?? 0)
        run = storedRun == 0 ? nil : storedRun
        coder.field(&isLabeled)
        coder.time(&since)
        var hasToken: Bool = tokenMark != nil
        coder.field(&hasToken)
        if hasToken { tokenMark = coder.coded(tokenMark ?? 0) }
    }
}

extension FormerStart {
    /// Decodes a row; nil if it is corrupt. The caller fills in the device's app.
    init?(_ key: StartRowKey, value: [UInt8]) {
        self.init(
            id: ID(plan: key.plan, number: key.number), name: DeviceName(app: 0, user: [], device: []), instance: 0,
            since: .zero)
        guard Coder.decode(value, { code(&$0) }) else { return nil }
    }
}

extension CardRecord {
    /// Whether a start may have created a card whose update token has not come.
    var lacksToken: Bool {
        switch phase {
        case .sending, .sent: !marks.contains(.onChannel) || card?.awaitsOwnToken == true
        case .showing: card?.awaitsOwnToken == true
        // Without a token, no end could take the card off the screen.
        case .withdrawn, .signedOut, .revoked:
            marks.contains(.sent) && marks.isDisjoint(with: [.tokenReported, .onChannel, .subscribedByStart])
        case .waiting, .failed, .closed: false
        }
    }
}
