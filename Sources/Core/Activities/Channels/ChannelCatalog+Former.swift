import CarillonActivityTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Tracks the former channels of names. A wrong environment or a brief fault at APNs can make a channel look lost. It
/// is then replaced, but devices keep following the former one, so the catalog keeps checking for it. If it
/// reappears, it replaces a current channel that is missing; if both exist, events go to both.
extension ChannelCatalog {
    /// The schedule for checking whether a name's former channels exist.
    struct Search: Hashable {
        var dueAt: BootTime
        var failures = 0
    }

    /// An operator's request to give a name one of its former channels back.
    struct Restoration: Hashable {
        var origin: UInt64
        var key: Key
        var channelID: [UInt8]
        /// The marks that the name gets if it never had this ID.
        var marks: ChannelMarks
    }

    /// The shortest and longest pause between two checks for a name's former channels, in milliseconds.
    private static let searchMilliseconds: ClosedRange<Int64> = 30_000...6 * 3_600_000

    // MARK: Looking

    /// The next name whose former channels are to be looked for.
    func nextSearch(_ line: Line, now: BootTime) -> Key? {
        line.searches.filter { $0.value.dueAt <= now }.keys.min { $0.bytes.lexicographicallyPrecedes($1.bytes) }
    }

    /// Starts asking APNs, one by one, whether a name's former channels exist. Returns false if there is none to ask
    /// about.
    @discardableResult
    func search(_ key: Key) -> Bool {
        guard let entry = entries[key] else { return false }
        var ids = formers[key]?.channels.map(\.id) ?? []
        // The lost channel has not been replaced yet, so it is not among the former ones.
        if entry.state == .replacing, let lost = entry.channelID { ids.append(lost) }
        guard entry.takesEvents, let first = ids.first else { return false }
        ask(.searching(key, candidates: ids), .read(channelID: first), entry.app)
        return true
    }

    func searched(_ key: Key, candidates: [[UInt8]], response: ChannelAnswer, now: BootTime) {
        guard let entry = entries[key], entry.takesEvents, let id = candidates.first else { return }
        switch response {
        case .policy(let policy): found(key, entry: entry, id: id, policy: policy, now: now)
        case .missing:
            if formers[key]?.update(id, isServed: false) == true {
                searchSoon(key, app: entry.app, now: now)
                writeBoth(key)
            }
        // The response is inconclusive, so the remaining candidates are postponed too.
        default: return searchLater(key, app: entry.app, now: now)
        }
        let rest = Array(candidates.dropFirst())
        guard let next = rest.first else { return searchLater(key, app: entry.app, now: now) }
        ask(.searching(key, candidates: rest), .read(channelID: next), entry.app)
    }

    /// Schedules the next search for the name's former channels after the shortest pause. It follows every change,
    /// because the change may rest on a wrong response from APNs.
    private func searchSoon(_ key: Key, app: UInt16, now: BootTime) {
        lines[app]?.searches[key] = Search(dueAt: now + Self.searchMilliseconds.lowerBound)
    }

    private func searchLater(_ key: Key, app: UInt16, now: BootTime) {
        // Do not back off while the name has no working channel.
        let failures = entries[key]?.state == .replacing ? 0 : lines[app]?.searches[key]?.failures ?? 0
        let range = Self.searchMilliseconds
        let pause = min(range.lowerBound << Int64(min(2 * failures, 20)), range.upperBound)
        lines[app]?.searches[key] = Search(dueAt: now + pause, failures: failures + 1)
    }

    /// Makes the search for former channels due now for all of the app's names whose replacement is postponed. When one
    /// lost channel is back, theirs may be too.
    private func searchAllWithout(_ app: UInt16) {
        guard let waiting = lines[app]?.refused.keys else { return }
        for key in waiting { lines[app]?.searches[key]?.dueAt = .distantPast }
    }

    /// Handles a former channel that exists at APNs. It becomes the current one if that is missing, and otherwise gets
    /// events alongside it.
    private func found(_ key: Key, entry: ChannelEntry, id: [UInt8], policy: StoragePolicy, now: BootTime) {
        guard entry.state == .replacing || entry.missedAt != nil else {
            let isBack: Bool = formers[key]?.update(id, isServed: true) == true
            let hasOtherPolicy: Bool =
                storesOtherPolicies && formers[key]?.learn(policy, of: id, usual: entry.policy) == true
            guard isBack || hasOtherPolicy else { return }
            // Devices that follow the former channel lack the newest state, so owners must resend it.
            entries[key]?.revision &+= 1
            writeBoth(key)
            return effects.append(.notice(.channelFound(key)))
        }
        makeCurrent(key, id: id, policy: policy, now: now)
    }

