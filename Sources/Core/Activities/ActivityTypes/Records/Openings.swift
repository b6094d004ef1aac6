package import Wire

/// The starts that began a key's latest instances, oldest first. A key gets them with its second instance. They are
/// kept apart from `RecentEvents`, so that a busy run cannot push out the start of the one before.
package struct Openings: Equatable, Sendable {
    package static let layoutVersion: UInt8 = 1

    package private(set) var all: [RememberedEvent]

    package init(_ all: [RememberedEvent] = []) { self.all = all }

    /// Decodes the value of a row; nil if it is malformed.
    package init?(stored value: ArraySlice<UInt8>) {
        var openings = Openings()
        guard Coder.decode(part: value, { openings.code(&$0) }) else { return nil }
        self = openings
    }

    package var stored: [UInt8] {
        var openings: Openings = self
        return Coder.encode { openings.code(&$0) }
    }

    /// Adds an event unless it is there already, and drops the oldest beyond `RememberedEvent.openingsMax`.
    package mutating func add(_ opening: RememberedEvent) {
        guard !all.contains(where: { $0.instance == opening.instance && $0.idHash == opening.idHash }) else { return }
        all = (all + [opening]).suffix(RememberedEvent.openingsMax)
    }

    /// The latest event with this ID. If `instance` is given, only events of that instance match.
    package func find(id: [UInt8], instance: UInt32? = nil) -> RememberedEvent? {
        let mark: UInt64 = EventID.mark(of: id)
        return all.last { $0.idHash == mark && $0.instance == instance ?? $0.instance }
    }

    /// Whether the instance began with a start whose ID differs from those of earlier starts. A producer that begins
    /// each run with the same ID, or without a start, is taken to reuse its other IDs too.
    package func hasOwnID(_ instance: UInt32) -> Bool {
        guard let last = all.last, last.instance == instance, all.count > 1 else { return false }
        return !all.dropLast().contains { $0.idHash == last.idHash }
    }

    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        coder.list(
            &all, limit: RememberedEvent.openingsMax, smallest: RememberedEvent.storedBytes, prefix: .oneByte,
            blank: RememberedEvent()
        ) { $0.codeInRow(&$1) }
    }
}
