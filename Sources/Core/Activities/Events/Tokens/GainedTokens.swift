import CarillonActivityTypes
package import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Collects the update tokens that this node gains, until `RivalFinder` asks the other nodes about them. Added tokens
/// are listed one by one, and loaded ones by their shard.
package final class GainedTokens {
    package struct Added {
        package let token: Destination
        package let shard: UInt16
        /// The batch that stores the token's row.
        package let batch: UInt64
    }

    /// False while there is no node to ask. Nothing is listed then.
    package var isWatched: Bool = false {
        didSet {
            if !isWatched {
                added = FIFO()
                loadedShards = []
            }
        }
    }
    package private(set) var loadedShards: Set<UInt16> = []
    private var added = FIFO<Added>()
    /// For each shard, the latest registration among the tokens that were loaded from its rows.
    private var latestLoaded = [WallTime](repeating: .distantPast, count: Int(Shard.registry) + 1)

    package var addedCount: Int { added.count }

    package func add(_ token: Destination, in shard: UInt16, batch: UInt64) {
        // The address of an Android card includes its activity, so it has no rival.
        guard isWatched, token.provider == .apns else { return }
        added.append(Added(token: token, shard: shard, batch: batch))
    }

    package func takeAdded() -> Added? { added.removeFirst() }

    func noteLoaded(_ row: TokenRow, in shard: UInt16) {
        latestLoaded[Int(shard)] = max(latestLoaded[Int(shard)], row.registeredAtMilliseconds)
        if isWatched { loadedShards.insert(shard) }
    }

    package func removeLoaded(_ shards: Set<UInt16>) { loadedShards.subtract(shards) }

    /// Tells a loaded token from that of an anonymous producer. Neither has a producer's name.
    fileprivate func isLoaded(_ row: TokenRow, since: WallTime, in shard: UInt16) -> Bool {
        row.producer.isEmpty && since <= latestLoaded[Int(shard)]
    }
}

extension UpdateTokens {
    /// This node's registration of a token, whether in use or in quarantine; nil if it has none.
    package func claim(to destination: Destination) -> TokenClaim? {
        if let token = active[destination] {
            return claim(token.row, of: token.keyState, since: token.followsSinceMilliseconds)
        }
        return quarantine[destination].map { claim($0.row, of: $0.keyState, since: $0.row.registeredAtMilliseconds) }
    }

    func claim(_ row: TokenRow, of keyState: KeyState, since: WallTime) -> TokenClaim {
        TokenClaim(row, of: keyState, since: since, isLoaded: gained.isLoaded(row, since: since, in: keyState.shard))
    }
}
