import CarillonActivityTypes
import CarillonKeys
package import CarillonPrimitives
import CarillonRows
package import Wire

/// One registration of an update token, with the facts that decide between it and a *rival*: a registration of the same
/// token in another shard.
package struct TokenClaim: Hashable {
    package private(set) var shard: UInt16 = 0
    /// The activity's name, without its app. All parts of a split activity have the same.
    package private(set) var activity: [UInt8] = []
    package private(set) var user: [UInt8] = []
    private(set) var device: [UInt8] = []
    /// The producer that created the activity.
    private(set) var creator: [UInt8] = []
    /// The producer that registered the token. Nil if it was loaded from a row without a `TokenRow.source`.
    private(set) var registrant: [UInt8]?
    /// When the token was first registered for the activity, as far as its owner knows.
    package private(set) var since: WallTime = .zero
    /// When it was last registered.
    package private(set) var registeredAt: WallTime = .zero

    package init() {}

    init(_ row: TokenRow, of keyState: KeyState, since: WallTime, isLoaded: Bool) {
        shard = keyState.shard
        activity = Array(keyState.stem.ownNameBytes)
        user = row.user
        device = row.device
        creator = keyState.creator
        registrant = Self.registrant(of: row, creator: creator, isLoaded: isLoaded)
        self.since = row.firstRegisteredAt ?? since
        registeredAt = row.registeredAtMilliseconds
    }

    private static func registrant(of row: TokenRow, creator: [UInt8], isLoaded: Bool) -> [UInt8]? {
        guard row.producer.isEmpty else { return row.producer }
        switch row.source {
        case .phone: return Array(ProducerProtocol.phoneCaller.utf8)
        // A row has no producer's name, so the activity's own backend stands in.
        case .backend: return creator.isOfPhones ? [] : creator
        case nil: return isLoaded ? nil : []
        }
    }

    /// The same claim by another clock, which is `milliseconds` behind the one that dated it.
    package func setBack(by milliseconds: Int64) -> TokenClaim {
        var claim: TokenClaim = self
        claim.since -= milliseconds
        claim.registeredAt -= milliseconds
        return claim
    }

    package mutating func code(_ coder: inout Coder) {
        coder.field(&shard)
        coder.bytes(&activity, limit: Key.bytesMax)
        coder.bytes(&user, limit: Int(UInt8.max))
        coder.bytes(&device, limit: DeviceName.bytesMax)
        coder.bytes(&creator, limit: Int(UInt16.max))
        coder.optional(&registrant, blank: []) { $1.bytes(&$0, limit: Int(UInt16.max)) }
        coder.time(&since)
        coder.time(&registeredAt)
    }
}
