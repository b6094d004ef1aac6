import CarillonActivityTypes
import CarillonCluster
import CarillonDelivery
import CarillonGateway
import CarillonPipeline
import CarillonPrimitives
import LiveActivity
import Wire

func token(_ number: Int) -> Destination { Destination(kind: .token, app: 0, address: Array("\(number)".utf8)) }

func item(_ keyHandle: UInt64, sequence: UInt64 = 1) -> PushItem {
    PushItem(
        keyHandle: keyHandle, sequence: sequence, timestampSeconds: 0, event: .update, important: false, quiet: false,
        priority: 5, expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
        layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .alone))
}

/// The pipeline of a node that has not started, so that its core has no work of its own, and the I/O around it.
final class ScriptedIO: PipelineIO {
    let pipeline: Pipeline
    var now = Moment(wallMilliseconds: 0, bootMilliseconds: 0)
    /// The numbers of requests and data frames that wait, and the nanoseconds that each takes.
    var (requests, frames, cost): (Int, Int, Int64) = (0, 0, 0)
    var frameBytes = 0
    /// Runs in each step that reads requests or frames.
    var whileReading: (ScriptedIO) -> Void = { _ in }
    /// What the next `flush` could not send.
    var unsent: [UInt64] = []
    var mailbox: [LaneOffer] = []
    var capacity = Int.max
    var acceptsWithdrawals = true
    private(set) var withdrawn: [UInt64] = []
    private(set) var controlReads = 0
    private var nanoseconds: Int64 = 0

    init(pipeline: Pipeline) { self.pipeline = pipeline }

    init() {
        let core = NodeCore(
            settings: NodeCoreSettings(core: OwnerSettings(apps: ["shop"]), clusterName: "test", voters: ["n1"]),
            description: NodeDescription(name: "n1", control: "", data: "", producers: ""), random: 1)
        let settings = GatewaySettings(
            node: "n1", software: "test", cluster: "test", apps: ["shop"],
            access: AccessControl(producers: [:], admins: [:], insecure: true),
            linters: AppLinters([[AppLinters.Rule(linter: PayloadLinter(inspector: PayloadInspector()))]]))
        pipeline = Pipeline(core: core, gateway: Gateway(settings), gatherMilliseconds: 10)
    }

    /// Returns the end of the rest that follows.
    @discardableResult func turn(at time: Int64 = 0) -> Int64? {
        var io = self
        now = Moment(wallMilliseconds: time, bootMilliseconds: time)
        return pipeline.turn(&io, now: now)?.milliseconds
    }

    func readClocks() -> Moment { now }
    func readNanoseconds() -> Int64 { nanoseconds }

    func receiveControl(isRepeat: Bool, now: Moment) -> Bool {
        controlReads += 1
        return false
    }

    func beginRequests(from listener: RequestSource, now: Moment) -> Bool { listener == .zeroMQ && requests > 0 }

    func receiveRequests(from listener: RequestSource, atMost count: Int, now: Moment) -> ReadStep {
        whileReading(self)
        let taken = min(count, requests)
        for _ in 0..<taken {
            let hello = ProducerMessage.hello(Hello(sequence: 1, client: "test"))
            pipeline.gateway.receive(.success(hello), from: Connection(number: 1), core: pipeline.core, now: now) {
                nil
            }
        }
        (requests, nanoseconds) = (requests - taken, nanoseconds + Int64(taken) * cost)
        return ReadStep(cost: taken, hasMore: requests > 0)
    }

    var hasData: Bool { frames > 0 }

    func receiveData(atMost count: Int, now: Moment) -> ReadStep {
        whileReading(self)
        let taken = min(count, frames)
        (frames, nanoseconds) = (frames - taken, nanoseconds + Int64(taken) * cost)
        return ReadStep(cost: taken * frameBytes, hasMore: frames > 0)
    }

    func receiveResults(now: Moment) {}
    func willEndTurn(now: Moment) {}
    func perform(_ effect: NodeEffect, now: Moment) {}
    func perform(_ effect: GatewayEffect, now: Moment) {}
    func send(_ message: DataMessage, to member: Member, now: Moment) {}
    func flush() -> [UInt64] { exchange(&unsent, with: []) }

    var longestQueue: Int { mailbox.count }

    func post(_ offers: [LaneOffer]) -> [LaneOffer] {
        guard mailbox.count + offers.count <= capacity else { return offers }
        mailbox += offers
        return []
    }

    func withdraw(keyHandles: [UInt64]) -> Bool {
        if acceptsWithdrawals { withdrawn += keyHandles }
        return acceptsWithdrawals
    }
}
