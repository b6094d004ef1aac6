internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonPrimitives
internal import Wire

/// Something that arrives for a simulated node's core thread.
enum CoreMail: Sendable {
    case control(ControlMessage, MeshHeader)
    case frame(CoreInbox.Frame)
    /// A producer's request that came in here.
    case client(UInt64)
    case reports([LaneReport])
    /// A commit, news from APNs, or an operator's request that bypasses the gateway.
    case input(NodeInput)
    /// The signal to stop in order, or to leave for good.
    case stop(isFinal: Bool)
}

/// What waits in the sockets and mailboxes of a simulated node's core thread. Only each of them keeps its order.
struct CoreInbox {
    /// A data frame from another node.
    struct Frame: Sendable {
        let header: MeshHeader
        let messages: [DataMessage]
        let size: Int
    }

    var control = FIFO<(ControlMessage, MeshHeader)>()
    var frames = FIFO<Frame>()
    var requests = FIFO<UInt64>()
    var reports = FIFO<[LaneReport]>()
    var inputs = FIFO<NodeInput>()
    /// For each signal to stop, whether it is final.
    var stops = FIFO<Bool>()

    mutating func add(_ mail: CoreMail) {
        switch mail {
        case .control(let message, let header): control.append((message, header))
        case .frame(let frame): frames.append(frame)
        case .client(let origin): requests.append(origin)
        case .reports(let batch): reports.append(batch)
        case .input(let input): inputs.append(input)
        case .stop(let isFinal): stops.append(isFinal)
        }
    }
}
