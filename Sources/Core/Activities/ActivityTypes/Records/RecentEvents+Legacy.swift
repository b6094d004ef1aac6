/// Release 0.1 stored no hash of an event's content, so its ID alone identifies a retry.
extension RecentEvents.Entry {
    package var lacksContentHash: Bool { content == 0 }
}
