import CarillonPrimitives
package import Wire

/// How `Openings` and `KnownAlerts` store an event.
extension RememberedEvent {
    static let storedBytes: Int = 30

    package init(_ record: EventRecord) {
        self.init()
        idHash = record.eventMark
        payloadHash = record.publishedHash
        instance = record.instance
        version = record.version.sequence
        dueAt = record.dueAtMilliseconds.milliseconds
    }

    mutating func codeInRow(_ coder: inout Coder) {
        coder.field(&idHash)
        coder.field(&payloadHash)
        coder.field(&instance)
        coder.field(&version)
        coder.time(&dueAt)
    }
}
