import Wire

/// Joins the responses to an event for a channel and an activity with different owners. The event becomes two publishes
/// with one event ID, and is answered when both are. If either half is refused, so is the event. The other half may
/// have been accepted, and then treats a retry as a repeat. The number of pending requests bounds the table.
struct JointTable {
    private struct Joint {
        let request: PendingRequest
        var channel: GatewayMessage?
        var activity: GatewayMessage?
    }

    private var joints: [UInt64: Joint] = [:]
    private var last: UInt64 = 0

    mutating func add(_ request: PendingRequest) -> UInt64 {
        last &+= 1
        joints[last] = Joint(request: request)
        return last
    }

    /// The caller of the original event.
    func caller(of joint: UInt64) -> Caller? { joints[joint]?.request.caller }

    /// Records the response to one half. Returns the combined response once both have arrived.
    mutating func response(
        _ joint: UInt64, _ half: Caller.Half, _ message: GatewayMessage
    ) -> (request: PendingRequest, response: GatewayMessage)? {
        switch half {
        case .channel: joints[joint]?.channel = message
        case .activity: joints[joint]?.activity = message
        }
        guard let found = joints[joint], let channel = found.channel, let activity = found.activity else { return nil }
        joints[joint] = nil
        return (found.request, Self.join(channel, activity))
    }

    private static func join(_ channel: GatewayMessage, _ activity: GatewayMessage) -> GatewayMessage {
        switch (channel, activity) {
        case (.ack(var ack), .ack(let second)):
            ack.copies = min(ack.copies, second.copies)
            if ack.warnings.isEmpty { ack.warnings = second.warnings }
            ack.activity = Ack.Half(
                instance: second.instance, epoch: second.epoch, version: second.version, repeated: second.repeated)
            return .ack(ack)
        case (.nack(let first), .nack(let second)):
            // Prefer a permanent refusal, so that the caller does not retry in vain.
            return first.retryMilliseconds == nil ? refusal(first, "channel") : refusal(second, "activity")
        case (.nack(let first), _): return refusal(first, "channel")
        case (_, .nack(let second)): return refusal(second, "activity")
        default: return activity
        }
    }

    private static func refusal(_ nack: Nack, _ half: String) -> GatewayMessage {
        var nack = nack
        if nack.field.isEmpty { nack.field = half }
        return .nack(nack)
    }
}
