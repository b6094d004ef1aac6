package import CarillonPrimitives

/// A start that waits for its time.
package struct ScheduledStart: Hashable, Sendable {
    package let eventID: [UInt8]
    package let dueAt: WallTime
    package let expiresAt: WallTime?
    package let targets: StartTargets

    package init(eventID: [UInt8], dueAt: WallTime, expiresAt: WallTime?, targets: StartTargets) {
        self.eventID = eventID
        self.dueAt = dueAt
        self.expiresAt = expiresAt
        self.targets = targets
    }
}
