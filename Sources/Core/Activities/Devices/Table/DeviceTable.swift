package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonPrimitives
package import CarillonRows
package import Wire

/// Devices with their tokens and profiles, found by name, user, token and topic.
///
/// The table only indexes rows, whose bytes it shares with the shard's table. Rows must be valid.
///
/// Invariants:
/// - A device exists, and keeps its slot, exactly as long as it has a profile or a token. The slot may then be reused,
///   and slots differ between nodes.
/// - A token belongs to one device, which has at most one token for each kind and attributes type. Callers of `add`
///   must ensure this.
/// - The indexes of topics, mutes and cards follow from the profiles, and `put` keeps them up to date.
package final class DeviceTable {
    private struct Device {
        /// The profile's row; empty if there is none.
        var profile: [UInt8] = []
        /// The producer whose limit on device tokens this device counts against while it has no token.
        var producer: [UInt8] = []
        var firstToken: Int32 = -1
        var nextOfUser: Int32 = -1
        /// The offset in `profile` at which the topics end, so that later fields can be read without scanning the
        /// topics.
        var topicsEnd: Int32 = 0
        var app: UInt16 = 0

        var isFree: Bool { firstToken < 0 && profile.isEmpty }
    }

    private struct Token {
        var row: [UInt8] = []
        var producer: [UInt8] = []
        var device: Int32 = -1
        var next: Int32 = -1
    }

    /// The maximum number of devices per user, and of tokens per device.
    package static let devicesPerUserMax: Int = ProducerProtocol.devicesPerUserMax
    package static let tokensPerDeviceMax: Int = 32

    let tableVersion: Int
    private var entries = Slab<Device>(blank: Device())
    private var tokenEntries = Slab<Token>(blank: Token())
    private var byName = HashIndex()
    /// Finds the slot of each user's first device. `Device.nextOfUser` links to the others.
    private var byUser = HashIndex()
    private var byToken = HashIndex()
    private var byApp: [UInt16: SlotSet] = [:]
    private(set) var topics = TopicIndex()
    /// `DeviceToken.refusal` and `isDisputed` of the few tokens that have either, by index in `tokenEntries`. They are
    /// not stored in rows, so only this node knows them.
    private var notes = LargeMap<Int, (refusal: DeviceToken.Refusal?, isDisputed: Bool)>()
    private var tokenlessCount: Int = 0
    /// The hashed names of the devices that have frequent updates off.
    private var infrequent = LargeMap<Int, Void>()
    /// The devices whose last reported list has more than one running card.
    private var withSeveralCards = SlotSet()
    private var changed: [Int] = []
    private var departures: [TopicDeparture] = []
    private var reporters: [Int] = []
    private var endedTopicCount: Int = 0
    private(set) var mutes = MuteIndex()
    /// The devices that have an FCM token, which is then their only one.
    private(set) var android = SlotSet()
    /// The devices whose last reported list has at least as many running cards as an iPhone can show.
    private(set) var crowded = SlotSet()
    /// By slot, the hash that assigns each device to a part of a split activity (`AudienceSplit`).
    private(set) var homes: [UInt32] = []

    /// A running count of the topics that were read, indexed or looked up. A device may have a thousand, so loops over
    /// devices charge the growth of this number to their turn; see `WorkMeter`.
    package var topicsVisited: Int = 0
    /// How much each producer contributes to `load`. Only registrations that this node handled are counted.
    package private(set) var producerUsage = ProducerUsage()

    init(tableVersion: Int = 0) { self.tableVersion = tableVersion }

    /// The number of tokens.
    package var count: Int { byToken.count }
    /// The number that `OwnerSettings.deviceTokensMax` limits: all tokens, plus the devices that have none.
    package var load: Int { count + tokenlessCount }
    /// The number of device slots, including free ones.
    package var slotCount: Int { entries.count }

    // MARK: Tokens

    package func owner(of destination: Destination) -> DeviceName? {
        slot(of: destination).flatMap { name(at: Int(tokenEntries[$0].device)) }
    }

    package func token(_ destination: Destination) -> DeviceToken? { slot(of: destination).map { token(at: $0) } }

    /// An equal destination that points into a registered token's row; nil if there is none. It is cheaper than
    /// `token`, because it neither decodes the row nor reads its device.
    package func storedCopy(of token: Destination) -> Destination? {
        func stored(_ slot: Int) -> Destination { DeviceTokenRow(tokenEntries[slot].row).destination(app: token.app) }
        return byToken.position(hash: Self.hash(token)) { stored($0) == token }.map(stored)
    }

    func row(of destination: Destination) -> RowContent? {
        slot(of: destination).map { DeviceTokenRow(tokenEntries[$0].row).content }
    }

    package func tokens(of name: DeviceName) -> [DeviceToken] { slot(of: name).map(tokens(at:)) ?? [] }

    package func tokens(at device: Int) -> [DeviceToken] { tokenSlots(of: device).map { token(at: $0) } }

    /// The device's push-to-start token for a type, or its ordinary token.
    package func token(of name: DeviceName, _ kind: Destination.Kind, _ attributesType: [UInt8]) -> DeviceToken? {
        slot(of: name).flatMap { token(ofDevice: $0, kind, attributesType) }
    }

    /// The registered token that has the same device, kind and attributes type as `row`, which would replace it.
    func token(named row: RowContent, app: UInt16) -> DeviceToken? {
        guard let device = slot(of: RegistryKey(row.bytes), app: app) else { return nil }
        let read = DeviceTokenRow(row.bytes)
        return token(ofDevice: device, read.kind, Array(read.attributesType))
    }

    /// The device's push-to-start token for this attributes type, or else its token for all types.
    package func startToken(of name: DeviceName, for attributesType: [UInt8]) -> DeviceToken? {
        slot(of: name).flatMap { startToken(ofDevice: $0, attributesType) }
    }

    /// Adds a token from its row. The table must have neither that token nor a row with the same key.
    func add(token row: RowContent, app: UInt16, producer: [UInt8] = []) {
        let device = claimSlot(RegistryKey(row.bytes), app: app)
        let slot = tokenEntries.add(
            Token(row: row.bytes, producer: producerUsage.shared(producer), device: Int32(device)))
        countIfTokenless(device, -1)
        if let last = tokenSlots(of: device).first(where: { tokenEntries[$0].next < 0 }) {
            tokenEntries[last].next = Int32(slot)
        } else {
            entries[device].firstToken = Int32(slot)
        }
        let token = DeviceTokenRow(row.bytes).token(app: app, type: [])
        assert(owner(of: token.destination) == nil, "a token belongs to two devices")
        byToken.insert(hash: Self.hash(token.destination), position: slot)
        producerUsage.add(producer)
        if token.destination.provider == .fcm { android.insert(device) }
        if token.destination.kind == .startToken, token.fault == nil { noteChange(of: device) }
    }

    /// Removes a token, and its device if that has nothing else. Returns the token's row, or nil if the token is
    /// unknown.
    @discardableResult func remove(_ destination: Destination) -> RowContent? {
        guard let slot = slot(of: destination) else { return nil }
        let entry = tokenEntries[slot]
        let device = Int(tokenEntries[slot].device)
        let isLastRow = entries[device].profile.isEmpty && entries[device].firstToken == slot && entry.next < 0
        if isLastRow {
            release(device)
        } else if let previous = tokenSlots(of: device).first(where: { tokenEntries[$0].next == slot }) {
            tokenEntries[previous].next = entry.next
        } else {
            entries[device].firstToken = entry.next
            countIfTokenless(device, 1)
        }
        byToken.remove(hash: Self.hash(destination), position: slot)
        if destination.provider == .fcm { android.remove(device) }
        notes.removeValue(forKey: slot)
        producerUsage.remove(entry.producer)
        tokenEntries.remove(slot)
        return DeviceTokenRow(entry.row).content
    }

    /// Lets `body` change a token's registration time, `fault`, `refusal` or `isDisputed`. If `row` is given, it
    /// replaces the token's row first.
    func change(_ destination: Destination, row: RowContent? = nil, _ body: (inout DeviceToken) -> Void) {
        guard let slot = slot(of: destination) else { return }
        let old = token(at: slot)
        if let row { tokenEntries[slot].row = row.bytes }
        let stored = row == nil ? old : token(at: slot)
        var new = stored
        body(&new)
        if new.differsInRow(from: stored) {
            tokenEntries[slot].row = DeviceTokenRow(tokenEntries[slot].row).bytes(withStateOf: new)
        }
        if new.refusal == nil, !new.isDisputed {
            notes.removeValue(forKey: slot)
        } else {
            notes.updateValue((new.refusal, new.isDisputed), forKey: slot)
        }
        guard destination.kind == .startToken, old.fault != nil, new.fault == nil else { return }
        noteChange(of: Int(tokenEntries[slot].device))
    }

    private func slot(of destination: Destination) -> Int? {
        byToken.position(hash: Self.hash(destination)) {
            DeviceTokenRow(tokenEntries[$0].row).destination(app: app(ofToken: $0)) == destination
        }
    }

    private func app(ofToken slot: Int) -> UInt16 { entries[Int(tokenEntries[slot].device)].app }

    private func token(at slot: Int, type: [UInt8]? = nil) -> DeviceToken {
        var token = DeviceTokenRow(tokenEntries[slot].row).token(app: app(ofToken: slot), type: type)
        if let note = notes[slot] { (token.refusal, token.isDisputed) = note }
        return token
    }

    private func token(ofDevice device: Int, _ kind: Destination.Kind, _ type: [UInt8]) -> DeviceToken? {
        for slot in tokenSlots(of: device) {
            let row = DeviceTokenRow(tokenEntries[slot].row)
            if row.kind == kind, row.attributesType == type[...] { return token(at: slot, type: type) }
        }
        return nil
    }

    private func startToken(ofDevice device: Int, _ type: [UInt8]) -> DeviceToken? {
        token(ofDevice: device, .startToken, type) ?? token(ofDevice: device, .startToken, DeviceToken.anyType)
    }

    private func tokenSlots(of device: Int) -> Chain {
        Chain(table: self, isOfTokens: true, slot: Int(entries[device].firstToken))
    }

    // MARK: Profiles and topics

    package func profile(of name: DeviceName) -> DeviceProfile? { slot(of: name).flatMap(profile(at:)) }

    package func profile(at device: Int) -> DeviceProfile? {
        let bytes = entries[device].profile
        guard !bytes.isEmpty else { return nil }
        let keyCount = RegistryKey(bytes).device.upperBound
        let profile: DeviceProfile? = DeviceProfile.decode(
            RowContent(kind: StoredKind.deviceProfile.rawValue, bytes: bytes, keyCount: keyCount))
        topicsVisited += profile?.listedTopicCount ?? 0
        return profile
    }

    /// The device's profile with `topics` left empty, which saves decoding them. Nil if it has no profile.
    package func profileWithoutTopics(of name: DeviceName) -> DeviceProfile? {
        slot(of: name).flatMap(profileWithoutTopics)
    }

    func profileWithoutTopics(at device: Int) -> DeviceProfile? {
        let entry: Device = entries[device]
        guard !entry.profile.isEmpty else { return nil }
        let profile: DeviceProfile? = DeviceProfile.decode(
            withoutTopics: entry.profile, topicsEnd: Int(entry.topicsEnd))
        topicsVisited += profile.map { $0.mutedTopics.count + $0.endedTopics.count + $0.cards.count } ?? 0
        return profile
    }

    package func hasProfile(_ name: DeviceName) -> Bool { slot(of: name).map { !entries[$0].profile.isEmpty } ?? false }

    package func topicCount(of name: DeviceName) -> Int {
        guard let device = slot(of: name), !entries[device].profile.isEmpty else { return 0 }
        return DeviceProfile.topicField(inRow: entries[device].profile).count
    }

    package func follows(_ name: DeviceName, anyOf wanted: some Sequence<[UInt8]>) -> Bool {
        guard let device = slot(of: name) else { return false }
        return wanted.contains { topic in
            topicsVisited += 1
            return topics.slots(of: topic, app: name.app).contains(device)
        }
    }

    /// The token and traits that are needed to send the device a start of this attributes type; nil if the device is
    /// unknown.
    package func candidate(_ name: DeviceName, attributesType: [UInt8]) -> StartCandidate? {
        guard let device = slot(of: name) else { return nil }
        let row = entries[device].profile
        let end = Int(entries[device].topicsEnd)
        let candidate = row.isEmpty ? StartCandidate() : DeviceProfile.candidate(inRow: row, topicsEnd: end)
        candidate.slot = device
        candidate.token = startToken(ofDevice: device, attributesType)
        if case .some = candidate.token { candidate.home = homes[device] }
        return candidate
    }

    /// Reads what a candidate's profile says about its cards; nil if it has no such fields.
    package func cardFields(of candidate: StartCandidate) -> CardFields? {
        guard candidate.hasCardFields else { return nil }
        let row = entries[candidate.slot].profile
        let end = Int(entries[candidate.slot].topicsEnd)
        var profile = DeviceProfile()
        guard profile.read(afterTopics: row, topicsEnd: end) else { return nil }
        topicsVisited += profile.listedTopicCount + profile.cards.count
        return CardFields(
            cards: profile.cards, cardsReportedAt: profile.cardsReportedAt, formerNames: profile.formerNames)
    }

    /// Sets a device's profile from `row`, or removes it if `row` is a deletion, and updates the indexes. `new` is the
    /// decoded row, or an empty profile for a deletion.
    func put(profile row: RowContent, _ new: DeviceProfile, app: UInt16, producer: [UInt8] = []) {
        let key = RegistryKey(row.bytes)
        guard let device = row.hasValue ? claimSlot(key, app: app) : slot(of: key, app: app) else { return }
        let old = profile(at: device) ?? DeviceProfile()
        if topics.move(device, app: app, from: old.topics, to: new.topics) || new.affectsCards(since: old) {
            noteChange(of: device)
        }
        if let departure = TopicDeparture(of: key.name(app: app), from: old, to: new) { departures.append(departure) }
        if new.cardsReportedAt != old.cardsReportedAt, !new.cards.isEmpty { reporters.append(device) }
        if PushProvider.apns.isFull(with: new.cards) { crowded.insert(device) } else { crowded.remove(device) }
        if Self.areSeveral(new.cards) { withSeveralCards.insert(device) } else { withSeveralCards.remove(device) }
        mutes.update(device, app: app, from: old, to: new)
        if new.formerNames != old.formerNames { homes[device] = key.home(after: new.formerNames) }
        endedTopicCount += new.endedTopics.count - old.endedTopics.count
        countIfTokenless(device, -1)
        noteFrequency(isOff: new.traits.frequentUpdates == false, key, app: app)
        guard row.hasValue || entries[device].firstToken >= 0 else { return release(device) }
        if entries[device].profile.isEmpty { entries[device].producer = producerUsage.shared(producer) }
        entries[device].profile = row.hasValue ? row.bytes : []
        if row.hasValue {
            let start: Int = DeviceProfile.topicField(inRow: row.bytes).start
            entries[device].topicsEnd = Int32(new.topics.reduce(start) { $0 + 1 + $1.count })
            topicsVisited += new.listedTopicCount
        }
        countIfTokenless(device, 1)
    }

    func hasTokens(at device: Int) -> Bool { entries[device].firstToken >= 0 }

    package var hasMutes: Bool { !mutes.isEmpty }
    package var hasEndedTopics: Bool { endedTopicCount > 0 }

    /// Whether the device has muted the alerts of an activity with these topics. That is so if it has muted everything,
    /// or has muted one of the topics and follows none of the others unmuted.
    package func isMuted(
        _ parts: (user: ArraySlice<UInt8>, device: ArraySlice<UInt8>), app: UInt16, topics all: Set<[UInt8]>
    ) -> Bool {
        guard hasMutes, let device = slot(app, parts.user, parts.device) else { return false }
        return mutes.silences(device, app: app, topics: all, followed: topics)
    }

    func takeReporters() -> [Int] {
        defer { reporters = [] }
        return reporters
    }

    func takeDepartures() -> [TopicDeparture] {
        defer { departures = [] }
        return departures
    }

    package var hasInfrequentDevices: Bool { !infrequent.isEmpty }

    /// Whether the device has frequent updates off.
    package func isInfrequent(_ parts: (user: ArraySlice<UInt8>, device: ArraySlice<UInt8>), app: UInt16) -> Bool {
        infrequent.contains(Self.wideHash(app, parts.user, parts.device))
    }

    private func noteFrequency(isOff: Bool, _ key: RegistryKey, app: UInt16) {
        guard isOff || hasInfrequentDevices else { return }
        let hash: Int = Self.wideHash(app, key.bytes[key.user], key.bytes[key.device])
        if isOff { infrequent.updateValue((), forKey: hash) } else { infrequent.removeValue(forKey: hash) }
    }

    package var hasDevicesWithSeveralCards: Bool { withSeveralCards.count > 0 }

    package func hasSeveralCards(_ parts: (user: ArraySlice<UInt8>, device: ArraySlice<UInt8>), app: UInt16) -> Bool {
        slot(app, parts.user, parts.device).map(withSeveralCards.contains) ?? false
    }

    /// Whether storing `cards` as the device's list would change whether it has more than one running card.
    package func changesSeveralCards(_ cards: [ReportedCard], of name: DeviceName) -> Bool {
        Self.areSeveral(cards) != hasSeveralCards((name.user[...], name.device[...]), app: name.app)
    }

    private static func areSeveral(_ cards: [ReportedCard]) -> Bool {
        cards.count { $0.status ?? .running == .running } > 1
    }

    /// The slots of the devices that follow `topic`, or of all devices of the app if `topic` is nil.
    package func slots(following topic: [UInt8]?, app: UInt16) -> SlotSet {
        topic.map { topics.slots(of: $0, app: app) } ?? byApp[app] ?? SlotSet()
    }

    /// Returns the slots of the devices that, since the last call, have got a usable push-to-start token, a new topic,
    /// or a profile change that affects their cards.
    func takeChanged() -> [Int] {
        defer { changed = [] }
        return changed
    }

    private func noteChange(of device: Int) { if changed.last != device { changed.append(device) } }

    private func countIfTokenless(_ device: Int, _ change: Int) {
        guard entries[device].firstToken < 0, !entries[device].profile.isEmpty else { return }
        tokenlessCount += change
        producerUsage.add(entries[device].producer, change)
    }

    // MARK: Devices

    /// The name of the device in a slot; nil if the slot is free.
    package func name(at device: Int) -> DeviceName? {
        entries[device].isFree ? nil : key(at: device).name(app: entries[device].app)
    }

    package func slot(of name: DeviceName) -> Int? { slot(name.app, name.user[...], name.device[...]) }

    /// The slots of a user's devices; none if `user` is empty.
    package func slots(ofUser user: [UInt8], app: UInt16) -> [Int] { Array(userSlots(from: firstSlot(app, user[...]))) }

    /// Of up to `count` devices, in no order, those whose user and device ID are wanted. Only those are copied.
    package func someDevices(
        _ count: Int, where isWanted: (ArraySlice<UInt8>, ArraySlice<UInt8>) -> Bool = { _, _ in true }
    ) -> [DeviceName] {
        var found: [Int] = []
        for app in byApp.keys.sorted() {
            found += slots(following: nil, app: app).page(from: 0, atMost: count - found.count).slots
        }
        return found.compactMap { slot in
            let key: RegistryKey = key(at: slot)
            return isWanted(key.bytes[key.user], key.bytes[key.device]) ? key.name(app: entries[slot].app) : nil
        }
    }

    /// Frees up to `count` devices, tokens and topics of a table that is no longer used. Returns whether any are left.
    func dismantle(_ count: Int) -> Bool {
        entries.truncate(by: count)
        tokenEntries.truncate(by: count)
        topics.shrink(by: count)
        return entries.count + tokenEntries.count > 0 || !topics.isEmpty
    }

    private func key(at device: Int) -> RegistryKey {
        let profile = entries[device].profile
        return RegistryKey(profile.isEmpty ? tokenEntries[Int(entries[device].firstToken)].row : profile)
    }

    private func slot(of key: RegistryKey, app: UInt16) -> Int? {
        slot(app, key.bytes[key.user], key.bytes[key.device])
    }

    private func slot(_ app: UInt16, _ user: ArraySlice<UInt8>, _ device: ArraySlice<UInt8>) -> Int? {
        byName.position(hash: Self.hash(app, user, device)) { slot in
            let key = key(at: slot)
            return entries[slot].app == app && key.bytes[key.user] == user && key.bytes[key.device] == device
        }
    }

    private func firstSlot(_ app: UInt16, _ user: ArraySlice<UInt8>) -> Int? {
        byUser.position(hash: Self.hash(app, user)) { slot in
            let key = key(at: slot)
            return entries[slot].app == app && key.bytes[key.user] == user
        }
    }

    private func userSlots(from first: Int?) -> Chain { Chain(table: self, isOfTokens: false, slot: first ?? -1) }

    /// Returns the device's slot, and allocates one if the device is new. The caller must give a new device a profile
    /// or a token before the next lookup.
    private func claimSlot(_ key: RegistryKey, app: UInt16) -> Int {
        if let known = slot(of: key, app: app) { return known }
        let user = key.bytes[key.user]
        let device = entries.add(Device(app: app))
        byName.insert(hash: Self.hash(app, user, key.bytes[key.device]), position: device)
        byApp[app, default: SlotSet()].insert(device)
        while homes.count <= device { homes.append(0) }
        homes[device] = key.home(after: [])
        if let first = firstSlot(app, user) {
            entries[device].nextOfUser = entries[first].nextOfUser
            entries[first].nextOfUser = Int32(device)
        } else if !user.isEmpty {
            byUser.insert(hash: Self.hash(app, user), position: device)
        }
        return device
    }

    /// Removes a device from the indexes and frees its slot. Call it before dropping the device's last row, from which
    /// its name is read.
    private func release(_ device: Int) {
        let key = key(at: device)
        let app = entries[device].app
        let next = entries[device].nextOfUser
        let user = key.bytes[key.user]
        if let previous = userSlots(from: firstSlot(app, user)).first(where: { entries[$0].nextOfUser == device }) {
            entries[previous].nextOfUser = next
        } else if next >= 0 {
            byUser.move(hash: Self.hash(app, user), from: device, to: Int(next))
        } else {
            byUser.remove(hash: Self.hash(app, user), position: device)
        }
        byName.remove(hash: Self.hash(app, user, key.bytes[key.device]), position: device)
        byApp[app]?.remove(device)
        entries.remove(device)
    }

    private static func hash(_ destination: Destination) -> UInt32 { UInt32(truncatingIfNeeded: destination.hashValue) }

    private static func hash(_ app: UInt16, _ user: ArraySlice<UInt8>, _ device: ArraySlice<UInt8> = []) -> UInt32 {
        UInt32(truncatingIfNeeded: wideHash(app, user, device))
    }

    private static func wideHash(_ app: UInt16, _ user: ArraySlice<UInt8>, _ device: ArraySlice<UInt8>) -> Int {
        var hasher = Hasher()
        DeviceName.hash(app, user, device, into: &hasher)
        return hasher.finalize()
    }

    /// The slots of a device's tokens or of a user's devices.
    private struct Chain: Sequence, IteratorProtocol {
        let table: DeviceTable
        let isOfTokens: Bool
        var slot: Int

        mutating func next() -> Int? {
            guard slot >= 0 else { return nil }
            defer { slot = Int(isOfTokens ? table.tokenEntries[slot].next : table.entries[slot].nextOfUser) }
            return slot
        }
    }
}
