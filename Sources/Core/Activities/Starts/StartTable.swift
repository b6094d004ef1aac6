import Delivery

/// On which devices each name was started or dismissed, and which of those starts still wait for something.
struct StartTable {
    /// A start that awaits its update token, with the stored time of that state in milliseconds since 1970.
    private typealias Wait = (name: Name, device: DeviceName, instance: UInt32, since: Int64)

    private(set) var lists = LargeMap<Name, StartList>()
    /// How many starts and dismissals are recorded on the names that each producer has created, and the latter alone.
    private(set) var countsByCreator = Holdings()
    private(set) var dismissalsByCreator = Holdings()
    /// How many starts await their update token.
    private(set) var awaitedCount = 0
    /// The names whose start is being sent to each push-to-start token.
    private var sending: [Destination: [Name]] = [:]
    private var waits = TimeLine<Wait>()

    subscript(name: Name) -> StartList? { lists[name] }

    var isSending: Bool { !sending.isEmpty }
    /// The shards of the starts that are being sent.
    var shardsSending: [UInt16] { Set(sending.values.joined().map(\.shard)).sorted() }

    func names(sendingTo token: Destination) -> [Name] { sending[token] ?? [] }

    /// Records a start, in the place of any other on the same device.
    mutating func put(_ start: DeviceStart, of name: Name) {
        if let place = lists[name]?.place(of: start.name), let former = lists[name]?.all[place] {
            endSending(former, name)
        }
        if start.state == .sending, let token = start.destination { sending[token, default: []].append(name) }
        change(name) { $0.put(start) }
    }

    mutating func sort(_ name: Name) { lists.change(name) { $0.sort() } }

    /// Removes and returns a name's starts. Deleting their rows is up to the caller.
    mutating func take(_ name: Name) -> [DeviceStart] {
        guard let all = lists[name]?.all else { return [] }
        for start in all { endSending(start, name) }
        change(name) { $0 = StartList() }
        lists.removeValue(forKey: name)
        return all
    }

    /// Removes and returns those that are being sent.
    mutating func takeUnderWay(of name: Name) -> [DeviceStart] {
        let taken = (lists[name]?.all ?? []).filter { $0.state == .sending }
        for start in taken { endSending(start, name) }
        change(name) { $0.removeUnderWay() }
        return taken
    }

    private mutating func endSending(_ start: DeviceStart, _ name: Name) {
        guard start.state == .sending, let token = start.destination, var names = sending[token],
            let place = names.firstIndex(of: name)
        else { return }
        names.remove(at: place)
        sending[token] = names.isEmpty ? nil : names
    }

    // MARK: Counts

    /// Counts the starts of a name whose creator has only now become known.
    mutating func noteCreator(of name: Name) {
        countsByCreator.add(name.creator, lists[name]?.all.count ?? 0)
        dismissalsByCreator.add(name.creator, lists[name]?.dismissals ?? 0)
    }

    /// Starts that were taken count against their creator until their rows are deleted. `change` may be below zero.
    mutating func countUndeleted(_ change: Int, of creator: [UInt8]) { countsByCreator.add(creator, change) }

    private mutating func change(_ name: Name, _ change: (inout StartList) -> Void) {
        func apply(to list: inout StartList) -> (count: Int, dismissals: Int, awaited: Int) {
            let (count, dismissals, awaited) = (list.all.count, list.dismissals, list.awaited)
            change(&list)
            return (list.all.count - count, list.dismissals - dismissals, list.awaited - awaited)
        }
        let added = lists.change(name, from: StartList(), apply)
        countsByCreator.add(name.creator, added.count)
        dismissalsByCreator.add(name.creator, added.dismissals)
        awaitedCount += added.awaited
    }

    // MARK: Update tokens that do not come

    /// Makes `takeOverdue` look at the start, if it awaits its update token.
    mutating func watchForToken(of start: DeviceStart, _ name: Name, now: Moment) {
        guard start.state.awaitsToken else { return }
        let wait = (name, start.name, start.instance, start.sinceMilliseconds)
        waits.append(.init(name: wait, milliseconds: now.bootMilliseconds(ofStored: start.sinceMilliseconds)))
    }

    /// The next start that has awaited its update token for `limit` milliseconds, and how long it has waited.
    mutating func takeOverdue(after limit: Int64, now: Moment) -> (name: Name, place: Int, waited: Int64)? {
        while let first = waits.first, first.milliseconds + limit <= now.bootMilliseconds {
            waits.removeFirst()
            let (name, device, instance, since) = first.name
            guard let place = lists[name]?.place(of: device, instance), let start = lists[name]?.all[place],
                start.state.awaitsToken, start.sinceMilliseconds == since
            else { continue }
            return (name, place, now.bootMilliseconds - first.milliseconds)
        }
        return nil
    }
}
