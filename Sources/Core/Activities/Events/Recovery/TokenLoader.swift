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
            guard let keyState = keyState(of: row, in: shard), isNewest(destination, keyState, row) else { continue }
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
        keyState?.noteToken(of: token.instance)
        keyState?.noteUse(stored: token.registeredAtMilliseconds)
        return keyState
    }

    /// A token belongs to one activity, but may have rows in two shards. Removes one of the two registrations, normally
    /// the older, and returns whether `row` is the one to keep.
    private func isNewest(_ destination: Destination, _ keyState: KeyState, _ row: TokenRow) -> Bool {
        let known = tokens.active[destination]?.registeredAtMilliseconds
        let faulty = tokens.quarantine[destination]?.row.registeredAtMilliseconds
        guard let other = known ?? faulty else { return true }
        // A card never changes its user, so if the two registrations name different users, the later one is wrong.
        let user: [UInt8] = (tokens.active[destination]?.row ?? tokens.quarantine[destination]?.row)?.user ?? []
        let isDisputed: Bool = !user.isEmpty && !row.user.isEmpty && user != row.user
        let isNewer: Bool = other < row.registeredAtMilliseconds
        guard isDisputed ? !isNewer : prevails(keyState, over: tokens.active[destination], isNewer: isNewer) else {
            context.buffer.write(keyState, .token, tokens.tokenKey(destination), nil)
            context.buffer.write(keyState, .behind, tokens.tokenKey(destination), nil)
            return false
        }
        settler.removeToken(destination)
        tokens.removeQuarantined(destination)
        return true
    }

    /// Whether a token's loaded registration for `keyState` wins over `known`, its registration for another key. The
    /// newer one wins, unless it takes the token from another producer, which an owner that knew both would have
    /// refused.
    private func prevails(_ keyState: KeyState, over known: TokenEntry?, isNewer: Bool) -> Bool {
        guard let known else { return isNewer }
        let (older, taker) =
            isNewer
            ? (known.keyState, keyState.creator)
            : (keyState, known.producer.isEmpty ? known.keyState.creator : known.producer)
        // A key whose tokens were read ahead does not know its creator yet.
        let registrant = isNewer && !context.shards.serves(older.shard) ? known.producer : nil
        let isStolen = !taker.isEmpty && context.isOfOtherProducer(older, registrant: registrant, for: taker)
        return isNewer != isStolen
    }
}
