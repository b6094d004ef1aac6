import Cards
import Delivery
import Devices
import Events
import Keys
import Rows

/// Decides what an erasure covers: a user's data up to its time, and the activities that involve nobody else.
struct ErasureScope {
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let cards: CardLayer

    init(registry: DeviceRegistry, tokens: UpdateTokens, cards: CardLayer) {
        self.registry = registry
        self.tokens = tokens
        self.cards = cards
    }

    func covers(_ token: TokenRow, of name: Name) -> Bool {
        registry.wasErased(token.deviceName(app: name.account.app), since: token.registeredAtMilliseconds)
    }

    /// Call it for an activity in which something is covered.
    func coversWhole(_ name: Name) -> Bool {
        guard cards.erasure.coversAllStarts(of: name) else { return false }
        let isOnlyToken: Bool = name.tokenCount + tokens.quarantine.destinations(of: name).count == 1
        func isOwn(_ row: TokenRow) -> Bool {
            guard row.user.isEmpty, cards.queries.wasStarted(name) else { return covers(row, of: name) }
            // The app of a started user may register its token without naming the user.
            guard !row.device.isEmpty else { return isOnlyToken }
            return cards.queries.startedDevice(meantBy: row.deviceName(app: name.account.app), in: name) != nil
        }
        return name.followers.tokensByInstance.joined().allSatisfy { ($0 as? TokenEntry).map { isOwn($0.row) } ?? true }
            && tokens.quarantine.destinations(of: name).compactMap { tokens.quarantine[$0]?.row }.allSatisfy(isOwn)
    }
}
