internal import Codes
internal import LiveActivity

/// The frames of `put` and `end`: a header that names the activity, and the JSON body.
extension Publish {
    /// The kind of event that a command stands for; nil unless it is `put` or `end`.
    static func kind(ofPutCommand command: ArraySlice<UInt8>) -> EventKind? {
        command.elementsEqual("put".utf8) ? .update : command.elementsEqual("end".utf8) ? .end : nil
    }

    static func read(put kind: EventKind, _ header: inout HeaderReader, _ frames: [[UInt8]]) throws(WireFault)
        -> Publish
    {
        let sequence: Int64 = try header.requireSequence()
        let app: ArraySlice<UInt8> = try header.requireName("app", limit: Key.appBytesMax)
        let name: ArraySlice<UInt8> = try header.requireName("activity", limit: Key.nameBytesMax)
        guard let key = Key(appBytes: app, kind: .activity, nameBytes: name) else {
            throw header.fault("activity", "invalid app or name")
        }
        // A field of the body, such as `run`, must not be lost silently in the header.
        _ = try header.flag("strict")
        try header.refuseUnreadMembers()
        guard frames.count == 3 else {
            throw WireFault(.malformed, "one frame with the JSON body must follow the header", sequence: sequence)
        }
        do throws(WireFault) {
            var event: Publish = try PutBody.decode(frames[2], as: kind, for: Target(name: key, instance: nil))
            event.sequence = sequence
            return event
        } catch {
            var fault: WireFault = error
            fault.sequence = sequence
            throw fault
        }
    }

    /// Whether this is a `put` with `stale_at_ms`.
    package var isPutWithStaleDate: Bool {
        put != nil && lifecycle.staleAfterSeconds == 0
            && RawObject(RawObject(payload)?["aps"] ?? [])?["stale-date"] != nil
    }

    /// The same call in compact JSON; nil if it is compact already, or too small for its spelling to matter.
    package var compactedCall: Publish? {
        guard let put, let event else { return nil }
        // An entry may borrow the state, and a start still gets its label, dates and channel.
        let entryBytes: Int = timeline?.lazy.map(\.payload.count).max() ?? 0
        guard max(payload.count, put.start.count) + entryBytes > RequestKind.start.payloadBytesMax / 2,
            case let body = JSONSpelling.compact(put.body), body.count < put.body.count
        else { return nil }
        var compacted: Publish? = try? PutBody.decode(body, as: event, for: target)
        compacted?.sequence = sequence
        return compacted
    }

    func frames(of call: PutCall) -> [[UInt8]] {
        var header = HeaderWriter(command: event == .end ? "end" : "put")
        header.integer("seq", sequence)
        target.write(&header)
        header.finish()
        return [ProducerProtocol.tag, header.bytes, call.body]
    }
}
