import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Decides what erasing a user removes: the user's data up to the time of the erasure, and the activities that involve
/// nobody else.
struct ErasureScope {
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let cards: CardLayer

    init(registry: DeviceRegistry, tokens: UpdateTokens, cards: CardLayer) {
        self.registry = registry
        self.tokens = tokens
        self.cards = cards
    }

    func covers(_ token: Destination, _ row: TokenRow) -> Bool {
        registry.wasErased(row.deviceName(app: token.app), since: tokens.earliestSignOut(covering: token, row))
    }

    /// Whether the activity involves only erased users. Call it only if the erasure covers something in the activity.
    /// `hadTokens` says that the erasure has removed its tokens already.
    func coversWhole(_ keyState: KeyState, hadTokens: Bool = false) -> Bool {
        guard keyState.share == nil, cards.erasure.coversAllStarts(of: keyState, hadTokens: hadTokens) else {
            return false
        }
        let isOnlyToken: Bool = keyState.tokenCount + tokens.quarantine.destinations(of: keyState).count == 1
        func isOwn(_ token: Destination, _ row: TokenRow) -> Bool {
            guard row.user.isEmpty, cards.queries.wasStarted(keyState) else { return covers(token, row) }
            // The app of a started user may register its token without naming the user.
            guard !row.device.isEmpty else { return isOnlyToken }
            return cards.queries.startedDevice(meantBy: row.deviceName(app: keyState.account.app), in: keyState) != nil
        }
        return keyState.subscribers.tokensByInstance.joined().allSatisfy {
            ($0 as? TokenEntry).map { isOwn($0.destination, $0.row) } ?? true
        }
            && tokens.quarantine.destinations(of: keyState).allSatisfy { token in
                tokens.quarantine[token].map { isOwn(token, $0.row) } ?? true
            }
    }
}
