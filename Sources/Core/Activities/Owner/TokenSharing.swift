import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonRows
package import Wire

/// Saves memory by letting the rows of Android cards share their FCM token's bytes with the registry's row.
///
/// This applies to owners and replicas alike. A card keeps the shared bytes alive when the registry drops its row, so
/// the card's removal can still be sent after a sign-out.
package final class TokenSharing {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens

    init(context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
    }

    package var hasLenders: Bool { registry.table.hasAndroid }

    /// For a row of an Android card, returns an equal row that borrows the FCM token's bytes from the device registry,
    /// and makes the card's `TokenEntry` use it. Any other row is returned unchanged.
    package func sharingBytes(of row: RowContent) -> RowContent {
        guard row.kind == StoredKind.token.rawValue || row.kind == StoredKind.behind.rawValue, hasLenders,
            row.withKey(CardAddress.mayEnd), let card = TokenRow.destination(key: row.key, apps: context.appIndex),
            let lender = card.deviceToken.flatMap(registry.table.storedCopy)
        else { return row }
        let shared: RowContent = row.borrowingFCMToken(from: lender)
        tokens.active[card]?.move(intoEqual: shared)
        return shared
    }
}
