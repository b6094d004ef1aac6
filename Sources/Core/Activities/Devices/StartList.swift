/// The starts and dismissals of one name, in the order they were recorded. There is one entry per device, as on disk.
struct StartList: Sendable {
    /// An index by device, built once the list is long. A start has few devices, but any number may report a dismissal.
    private struct Index: Sendable {
        var places: [DeviceName: Int] = [:]
        /// Indices of the entries that record a start and not only a dismissal.
        var started: [Int] = []
    }

    private static let plainMax = 16

    private(set) var all: [DeviceStart] = []
    /// How many entries are in the state `dismissed`.
    private(set) var dismissals = 0
    /// How many await their update token.
    private(set) var awaited = 0
    private var index: Index?

    func place(of name: DeviceName, _ instance: UInt32) -> Int? {
        place(of: name).flatMap { all[$0].instance == instance ? $0 : nil }
    }

    func place(of name: DeviceName) -> Int? {
        guard let index else { return all.firstIndex { $0.name == name } }
        return index.places[name]
    }

    /// The index of the first start that satisfies `holds`. Mere dismissals may be skipped.
    func placeOfStart(where holds: (DeviceStart) -> Bool) -> Int? {
        guard let index else { return all.firstIndex(where: holds) }
        return index.started.first { holds(all[$0]) }
    }

    /// Adds a start, replacing any entry of the same device.
    mutating func put(_ start: DeviceStart) {
        if let known = place(of: start.name) { return change(known, to: start) }
        all.append(start)
        if start.state.awaitsToken { awaited += 1 }
        if start.state == .dismissed { dismissals += 1 }
        if index != nil { note(all.count - 1) } else if all.count > Self.plainMax { makeIndex() }
    }

    /// Replaces an entry. `start` must be of the same device.
    private mutating func change(_ place: Int, to start: DeviceStart) {
        if all[place].state == .dismissed { dismissals -= 1 }
        if start.state == .dismissed { dismissals += 1 }
        if all[place].state.awaitsToken { awaited -= 1 }
        if start.state.awaitsToken { awaited += 1 }
        let wasDismissed = all[place].state == .dismissed
        all[place] = start
        if wasDismissed, start.state != .dismissed, index?.started.contains(place) == false {
            index!.started.append(place)
        }
    }

    /// Removes the entries in the state `sending`.
    mutating func removeUnderWay() {
        all.removeAll { $0.state == .sending }
        if index != nil { makeIndex() }
    }

    /// Puts entries that were loaded in no order into a deterministic one: by time, then by device.
    mutating func sort() {
        all.sort { left, right in
            let (device, other) = (left.name, right.name)
            guard left.sinceMilliseconds == right.sinceMilliseconds else {
                return left.sinceMilliseconds < right.sinceMilliseconds
            }
            guard device.app == other.app else { return device.app < other.app }
            guard device.user == other.user else { return device.user.lexicographicallyPrecedes(other.user) }
            return device.device.lexicographicallyPrecedes(other.device)
        }
        if index != nil { makeIndex() }
    }

    private mutating func makeIndex() {
        index = Index()
        for place in all.indices { note(place) }
    }

    private mutating func note(_ place: Int) {
        index!.places[all[place].name] = place
        if all[place].state != .dismissed { index!.started.append(place) }
    }
}