    /// Makes the APNs channel `id`, usually a former one of the name `key`, that name's current channel.
    func makeCurrent(_ key: Key, id: [UInt8], policy: StoragePolicy, now: BootTime) {
        guard var entry = entries[key] else { return }
        let current = entry.channelID
        // Devices may follow the current channel too, so it keeps getting events unless its loss was confirmed.
        let currentIsServed = entry.state == .live
        let formerPolicy: StoragePolicy = entry.policy
        entry.channelID = id
        entry.policy = policy
        entry.state = .live
        entry.mayExist = false
        entry.replacements = 0
        entry.missedAt = nil
        entry.suspicions = 0
        entry.vainReplacements = 0
        entry.revision &+= 1
        let waiters = entry.waiters
        entry.waiters = []
        entries[key] = entry
        lines[entry.app]?.suspected[key] = nil
        lines[entry.app]?.refused[key] = nil
        searchAllWithout(entry.app)
        searchSoon(key, app: entry.app, now: now)
        formers[key]?.remove(id)
        if let current, current != id {
            formers[key, default: FormerChannels()].add(current, isServed: currentIsServed)
        }
        if storesOtherPolicies { formers[key]?.keepPolicies(from: formerPolicy, to: policy) }
        writeBoth(key)
        effects.append(.notice(.channelRestored(key)))
        for waiter in waiters {
            effects.append(.response(origin: waiter.origin, .channel(entries[key]!.summary(of: key), isNew: false)))
        }
    }

    // MARK: Remembering

    /// Records a replaced channel as a former channel of the name, and schedules a search for it.
    func remember(_ id: [UInt8], of key: Key, app: UInt16, now: BootTime) {
        formers[key, default: FormerChannels()].add(id, isServed: false)
        searchSoon(key, app: app, now: now)
    }

    /// Writes the name's entry and its `FormerChannels` atomically, and tells the owners of the change.
    func writeBoth(_ key: Key) {
        entries[key]?.alsoServed = formers[key]?.served ?? []
        effects.append(.writeBoth(key, entries[key]?.row, formers: formers[key]?.row))
        effects.append(.changed(key))
    }

    /// The ID of the next former channel to delete along with the name `key`; nil if none is left. A channel that some
    /// name now uses is skipped.
    func nextFormerToDelete(of key: Key) -> [UInt8]? {
        formers[key]?.channels.map(\.id).first { id in
            unloaded[id] == nil && !entries.values.contains { $0.channelID == id }
        }
    }

    /// The name that this channel used to belong to.
    func formerOwner(of id: [UInt8]) -> Key? { formers.first { $0.value.contains(id) }?.key }

    // MARK: Restoring

    /// Queues an operator's request to assign a channel, usually a former one, to a name by Apple's ID.
    func restoreChannel(_ wish: Restoration, app: UInt16) {
        guard let entry = entries[wish.key], entry.takesEvents else {
            return refuse(wish.origin, .unknownChannel, "")
        }
        guard entry.channelID != wish.channelID || entry.state != .live else {
            return effects.append(
                .response(origin: wish.origin, .channel(entry.summary(of: wish.key), isNew: false)))
        }
        if let owner = unloaded[wish.channelID] { return refuse(wish.origin, asChannelOfUnloaded: owner) }
        let owner = entries.first { $0.value.channelID == wish.channelID }?.key ?? formerOwner(of: wish.channelID)
        if let owner, owner != wish.key {
            return refuse(
                wish.origin, .badField, "the channel belongs to \(owner.name)", at: "channel_id")
        }
        guard (lines[app]?.restorations.count ?? 0) < settings.channelWaitersMax else {
            return refuse(wish.origin, .overloaded, "too many channels are being restored", retry: true)
        }
        lines[app, default: Line()].restorations.append(wish)
    }

    func restored(_ wish: Restoration, response: ChannelAnswer, now: BootTime) {
        guard let entry = entries[wish.key], entry.takesEvents else {
            return refuse(wish.origin, .unknownChannel, "")
        }
        switch response {
        case .policy(let policy) where policy != entry.policy && !storesOtherPolicies:
            let detail: String = "the channel has another storage policy than the name's; upgrade all nodes first"
            refuse(wish.origin, .channelFailed, detail)
        case .policy(let policy):
            let isForeign: Bool = entry.channelID != wish.channelID && formerOwner(of: wish.channelID) == nil
            if isForeign { entries[wish.key]?.marks.formUnion(wish.marks) }
            makeCurrent(wish.key, id: wish.channelID, policy: policy, now: now)
            guard !isForeign else { return respond(to: wish.origin, withAdopted: wish.key, isNew: false) }
            effects.append(
                .response(origin: wish.origin, .channel(entries[wish.key]!.summary(of: wish.key), isNew: false)))
        case .missing: refuse(wish.origin, .badField, "APNs has no such channel", at: "channel_id")
        case .refused(let reason) where Self.blamesID(reason):
            refuse(wish.origin, .badField, reason, at: "channel_id")
        case .refused(let reason): refuse(wish.origin, .channelFailed, reason)
        default: refuse(wish.origin, .channelFailed, reason(response), retry: true)
        }
    }
}
