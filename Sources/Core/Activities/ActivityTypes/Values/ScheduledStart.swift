/// A start that waits for its time. Times are in milliseconds since 1970.
package struct ScheduledStart: Hashable, Sendable {
    package let eventID: [UInt8]
    package let dueAt: Int64
    package let expiresAt: Int64?
    package let targets: StartTargets

    package init(eventID: [UInt8], dueAt: Int64, expiresAt: Int64?, targets: StartTargets) {
        (self.eventID, self.dueAt, self.expiresAt, self.targets) = (eventID, dueAt, expiresAt, targets)
    }
}
