import CarillonCluster
import CarillonDelivery
import CarillonGateway
import CarillonPipeline
import CarillonPrimitives
import LiveActivity
import Wire

/// The I/O of one turn of a story's node. It empties the node's inbox, stores rows at once, and collects what leaves.
@MainActor struct StoryIO: @MainActor PipelineIO {
    /// What waits for a node's next turn.
    struct Inbox {
        var control: [(ControlMessage, MeshHeader)] = []
        var requests: [(message: ProducerMessage, user: String)] = []
        var data: [(DataMessage, MeshHeader)] = []
        var results: [NodeInput] = []

        var isEmpty: Bool { control.isEmpty && requests.isEmpty && data.isEmpty && results.isEmpty }
    }

    /// What leaves a node in a turn.
    enum Output {
        case control(ControlMessage, MeshHeader, to: String)
        case data(DataMessage, MeshHeader, to: String)
        case response(GatewayMessage)
        case push(PushItem, Destination)
        case manage(intent: UInt64, ChannelOperation)
        case stop(NodeEffect)
    }

    let member: StoryMember
    let pipeline: Pipeline
    let now: Moment
    private(set) var outputs: [Output] = []

    func readClocks() -> Moment { now }
    func readNanoseconds() -> Int64 { 0 }

    // MARK: Input

    func receiveControl(isRepeat: Bool, now: Moment) -> Bool {
        let messages = exchange(&member.inbox.control, with: [])
        for (message, header) in messages { pipeline.core.handle(.control(message, header), now: now) }
        return !messages.isEmpty
    }

    func beginRequests(from listener: RequestSource, now: Moment) -> Bool {
        listener == .http && !member.inbox.requests.isEmpty
    }

    func receiveRequests(from listener: RequestSource, atMost count: Int, now: Moment) -> ReadStep {
        let (message, user) = member.inbox.requests.removeFirst()
        let principal = Principal(user: user, credential: user, role: user == StoryNode.admin ? .admin : .producer)
        let connection = Connection(number: user == "backend" ? 1 : user == StoryNode.admin ? 3 : 2)
        if pipeline.gateway.greet(principal, on: connection, client: "HTTP", sequence: message.sequence, now: now) {
            pipeline.gateway.receive(.success(message), from: connection, core: pipeline.core, now: now) { principal }
        }
        return ReadStep(cost: 1, hasMore: !member.inbox.requests.isEmpty)
    }

    var hasData: Bool { !member.inbox.data.isEmpty }

    /// All waiting messages count as one frame.
    func receiveData(atMost count: Int, now: Moment) -> ReadStep {
        for (message, header) in exchange(&member.inbox.data, with: []) { pipeline.receive(message, header, now: now) }
        return ReadStep(cost: 0, hasMore: false)
    }

    func receiveResults(now: Moment) {
        for input in exchange(&member.inbox.results, with: []) {
            if case .report(let batch) = input {
                pipeline.enqueue(batch)
            } else {
                pipeline.core.handle(input, now: now)
            }
        }
    }

    func willEndTurn(now: Moment) {}

    // MARK: Output

    mutating func perform(_ effect: NodeEffect, now: Moment) {
        switch effect {
        case .store(let batch, let writes, _):
            member.store(writes)
            member.inbox.results.append(.stored(batch: batch))
        case .sendControl(let message, .member(let peer)):
            outputs.append(.control(message, pipeline.core.header(to: peer), to: peer.name))
        case .sendControl(let message, .seed(let name, _)):
            outputs.append(.control(message, pipeline.core.header(to: nil), to: name))
        case .manage(let intent, _, let operation): outputs.append(.manage(intent: intent, operation))
        case .directoryIsOld, .runIsOver: outputs.append(.stop(effect))
        default: break
        }
    }

    mutating func perform(_ effect: GatewayEffect, now: Moment) {
        if case .response(let response, _) = effect { outputs.append(.response(response.message)) }
    }

    mutating func send(_ message: DataMessage, to member: Member, now: Moment) {
        outputs.append(.data(message, pipeline.core.header(to: member), to: member.name))
    }

    func flush() -> [UInt64] { [] }

    var longestQueue: Int { 0 }

    mutating func post(_ offers: [LaneOffer]) -> [LaneOffer] {
        for offer in offers where !offer.shared.item.isRecall {
            outputs.append(.push(offer.shared.item, offer.destination))
        }
        return []
    }

    func withdraw(keyHandles: [UInt64]) -> Bool { true }
}
