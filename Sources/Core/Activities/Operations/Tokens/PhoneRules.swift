import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Keeps a phone that registers directly from harming other users: it cannot take or remove their tokens, and its user
/// gets only a small part of the limits that all phones share.
package final class PhoneRules {
    /// Most activities without an event that one user's phones may have created on this node.
    private static let activitiesPerUserMax: Int = 200
    /// One user's phones may create at most one in this many of the keys that all phones may. It matters only if
    /// `limits.keys` is low.
    private static let sharesOfKeys: Int = 20

    /// The activities that each user's phones have created, by the hash of the user. Some may since have had an event
    /// or been forgotten, until `prune` drops them.
    private var created = LargeMap<Int, [Key]>()
    /// The position in `created` that is checked next for outdated entries.
    private var sweepAt: Int = 0

    private let keys: KeyStore
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let cards: CardLayer

    package init(keys: KeyStore, registry: DeviceRegistry, tokens: UpdateTokens, cards: CardLayer) {
        self.keys = keys
        self.registry = registry
        self.tokens = tokens
        self.cards = cards
    }

    /// Whether a phone asks outside its claim, and has no card of the activity that would entitle it to.
    func lacksRight(_ input: RegisterInput) -> Bool {
        guard input.isOutsideClaim else { return false }
        guard let keyState = keys.states[input.key] else { return true }
        let hasToken: Bool = tokens.knownInstance(input.destination, keyState) != nil && !namesUnownedToken(input)
        if hasToken, !namesOtherToken(input) { return false }
        return cards.startedCard(on: input.deviceName, in: keyState) == .nothing
            && cards.formerStarts(meantBy: input, in: keyState).isEmpty
    }

    /// Refuses a phone's request that names an activity, an update token or a start of others; otherwise nil.
    func refusal(ofOthers input: RegisterInput) -> Fault? {
        guard !lacksRight(input) else { return .outsideClaim }
        guard input.producer.isOfPhones, namesOtherStart(input) || namesOtherToken(input) else { return nil }
        return Fault(.phoneNotAllowed, "another device has this card", at: "token")
    }

    /// Whether a phone names a token that the backend registered without user and device. Nothing shows that it is
    /// this phone's, so it stays as it is.
    func namesUnownedToken(_ input: RegisterInput) -> Bool {
        input.producer.isOfPhones && row(of: input).map { $0.user.isEmpty && $0.device.isEmpty } == true
    }

    /// Refuses a phone's new update token if its user has too many activities without an event, or too many devices in
    /// this activity; otherwise nil. `keyState` is nil if the registration would create the activity.
    func refusal(toAdd input: RegisterInput, to keyState: KeyState?) -> Fault? {
        guard input.producer.isOfPhones else { return nil }
        guard let keyState else {
            let most: Int = max(1, min(Self.activitiesPerUserMax, input.keysMax / Self.sharesOfKeys))
            guard prune(Self.account(of: input)) >= most else { return nil }
            return Fault(.phoneLimit, "the user has tokens for \(most) activities that have had no event yet")
        }
        let most: Int = DeviceTable.devicesPerUserMax
        guard !input.user.isEmpty, keyState.tokenCount + keyState.subscribers.awaitingRuns.count >= most else {
            return nil
        }
        let own: [TokenEntry] = tokens.active.tokens(matching: Self.owner(of: input)).filter { $0.keyState == keyState }
        // A device keeps its tokens of earlier instances too.
        let devices = Set<[UInt8]>(own.map(\.owner.device))
        guard devices.count >= most, !devices.contains(input.device) else { return nil }
        return Fault(.phoneLimit, "the user has tokens of \(most) devices for this activity")
    }

    /// Counts an activity against its user's limit, after a phone's registration has created it.
    func noteCreation(by input: RegisterInput) {
        guard input.producer.isOfPhones else { return }
        created.change(Self.account(of: input), from: []) { $0.append(input.key.base) }
        // Prune two users' lists for each one that may be new, so that the table stays in proportion to the activities.
        for _ in 0..<2 where !created.isEmpty {
            sweepAt = sweepAt > 0 ? min(sweepAt, created.count) - 1 : created.count - 1
            prune(created.entry(at: sweepAt).key)
        }
    }

    /// Drops from a user's list in `created` the activities that are gone or have had an event, and returns how many
    /// are left.
    @discardableResult private func prune(_ account: Int) -> Int {
        let count: Int? = created.change(account) { list in
            list.removeAll { keys.states[$0].map { $0.newest != nil } ?? true }
            return list.count
        }
        if count == 0 { created.removeValue(forKey: account) }
        return count ?? 0
    }

    /// Whether a request without a user would be applied to the start of a signed-in user's device with the same ID.
    private func namesOtherStart(_ input: RegisterInput) -> Bool {
        guard input.user.isEmpty, let keyState = keys.states[input.key],
            let started = cards.queries.startedDevice(meantBy: input.deviceName, in: keyState)
        else { return false }
        return !started.user.isEmpty && registry.table.slot(of: started) != nil
    }

    private func namesOtherToken(_ input: RegisterInput) -> Bool {
        guard let row = row(of: input) else { return false }
        guard !row.user.isEmpty || !row.device.isEmpty else { return !row.activity.elementsEqual(input.key.nameBytes) }
        let hasOtherUser: Bool = !row.user.isEmpty && row.user != input.user
        let hasOtherDevice: Bool = !row.device.isEmpty && row.device != input.device
        return (hasOtherUser || hasOtherDevice) && !hasFormerID(row, of: input)
    }

    /// Whether the same phone has registered the token under an earlier device ID.
    func hasFormerID(_ row: TokenRow, of input: RegisterInput) -> Bool {
        row.device != input.device
            && registry.table.formerNames(of: input.deviceName).contains(
                where: row.deviceName(app: input.destination.app).mayMean)
    }

    private func row(of input: RegisterInput) -> TokenRow? {
        tokens.active[input.destination]?.row ?? tokens.quarantine[input.destination]?.row
    }

    /// Whom a registration counts against: its user, or its device if it names no user.
    private static func owner(of input: RegisterInput) -> DeviceName {
        DeviceName(app: input.destination.app, user: input.user, device: input.user.isEmpty ? input.device : [])
    }

    private static func account(of input: RegisterInput) -> Int { owner(of: input).hashValue }
}
