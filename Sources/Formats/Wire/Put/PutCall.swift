/// What a `put` or an `end` says beyond the event that it becomes (Docs/Decisions/0026).
///
/// Both commands are decoded into a `Publish`, so that they share its credit, routing and retries.
package final class PutCall: Hashable, Sendable {
    /// The capability in `ready` of a node that knows `put`, `end` and `alert_id`.
    package static let capability: String = "put"
    /// The largest body. It fits a state and a full timeline, even as indented JSON.
    package static let bodyBytesMax: Int = 262_144

    /// The JSON body as the caller wrote it. Empty once the gateway has checked the call.
    package let body: [UInt8]
    package let digest: PutDigest
    /// The payload that starts the audience's cards; empty if the call starts none.
    package let start: [UInt8]
    package let attributesType: [UInt8]
    /// What its body gives reason to tell the caller. Empty once the gateway has checked the call.
    package let notes: [WireFinding]

    package init(
        body: [UInt8] = [], digest: PutDigest, start: [UInt8], attributesType: [UInt8], notes: [WireFinding] = []
    ) {
        self.notes = notes
        self.body = body
        self.digest = digest
        self.start = start
        self.attributesType = attributesType
    }

    package static func == (left: PutCall, right: PutCall) -> Bool {
        left.digest == right.digest && left.start == right.start
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(digest) }
}

/// The parts of a call that its owner compares with earlier calls. Each hash is 0 if the call lacks that part.
package struct PutDigest: Hashable, Sendable {
    /// The hashes that depend on how the call's alerts are hashed (`AlertHash`).
    package struct Spelling: Hashable, Sendable {
        package var content: UInt64
        package var alert: UInt64

        package init(content: UInt64, alert: UInt64) {
            self.content = content
            self.alert = alert
        }
    }

    /// Everything that the cards show, now or later, apart from the state's `ignore_changes`.
    package var content: UInt64 = 0
    package var run: UInt64 = 0
    package var alert: UInt64 = 0
    package var alertID: UInt64 = 0
    /// The topics, users and devices, in any order.
    package var audience: UInt64 = 0
    package var attributes: UInt64 = 0
    package var attributesType: UInt64 = 0
    /// Whether the caller gave an `id`. Otherwise the owner names the event.
    package var hasID: Bool = false
    /// Whether the revision is a client's default, which is not worth a write of its own.
    package var hasClockRevision: Bool = false
    /// Whether the alert has neither text nor sound, so that the owner must leave it out.
    package var hasBlankAlert: Bool = false
    package var ignoresNestedKey: Bool = false
    /// Whether an `end` lets the next `put` open a run at once.
    package var allowsReopen: Bool = false
    /// The other kind of `content` and `alert`, which the name may remember from before or after an upgrade. Nil if the
    /// kinds agree. A decoded call has the written kind in those fields, and the shown kind here.
    package var otherSpelling: Spelling?
    package var options = RunOptions()

    package init() {}

    package var startsCards: Bool { attributesType != 0 }

    var spelling: Spelling { Spelling(content: content, alert: alert) }

    /// Exchanges the two kinds, so that the owner stores the other.
    package mutating func switchSpelling() {
        guard let other = otherSpelling else { return }
        otherSpelling = spelling
        content = other.content
        alert = other.alert
    }
}

/// The mesh encoding.
extension PutCall {
    static func code(_ call: inout PutCall?, hasOptions: Bool, _ coder: inout Coder) {
        var digest: PutDigest = call?.digest ?? PutDigest()
        var start: [UInt8] = call?.start ?? []
        var type: [UInt8] = call?.attributesType ?? []
        coder.field(&digest.content)
        coder.field(&digest.run)
        coder.field(&digest.alert)
        coder.field(&digest.alertID)
        coder.field(&digest.audience)
        coder.field(&digest.attributes)
        coder.field(&digest.attributesType)
        coder.field(&digest.hasID)
        coder.field(&digest.hasClockRevision)
        coder.field(&digest.hasBlankAlert)
        coder.field(&digest.ignoresNestedKey)
        coder.field(&digest.allowsReopen)
        coder.optional(&digest.otherSpelling, blank: PutDigest.Spelling(content: 0, alert: 0)) { spelling, coder in
            coder.field(&spelling.content)
            coder.field(&spelling.alert)
        }
        coder.bytes(&start, limit: ProducerProtocol.payloadBytesMax)
        coder.bytes(&type, limit: ProducerProtocol.attributesTypeBytesMax)
        if hasOptions { digest.options.code(&coder) }
        if coder.isReading { call = PutCall(digest: digest, start: start, attributesType: type) }
    }
}
