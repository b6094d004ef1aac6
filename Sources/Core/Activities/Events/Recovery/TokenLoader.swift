package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonRows
package import Wire

/// Loads update tokens from their rows.
package final class TokenLoader {
    private let context: OwnerContext
    private let keys: KeyStore
    private let tokens: UpdateTokens
    private let settler: Settler
    private let rejections: TokenRejections

    init(context: OwnerContext, keys: KeyStore, tokens: UpdateTokens, settler: Settler, rejections: TokenRejections) {
        self.context = context
        self.keys = keys
        self.tokens = tokens
        self.settler = settler
        self.rejections = rejections
    }

    /// Loads update tokens before the shard's other rows. Returns the rows that are left for the main pass.
    package func readAhead(tokens rows: ArraySlice<RowContent>, of shard: UInt16) -> [RowContent] {
        rows.filter { row in
            guard let token = TokenRow(row), token.fault == nil,
                let address = TokenRow.destination(key: row.key, apps: context.appIndex), tokens.active[address] == nil,
                tokens.quarantine[address] == nil, let keyState = keyState(of: token, in: shard)
            else { return true }
            tokens.load(address.moved(into: row), token, to: keyState)
            return false
        }
    }

    package func restoreTokens(_ rows: StagedRows, _ summary: inout RecoverySummary) {
        for (shard, destination, row) in rows.tokens {
            guard let keyState = keyState(of: row, in: shard), prevails(destination, keyState, row) else { continue }
            guard row.fault == nil else {
                rejections.restoreQuarantined(destination, keyState, row, rows.rejectionRecords[destination])
                summary.tokensQuarantined += 1
                continue
            }
            tokens.load(destination, row, to: keyState)
        }
        for (shard, destination) in rows.behind {
            guard let token = tokens.active[destination], token.keyState.shard == shard else { continue }
            token.keyState.setBehind(token, true)
            token.setServed(false)
        }
    }

    /// Deletes the `behind` rows, which say that a token lacks the state, of tokens that are gone or have no state to
    /// get. Nothing else would delete them. A quarantined token's row is deleted when the token leaves quarantine.
    package func removeObsoleteBehindRows(_ rows: StagedRows) {
        for (shard, destination) in rows.behind
        where context.shards.owns(shard) && tokens.quarantine[destination]?.keyState.shard != shard {
            if let token = tokens.active[destination], token.keyState.shard == shard, token.isBehind { continue }
            context.buffer.write(shard, .behind, tokens.tokenKey(destination), nil)
        }
    }

    private func keyState(of token: TokenRow, in shard: UInt16) -> KeyState? {
        let keyState = keys.keyState(for: token.activity, in: shard)
        tokens.gained.noteLoaded(token, in: shard)
        keyState?.noteToken(of: token.instance)
        keyState?.noteUse(stored: token.registeredAtMilliseconds)
        return keyState
    }

    /// A token belongs to one activity, but may have rows in two shards. Removes one of the two registrations, normally
    /// the older, and returns whether `row` is the one to keep.
    private func prevails(_ destination: Destination, _ keyState: KeyState, _ row: TokenRow) -> Bool {
        guard let known = tokens.claim(to: destination) else { return true }
        let loaded: TokenClaim = tokens.claim(row, of: keyState, since: row.registeredAtMilliseconds)
        guard tokens.rivalRules.verdict(on: known, against: loaded, app: destination.app) == .rivalStays else {
            context.buffer.write(keyState, .token, tokens.tokenKey(destination), nil)
            context.buffer.write(keyState, .behind, tokens.tokenKey(destination), nil)
            return false
        }
        settler.removeToken(destination)
        tokens.removeQuarantined(destination)
        return true
    }
}
