package import CarillonEvents

extension OwnerCore {
    /// What this owner has collected for the event log.
    package var logFeed: LogFeed { events.settler.logFeed }
}
