import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonRows
package import Wire

/// Lets the rows of Android cards borrow their FCM token from the registry's row, on owners and replicas alike.
///
/// A card keeps that row alive when the registry drops it, so its removal can still be sent after a sign-out.
package final class TokenSharing {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens

    init(context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens) {
        (self.context, self.registry, self.tokens) = (context, registry, tokens)
    }

    package var hasLenders: Bool { registry.table.hasAndroid }

    /// An equal row, into which the card's subscriber points from now on.
    package func sharingBytes(of row: RowContent) -> RowContent {
        guard row.kind == StoredKind.token.rawValue || row.kind == StoredKind.behind.rawValue, hasLenders,
            row.withKey(CardAddress.mayEnd), let card = TokenRow.destination(key: row.key, apps: context.appIndex),
            let lender = card.deviceToken.flatMap({ registry.table.token($0) })?.destination
        else { return row }
        let (bytes, start): ([UInt8], Int) = (lender.storage.array, row.keyCount - card.addressRange.count)
        var shared: RowContent = row
        if !row.storage.borrows(from: bytes),
            let storage = row.storage.borrowing(lender.addressRange, of: bytes, at: start)
        {
            shared = RowContent(kind: row.kind, storage: storage, keyCount: row.keyCount, hasValue: row.hasValue)
        }
        tokens.active[card]?.move(intoEqual: shared)
        return shared
    }
}
