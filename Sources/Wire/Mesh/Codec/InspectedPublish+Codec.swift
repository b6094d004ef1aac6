import LiveActivity

/// The mesh encoding of a forwarded event.
extension InspectedPublish: MeshCoded {
    init(_ reader: inout MeshReader) throws(MeshProblem) {
        let sequence = try reader.signed()
        let target = try reader.target()
        let activity = try reader.flag() ? try reader.target() : nil
        // Apply the producer protocol's rule to peers too: two names must be a channel and then an activity.
        guard activity == nil || target.name.kind == .channel && activity?.name.kind == .activity else {
            throw .outOfRange
        }
        guard let id = EventID(bytes: try reader.string(limit: EventID.bytesMax)) else { throw .badText }
        event = try reader.choice()
        var publish = Publish(sequence: sequence, target: target, id: id, payload: [], event: event, activity: activity)
        publish.important = try reader.flag()
        publish.receipts = try reader.flag()
        publish.begin = try reader.flag()
        publish.fallback = try reader.flag()
        let priority = try reader.byte()
        guard [0, 5, 10].contains(priority) else { throw .outOfRange }
        publish.priority = priority == 0 ? nil : priority
        publish.revision = try reader.optional()
        publish.notBeforeMilliseconds = try reader.optional()
        publish.expiresAtMilliseconds = try reader.optional()
        publish.user = try reader.text(limit: ProducerProtocol.subjectBytesMax)
        publish.device = try reader.text(limit: ProducerProtocol.subjectBytesMax)
        attributesType = try reader.string(limit: ProducerProtocol.payloadBytesMax)
        followsChannel = try reader.flag()
        layout = PayloadLayout(
            stampOffset: try reader.short(), stampLength: try reader.short(), stampInsertion: try reader.choice(),
            alertOffset: try reader.short(), alertLength: try reader.short())
        publish.payload = try reader.longString(limit: ProducerProtocol.payloadBytesMax)
        // The code that inserts the stamp trusts these offsets.
        guard layout.fits(payloadBytes: publish.payload.count) else { throw .outOfRange }
        self.publish = publish
    }

    func write<Sink: MeshSink>(to sink: inout Sink) {
        sink.signed(publish.sequence)
        sink.target(publish.target)
        sink.flag(publish.activity != nil)
        if let activity = publish.activity { sink.target(activity) }
        sink.string(publish.id.bytes)
        sink.byte(event.rawValue)
        sink.flag(publish.important)
        sink.flag(publish.receipts)
        sink.flag(publish.begin)
        sink.flag(publish.fallback)
        sink.byte(publish.priority ?? 0)
        sink.optional(publish.revision)
        sink.optional(publish.notBeforeMilliseconds)
        sink.optional(publish.expiresAtMilliseconds)
        sink.text(publish.user)
        sink.text(publish.device)
        sink.string(attributesType)
        sink.flag(followsChannel)
        sink.short(layout.stampOffset)
        sink.short(layout.stampLength)
        sink.byte(layout.stampInsertion.rawValue)
        sink.short(layout.alertOffset)
        sink.short(layout.alertLength)
        sink.longString(publish.payload)
    }
}

extension MeshReader {
    /// A name and the instance asked for; 0 means the newest.
    fileprivate mutating func target() throws(MeshProblem) -> Target {
        // A name is written as its first instance, so that there is one way to write it.
        guard let name = Key(bytes: try string(limit: Key.bytesMax)), name == name.with(instance: 1) else {
            throw .outOfRange
        }
        let instance = try word()
        return Target(name: name, instance: instance == 0 ? nil : instance)
    }

    fileprivate mutating func optional() throws(MeshProblem) -> Int64? { try flag() ? try signed() : nil }
}

extension MeshSink {
    fileprivate mutating func target(_ value: Target) {
        string(value.name.bytes)
        word(value.instance ?? 0)
    }

    fileprivate mutating func optional(_ value: Int64?) {
        flag(value != nil)
        if let value { signed(value) }
    }
}
