import Coordination
import CoreTypes
import Wire

/// Checks the epochs in replication messages against the coordinator's log, which alone assigns them. A promise or row
/// with an epoch far in the future would be stored on every replica and lock out all later owners for good.
extension NodeCore {
    /// How far a sender's epoch may be ahead, since the local log may lag. If it lags further, the sender retries.
    private static let epochsAhead: UInt64 = 1

    /// The message without its implausible parts; nil when nothing is left.
    func credible(_ message: ReplicationMessage) -> ReplicationMessage? {
        switch message {
        case .promise(let requests):
            let known = requests.filter { canBe($0.epoch, of: $0.shard) }
            return known.isEmpty ? nil : .promise(known)
        case .promised(let answers):
            let known = answers.filter { canBe($0.epoch, of: $0.shard) }
            return known.isEmpty ? nil : .promised(known)
        case .rows(let piece):
            let isPossible = piece.to.epoch <= piece.epoch && piece.rows.allSatisfy { $0.version <= piece.to }
            return isPossible ? message : nil
        case .copies, .copied, .rowsTaken, .rowsWanted, .digests, .linkAsked, .linkHeard: return message
        }
    }

    private func canBe(_ epoch: UInt64, of shard: UInt16) -> Bool {
        let before = Int(shard) < promisedBefore.count ? promisedBefore[Int(shard)] : 0
        let known = max(state.placement[shard].epoch, before)
        return epoch <= known || epoch - known <= Self.epochsAhead
    }
}
