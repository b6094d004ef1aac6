internal import Codes

/// Decides when the demo kills a node. The kill may be late, but is never skipped.
enum KillPolicy {
    private static let healthWaitMilliseconds: Int64 = 20_000
    private static let ownerWaitMilliseconds: Int64 = 120_000

    /// The node to kill now, or nil to try again. A cluster that a busy machine has disturbed gets time to recover,
    /// because it survives a loss only while its replicas are in sync.
    static func victim(isHealthy: Bool, waitedMilliseconds: Int64, owner: () -> String?) throws(Fault) -> String? {
        guard isHealthy || waitedMilliseconds >= healthWaitMilliseconds else { return nil }
        if let name = owner() { return name }
        guard waitedMilliseconds < ownerWaitMilliseconds else {
            throw Fault(.noAnswer, "no node reported the match's owner within \(ownerWaitMilliseconds / 1000) s")
        }
        return nil
    }
}
