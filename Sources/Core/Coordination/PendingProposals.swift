import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Remembers the coordinator's recent proposals to the Raft log, so that they are not repeated while they wait to be
/// applied.
struct PendingProposals: Sendable {
    /// What a proposal is about, other than the entry of a shard.
    enum Subject: Hashable {
        case enroll(NodeID)
        case remove(NodeID)
        case describe(NodeID)
        case generation(NodeID)
        case voters
        case upgrade
    }

    private let timeout: Int64
    private var subjects: [Subject: BootTime] = [:]
    private var places = Array(repeating: (epoch: UInt64(0), until: BootTime.distantPast), count: Placement.entryCount)
    private var confirms = Array(
        repeating: (epoch: UInt64(0), until: BootTime.distantPast), count: Placement.entryCount)
    private var handoffs = Array(
        repeating: (epoch: UInt64(0), until: BootTime.distantPast), count: Placement.entryCount)

    init(settings: CoordinatorSettings = CoordinatorSettings()) {
        timeout = settings.mutant.injectsBug(.edgeTriggered) ? Int64.max / 2 : settings.proposalMilliseconds
    }

    /// Returns true and marks `subject` as pending, unless it was proposed within `proposalMilliseconds`.
    mutating func start(_ subject: Subject, now: BootTime) -> Bool {
        if let until = subjects[subject], now < until { return false }
        if subjects.count > 4096 { subjects = subjects.filter { $0.value > now } }
        subjects[subject] = now &+ timeout
        return true
    }

    /// Returns true and marks the shard's entry for `epoch` as pending, unless it was proposed recently.
    mutating func startPlace(_ shard: UInt16, epoch: UInt64, now: BootTime) -> Bool {
        Self.start(&places[Int(shard)], epoch: epoch, now: now, timeout: timeout)
    }

    /// Returns true and marks a `ClusterCommand.confirm` for the shard's `epoch` as pending, unless it was proposed
    /// recently.
    mutating func startConfirm(_ shard: UInt16, epoch: UInt64, now: BootTime) -> Bool {
        Self.start(&confirms[Int(shard)], epoch: epoch, now: now, timeout: timeout)
    }

    /// Whether a `ClusterCommand.confirm` for the shard's `epoch` was proposed, however long ago.
    func hasProposedConfirm(_ shard: UInt16, epoch: UInt64) -> Bool { confirms[Int(shard)].epoch == epoch }

    /// Returns true and marks a handoff request for the shard's `epoch` as pending, unless one was sent recently.
    mutating func startHandoff(_ shard: UInt16, epoch: UInt64, now: BootTime) -> Bool {
        Self.start(&handoffs[Int(shard)], epoch: epoch, now: now, timeout: timeout)
    }

    private static func start(
        _ item: inout (epoch: UInt64, until: BootTime), epoch: UInt64, now: BootTime, timeout: Int64
    ) -> Bool {
        if item.epoch == epoch, now < item.until { return false }
        item = (epoch, now &+ timeout)
        return true
    }
}
