import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Wire

/// The row of a fallback notification that has certainly not arrived, by which the next owner sends it.
///
/// It exists only while no lane can send the notification, so a crash may lose a retry but never repeats one. It names
/// the device, because the token may have passed to another user by then.
struct UnsentFallback: Hashable {
    private(set) var name = DeviceName(app: 0, user: [], device: [])
    private(set) var dueAt: WallTime = .zero
    private var expiresAt: WallTime = .zero
    private var expirationSeconds: Int64 = 0
    private var priority: UInt8 = 10
    private var payload: [UInt8] = []
    private var collapseID: [UInt8] = []

    init(_ item: PushItem, for name: DeviceName, dueAt: WallTime) {
        self.name = name
        self.dueAt = dueAt
        expiresAt = item.expiresAtMilliseconds ?? .distantFuture
        expirationSeconds = item.expirationSeconds
        priority = item.priority
        payload = item.payload
        collapseID = item.notificationID
    }

    /// The row does not hold the app, whose number may differ between nodes.
    init?(_ bytes: [UInt8], app: UInt16 = 0) {
        guard Coder.decode(bytes, { code(&$0) }) else { return nil }
        name.app = app
    }

    var bytes: [UInt8] {
        var copy = self
        return Coder.encode { copy.code(&$0) }
    }

    /// `sequence` is the `StoredEvent.originalSequence` of the event whose alert it carries.
    func item(keyHandle: UInt64, sequence: UInt64, now: Moment) -> PushItem {
        var item = PushItem(
            keyHandle: keyHandle, sequence: sequence, timestampSeconds: now.wallSeconds, event: .update,
            important: true, quiet: false, priority: priority, expirationSeconds: expirationSeconds,
            expiresAtMilliseconds: expiresAt, payload: payload, layout: FallbackPayload.layout)
        item.offer.event = sequence
        item.parksInBackoff = true
        item.notificationID = collapseID
        return item
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(1)
        coder.bytes(&name.user, limit: DeviceName.bytesMax)
        coder.bytes(&name.device, limit: DeviceName.bytesMax)
        coder.time(&dueAt)
        coder.time(&expiresAt)
        coder.field(&expirationSeconds)
        coder.field(&priority)
        coder.bytes(&payload, limit: Int(UInt16.max))
        guard coder.isReading ? coder.remaining > 0 : !collapseID.isEmpty else { return }
        coder.bytes(&collapseID, limit: NotificationKeys.collapseBytesMax)
    }
}
