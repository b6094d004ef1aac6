internal import CarillonAPI
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonOverview
import CarillonPrimitives
internal import CarillonTelemetry
internal import CarillonWeb
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Asks the peers whether they still accept the credentials that this node has derived on an empty volume.
///
/// Threads: the core's.
struct CredentialPoll {
    /// The `Forward.request` number of these queries, which the gateway never uses.
    static let request: UInt64 = .max - 8
    /// The interval grows, because a disagreement among the peers can last.
    private static let intervalMilliseconds: ClosedRange<Int64> = 100...2_000

    private let core: NodeCore
    private let name: String
    private let credentials: NodeCredentials
    private let inventory: CredentialInventory
    private let writer: TaskThread
    private let log: Logger
    private let startedWithoutCluster: Bool
    private var reports: [NodeID: CredentialReport] = [:]
    private var interval: Int64 = Self.intervalMilliseconds.lowerBound
    private var dueAt: BootTime = .distantPast

    init(_ parts: borrowing CoreLoop.Parts, writer: TaskThread) {
        core = parts.core
        name = parts.nodeName
        credentials = parts.credentials
        log = parts.log
        inventory = CredentialInventory(parts)
        self.writer = writer
        startedWithoutCluster = parts.core.bootstrapConfig == nil
    }

    /// Settles what can be settled, and returns the queries to send now.
    mutating func check(now: Moment) -> [(request: Forward, to: Member)] {
        guard now.boot >= dueAt, core.bootstrapConfig != nil else { return [] }
        decide(now: now)
        guard !credentials.unconfirmed.isEmpty else {
            dueAt = .distantFuture
            return []
        }
        dueAt = now.boot + interval
        interval = min(interval + interval / 20, Self.intervalMilliseconds.upperBound)
        return livePeers.map { peer in
            let frames: [[UInt8]] = ProducerMessage.nodeStatus(DocumentQuery(sequence: 1, of: peer.name)).frames()
            return (Forward(request: Self.request, hops: 0, user: [], session: 0, content: .frames(frames)), peer)
        }
    }

    mutating func receive(_ response: Forwarded, from peer: NodeID, now: Moment) {
        guard case .success(.nodeStatus(_, let bytes)) = GatewayMessage.decode(response.frames),
            let status = try? StatusReport(json: JSONValue(parsing: bytes.span, limits: .nodeReport)),
            status.cluster?.identity == core.cluster.map({ "\($0)" })
        else { return }
        reports[peer] = CredentialReport(status: status)
        decide(now: now)
    }

    private var livePeers: [Member] {
        core.members.filter { ($0.state == .alive || $0.state == .suspect) && $0.member.name != name }.map(\.member)
    }

    /// A cluster that has just been created has revoked nothing.
    private var isFounder: Bool {
        startedWithoutCluster && core.bootstrapConfig?.voters.contains { $0.id == core.id } == true
    }

    private func decide(now: Moment) {
        for credential in credentials.unconfirmed {
            let verdict: CredentialVerdict = isFounder ? .confirmed : verdict(on: credential, now: now)
            credentials.apply(verdict, to: credential.digest)
            if verdict.isFinal { record(credential, isConfirmed: verdict == .confirmed) }
        }
    }

    private func verdict(on credential: NodeCredentials.Unconfirmed, now: Moment) -> CredentialVerdict {
        let peers: [Member] = livePeers
        let heard: [CredentialReport] = peers.compactMap { reports[$0.id] }
        guard heard.count == peers.count, let mark = inventory.mark(of: credential.digest) else { return .open }
        let knowsMembers: Bool = core.hasLease(now: now) && core.id.map(core.isPresent) == true
        let live = Set<String>(peers.map(\.name) + [name])
        return CredentialVerdict(
            of: mark, credential.kind, reports: heard,
            isEveryMember: knowsMembers && core.state.present.allSatisfy { live.contains($0.member.name) })
    }

    private func record(_ credential: NodeCredentials.Unconfirmed, isConfirmed: Bool) {
        if !isConfirmed { log.warning("derived credential revoked", ["text": .string(credential.advice)]) }
        Task.detached(executorPreference: writer) { [log] in
            do throws(Fault) { try credential.record(isConfirmed) } catch {
                log.warning("credential must be confirmed again after a restart", ["error": .text(error)])
            }
        }
    }
}
