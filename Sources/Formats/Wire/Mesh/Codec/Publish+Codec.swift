public import LiveActivity

/// The mesh encoding of a forwarded event.
extension Publish {
    static var blank: Self { Self(target: .blank, id: .blank, payload: []) }

    /// Reads or writes the event together with its `Inspection` (the linter's results), because their fields are
    /// interleaved in the frame.
    mutating func code(_ coder: inout Coder, with inspection: inout Inspection) {
        coder.field(&sequence)
        target.code(&coder)
        coder.optional(&activity, blank: .blank) { $0.code(&$1) }
        // Apply the producer protocol's rule to peers too: two names must be a channel and then an activity.
        coder.require(activity == nil || target.name.kind == .channel && activity?.name.kind == .activity)
        id.code(&coder)
        coder.choice(&inspection.event)
        event = inspection.event
        coder.field(&important)
        coder.field(&receipts)
        coder.field(&begin)
        coder.field(&fallback)
        var priority = self.priority ?? 0
        coder.field(&priority)
        coder.require(priority == 0 || priority == 5 || priority == 10)
        self.priority = priority == 0 ? nil : priority
        coder.optional(&revision)
        coder.optional(&notBeforeMilliseconds)
        coder.optional(&expiresAtMilliseconds)
        coder.text(&user, limit: ProducerProtocol.subjectBytesMax)
        coder.text(&device, limit: ProducerProtocol.subjectBytesMax)
        coder.bytes(&inspection.attributesType, limit: ProducerProtocol.payloadBytesMax)
        coder.field(&inspection.followsChannel)
        inspection.layout.code(&coder)
        coder.bytes(&payload, limit: ProducerProtocol.payloadBytesMax, prefix: .fourBytes)
        // Check the offsets here, because the code that inserts the timestamp relies on them.
        coder.require(inspection.layout.fits(payloadBytes: payload.count))
        coder.field(&conflate)
        var flags: UInt8 = (noStore ? 1 : 0) | (lifecycle.isEmpty ? 0 : 2)
        flags |= (replace ? 4 : 0) | (timeline == nil ? 0 : 8) | (put == nil ? 0 : 16)
        // Gateways refuse such a call until all nodes know this flag.
        if put?.digest.options.isEmpty == false { flags |= 32 }
        coder.field(&flags)
        coder.require(flags < 32 || flags & ~0b1111 == 48)
        noStore = flags & 1 != 0
        if flags & 2 != 0 { lifecycle.code(&coder) }
        replace = flags & 4 != 0
        if flags & 8 != 0 {
            var entries: [TimelineEntry] = timeline ?? []
            coder.timeline(&entries)
            timeline = entries
        }
        if flags & 16 != 0 {
            coder.require(inspection.event != .start && target.name.kind == .activity)
            PutCall.code(&put, hasOptions: flags & 32 != 0, &coder)
            coder.optional(&audience, blank: Audience()) { $0.code(&$1) }
        }
        guard inspection.event == .start else { return }
        coder.optional(&audience, blank: Audience()) { $0.code(&$1) }
        let blank = LocalizedStart.Alert(language: "", json: [])
        coder.list(&inspection.alerts, limit: LocalizedStart.languagesMax, smallest: 3, blank: blank) { alert, coder in
            coder.text(&alert.language, limit: LocalizedStart.languageBytesMax)
            coder.bytes(&alert.json, limit: ProducerProtocol.payloadBytesMax)
        }
    }
}

extension Inspection {
    static var blank: Self { Self(event: .update, layout: .blank) }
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

/// The mesh encoding of a target: its key, followed by the requested instance, where 0 means the newest.
extension Target: MeshCoded {
    static var blank: Self { Self(name: Key(checked: []), instance: nil) }

    mutating func code(_ coder: inout Coder) {
        let bytes = coder.coded(name.bytes, limit: Key.bytesMax)
        let instance = coder.coded(instance ?? 0)
        guard coder.isReading else { return }
        // Require instance 1 in the key. The real instance is a separate field, and a target must have only one
        // encoding.
        guard let name = Key(bytes: bytes), name.instance == 1 else { return coder.refuse() }
        self = Target(name: name, instance: instance == 0 ? nil : instance)
    }
}

extension EventID: MeshCoded {
    static var blank: Self { Self(checked: []) }

    mutating func code(_ coder: inout Coder) {
        let bytes = coder.coded(bytes, limit: Self.bytesMax)
        guard coder.isReading else { return }
        if let id = EventID(bytes: bytes) { self = id } else { coder.refuse(.badText) }
    }
}
