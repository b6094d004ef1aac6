public import LiveActivity

/// The mesh encoding of a forwarded event.
extension InspectedPublish: MeshCoded {
    static var blank: Self {
        Self(publish: Publish(target: .blank, id: .blank, payload: []), event: .update, layout: .blank)
    }

    mutating func code(_ coder: inout Coder) {
        coder.field(&publish.sequence)
        publish.target.code(&coder)
        coder.optional(&publish.activity, blank: .blank) { $0.code(&$1) }
        // Apply the producer protocol's rule to peers too: two names must be a channel and then an activity.
        coder.require(
            publish.activity == nil || publish.target.name.kind == .channel && publish.activity?.name.kind == .activity)
        publish.id.code(&coder)
        coder.choice(&event)
        publish.event = event
        coder.field(&publish.important)
        coder.field(&publish.receipts)
        coder.field(&publish.begin)
        coder.field(&publish.fallback)
        var priority = publish.priority ?? 0
        coder.field(&priority)
        coder.require(priority == 0 || priority == 5 || priority == 10)
        publish.priority = priority == 0 ? nil : priority
        coder.optional(&publish.revision)
        coder.optional(&publish.notBeforeMilliseconds)
        coder.optional(&publish.expiresAtMilliseconds)
        coder.text(&publish.user, limit: ProducerProtocol.subjectBytesMax)
        coder.text(&publish.device, limit: ProducerProtocol.subjectBytesMax)
        coder.bytes(&attributesType, limit: ProducerProtocol.payloadBytesMax)
        coder.field(&followsChannel)
        layout.code(&coder)
        coder.bytes(&publish.payload, limit: ProducerProtocol.payloadBytesMax, prefix: .fourBytes)
        // The code that inserts the stamp trusts these offsets.
        coder.require(layout.fits(payloadBytes: publish.payload.count))
    }
}

extension PayloadLayout: MeshCoded {
    static var blank: Self { Self(stampOffset: 0, stampLength: 0, stampInsertion: .replace) }

    /// Reads or writes the layout. The caller checks that it fits its payload.
    public mutating func code(_ coder: inout Coder) {
        coder.field(&stampOffset)
        coder.field(&stampLength)
        coder.choice(&stampInsertion)
        coder.field(&alertOffset)
        coder.field(&alertLength)
    }
}

/// A name and the instance asked for; 0 means the newest.
extension Target: MeshCoded {
    static var blank: Self { Self(name: Key(checked: []), instance: nil) }

    mutating func code(_ coder: inout Coder) {
        guard coder.isReading else {
            coder.writeBytes(self.name.bytes)
            return coder.write(self.instance ?? 0)
        }
        // A name is written as its first instance, so that there is one way to write it.
        guard let name = Key(bytes: coder.readBytes(limit: Key.bytesMax)), name.instance == 1 else {
            return coder.refuse()
        }
        let instance: UInt32 = coder.read()
        self = Target(name: name, instance: instance == 0 ? nil : instance)
    }
}

extension EventID: MeshCoded {
    static var blank: Self { Self(checked: []) }

    mutating func code(_ coder: inout Coder) {
        guard coder.isReading else { return coder.writeBytes(bytes) }
        guard let id = EventID(bytes: coder.readBytes(limit: Self.bytesMax)) else { return coder.refuse(.badText) }
        self = id
    }
}
