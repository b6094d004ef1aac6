import Delivery
import Primitives

/// Applies the registry's sign-outs to this node's update tokens: when a sign-out arrives, and when a token is loaded
/// or leaves quarantine.
final class SignOutEnforcer {
    private static let stepsAtOnce: Int = 1_000

    let ends: SignOutEnds
    /// Tokens of shards that are still being loaded.
    private var parked: [UInt16: [TokenEntry]] = [:]

    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let settler: Settler
    private let reports: AppReports

    init(
        context: OwnerContext, shards: OwnedShards, buffer: WriteBuffer, registry: DeviceRegistry,
        tokens: UpdateTokens, settler: Settler, reports: AppReports
    ) {
        self.shards = shards
        self.buffer = buffer
        self.registry = registry
        self.tokens = tokens
        self.settler = settler
        self.reports = reports
        ends = SignOutEnds(context: context, shards: shards, buffer: buffer)
    }

    var hasWork: Bool { registry.signOuts.hasNews || !tokens.signedOut.isEmpty }

    /// Call it before the turn releases events.
    func endTurn() {
        for shard in parked.isEmpty ? [] : parked.keys.sorted() where shards.serves(shard) || !shards.owns(shard) {
            for token in parked.removeValue(forKey: shard) ?? [] { tokens.noteIfSignedOut(token, token.row) }
        }
        for _ in 0..<Self.stepsAtOnce {
            if let token = tokens.takeSignedOut() {
                stopIfSignedOut(token)
            } else if let pattern = registry.takeNewSignOut() {
                for token in tokens.active.tokens(matching: pattern) { tokens.noteIfSignedOut(token, token.row) }
            } else {
                break
            }
        }
        ends.offerDue()
    }

    func stopIfSignedOut(_ token: TokenEntry) {
        guard let departure = tokens.departure(of: token, token.row), token.name.isUsed,
            tokens.active[token.destination] === token
        else { return }
        guard shards.serves(token.name.shard) else { return parked[token.name.shard, default: []].append(token) }
        stop(token, ends: departure == .withEnd)
    }

    func stop(_ token: TokenEntry, ends sendsEnd: Bool) {
        buffer.recall(from: token, of: token.name)
        tokens.remove(token.destination)
        if sendsEnd {
            ends.begin(for: token)
            if !token.row.isReplaced { reports.noteSignOutEnd(of: token.owner) }
        }
        settler.review(token.name)
    }
}
