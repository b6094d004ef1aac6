import Wire

/// The inputs of the coordinator's scan of all shards for placement changes. After a scan that found nothing to do,
/// scans are skipped until these change.
struct ScanKey: Hashable {
    var placement: UInt64
    var facts: UInt64
    var abilities: [NodeID: Situation.Ability]
    var candidates: [PlacementPlan.Candidate]
    var layout: ReplicaLayout
    var isPaused: Bool = false
}

/// Cached scan results: shards that can be skipped until their entry or the members change.
struct ScanMemory: Sendable {
    private var abilities: [NodeID: Situation.Ability] = [:]
    private var candidates: [PlacementPlan.Candidate] = []
    private var layout: ReplicaLayout?
    private var isPaused: Bool = false
    /// By shard number, the `ShardEntry.epoch` at which the shard's placement needed no change; 0 if unknown.
    private var calm = [UInt64](repeating: 0, count: Placement.entryCount)
    /// By shard number, the `ShardEntry.epoch` at which the shard needed new replicas while no more moves were allowed;
    /// 0 if unknown.
    private var deferred = [UInt64](repeating: 0, count: Placement.entryCount)

    /// Clears the cache if the members or the `ReplicaLayout` have changed, or rebalancing was paused or resumed.
    mutating func follow(_ key: ScanKey) {
        guard
            key.abilities != abilities || key.candidates != candidates || key.layout != layout
                || key.isPaused != isPaused
        else { return }
        self = ScanMemory()
        isPaused = key.isPaused
        abilities = key.abilities
        candidates = key.candidates
        layout = key.layout
    }

    func isCalm(_ index: Int, epoch: UInt64) -> Bool { epoch != 0 && calm[index] == epoch }
    func isDeferred(_ index: Int, epoch: UInt64) -> Bool { epoch != 0 && deferred[index] == epoch }
    mutating func noteCalm(_ index: Int, epoch: UInt64) { calm[index] = epoch }
    mutating func noteDeferred(_ index: Int, epoch: UInt64) { deferred[index] = epoch }
}
