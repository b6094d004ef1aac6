internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConsensus
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonMembership
internal import CarillonOwner
internal import CarillonReplication
internal import CarillonStorage
internal import CarillonTelemetry
import CarillonTransfer
internal import Messaging

/// A snapshot of the counters of a node's parts. The rows of `Metrics` read from it, because the core may be used only
/// on its thread, and the other parts would take a lock for every metric.
struct MetricReadings {
    /// The sizes of the tables and windows in `OwnerCore`.
    struct Held {
        let keys, tokens, deviceTokens, quarantined, deadKept, startsPending, lockedOut, waiting,
            startWindowPercent: Int
        let commitWaitMilliseconds: Int64

        init(_ owner: borrowing OwnerCore) {
            keys = owner.status.keyCount
            tokens = owner.status.tokenCount
            deviceTokens = owner.status.deviceTokenCount
            quarantined = owner.status.quarantinedCount
            deadKept = owner.status.deadKeptCount
            startsPending = owner.status.startsPendingCount
            lockedOut = owner.status.lockedOutCount
            waiting = owner.status.waitingCount
            startWindowPercent = owner.startWindowPercent
            commitWaitMilliseconds = owner.commitWaitMilliseconds
        }
    }

    let ageOfNewestUnsent: Int64
    let gateway: GatewayCounters
    let sessions, credit, requests, forwards: Int
    let port: ProducerPort.Statistics
    let owner: OwnerCounters
    let held: Held
    let heldBack: Int
    let admission: AdmissionCounters
    let node: NodeCounters
    let membership: MembershipCounters
    let consensus: ConsensusCounters
    let shards: ShardCounters
    let loop: LoopCounters
    let ackNanoseconds: LatencyHistogram
    let apns: ProviderStatistics
    let store: StoreStatistics
    let lostLogLines: UInt64
}

/// The counters that `CoreLoop` and its I/O parts keep, as opposed to those of `NodeCore`.
struct LoopCounters {
    var receipts: UInt64 = 0
    /// The number of receipts that could not be sent to their producer, as when its queue was full.
    var receiptsDropped: UInt64 = 0
    var storeFull: UInt64 = 0
    var dispatchFull: UInt64 = 0
    /// The number of messages from other nodes that could not be decoded.
    var meshUndecodable: UInt64 = 0
    /// The number of messages from other nodes whose claimed sender did not match their certificate.
    var impostors: UInt64 = 0
    /// Turns of the core thread.
    var turns: UInt64 = 0
}
