package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
import CarillonRows
package import Wire

/// What is known of a device apart from its tokens.
package struct DeviceProfile: Hashable, Sendable {
    /// A topic that the device has unfollowed with `end_topics`, which also ends its cards for that topic.
    package struct EndedTopic: Hashable, Sendable {
        package var name: [UInt8]
        package var atMilliseconds: WallTime

        package init(name: [UInt8] = [], atMilliseconds: WallTime = .zero) {
            self.name = name
            self.atMilliseconds = atMilliseconds
        }
    }

    static let layoutVersion: UInt8 = StoredKind.deviceProfile.newestLayout
    /// The bit in the row's flags byte (`switches`) that says that the device's list of cards follows.
    private static let cardsBit: UInt8 = 0x10
    /// How many `endedTopics` from earlier updates are kept. The cards of older ones have been ended by then.
    private static let endedTopicsMax: Int = 32
    package static let formerNamesMax: Int = 4
    /// The size limit of all muted topics together, so that the device fits into one line of an export.
    package static let mutedBytesMax: Int = 32_768

    package var traits = DeviceTraits()
    /// The topics that the device follows, sorted by their bytes and without duplicates.
    package var topics: [[UInt8]] = []
    package var updatedAtMilliseconds: WallTime = .zero
    package var cards: [ReportedCard] = []
    /// When the device last reported `cards`; 0 if it never has.
    package var cardsReportedAt: WallTime = .zero
    /// The topics whose alerts the device has muted, sorted by their bytes and without duplicates.
    package var mutedTopics: [[UInt8]] = []
    package var endedTopics: [EndedTopic] = []
    /// The names under which the same person's phone was registered before, oldest first.
    package var formerNames: [StartTargets.Recipient] = []
    /// Fields that a later release has appended to the row. They are written back unchanged.
    var laterFields: [UInt8] = []

    package init(
        traits: DeviceTraits = DeviceTraits(), topics: [[UInt8]] = [], updatedAtMilliseconds: WallTime = .zero,
        laterFields: [UInt8] = []
    ) {
        self.traits = traits
        self.topics = topics
        self.updatedAtMilliseconds = updatedAtMilliseconds
        self.laterFields = laterFields
    }

    /// How many followed, muted and ended topics the profile has in all.
    var listedTopicCount: Int { topics.count + mutedTopics.count + endedTopics.count }

    /// Applies the update's traits, topics and mutes. `update.topics` replaces only topics that begin with a prefix in
    /// `topicScope`.
    package mutating func apply(_ update: DeviceUpdate, topicScope: [[UInt8]], now: WallTime = .zero) {
        traits.apply(update.traits)
        if !update.mutedTopics.isEmpty || !update.unmutedTopics.isEmpty {
            mutedTopics = Set(mutedTopics + update.mutedTopics).subtracting(update.unmutedTopics).sorted {
                $0.lexicographicallyPrecedes($1)
            }
        }
        applyTopics(of: update, topicScope: topicScope)
        guard !endedTopics.isEmpty || !update.endedTopics.isEmpty else { return }
        let obsolete = Set<[UInt8]>(topics + update.endedTopics)
        endedTopics = Array(endedTopics.filter { !obsolete.contains($0.name) }.suffix(Self.endedTopicsMax))
        var seen: Set<[UInt8]> = []
        endedTopics += update.endedTopics.filter { seen.insert($0).inserted }.map {
            EndedTopic(name: $0, atMilliseconds: now)
        }
    }

    private mutating func applyTopics(of update: DeviceUpdate, topicScope: [[UInt8]]) {
        let removed = Set<[UInt8]>(update.removedTopics + update.endedTopics)
        guard update.topics != nil || !update.addedTopics.isEmpty || !removed.isEmpty else { return }
        if update.topics != nil, !topics.isEmpty {
            let replaced: PrefixSet? = update.topicPrefixes.map(PrefixSet.init)
            topics.removeAll { topic in
                topicScope.contains { topic.starts(with: $0) } && replaced?.covers(topic) != false
            }
        }
        let wanted: [[UInt8]] = topics + (update.topics ?? []) + update.addedTopics
        topics = []
        topics.reserveCapacity(wanted.count)
        for topic in wanted.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            if topic != topics.last, !removed.contains(topic) { topics.append(topic) }
        }
    }

    /// Whether the profile differs from `old` in something that affects the device's cards: its list of cards, its
    /// mutes, its former names, or whether activities are enabled. Followed topics are not compared.
    func affectsCards(since old: DeviceProfile) -> Bool {
        cardsReportedAt != old.cardsReportedAt || cards != old.cards || mutedTopics != old.mutedTopics
            || traits.muted != old.traits.muted || formerNames != old.formerNames
            || (old.traits.activitiesEnabled == false) != (traits.activitiesEnabled == false)
    }

    func row(of name: DeviceName, app: String) -> RowContent {
        var copy = self
        return RegistryKey.row(.deviceProfile, name, app: app) { copy.code(&$0) }
    }

    static func decode(_ row: RowContent) -> DeviceProfile? {
        var profile = DeviceProfile()
        return Coder.decode(part: row.bytes[row.keyCount...]) { profile.code(&$0) } ? profile : nil
    }

    /// The offset of the first topic in a valid profile row, and the number of topics.
    static func topicField(inRow bytes: [UInt8]) -> (start: Int, count: Int) {
        let version = bytes.field(at: RegistryKey(bytes).device.upperBound + 1)
        let language = bytes.field(at: version.upperBound)
        // After the language come `updatedAtMilliseconds` and the topics, whose count is encoded like a field's length.
        let topics = bytes.field(at: language.upperBound + MemoryLayout<Int64>.size)
        return (topics.lowerBound, topics.count)
    }

    /// Decodes a valid profile row but skips its topics, which end at the offset `topicsEnd`.
    static func decode(withoutTopics bytes: [UInt8], topicsEnd: Int) -> DeviceProfile? {
        let head: ArraySlice<UInt8> = bytes[RegistryKey(bytes).device.upperBound..<topicField(inRow: bytes).start - 2]
        var profile = DeviceProfile()
        guard Coder.decode(part: head, { profile.codeBeforeTopics(&$0) }) else { return nil }
        return profile.read(afterTopics: bytes, topicsEnd: topicsEnd) ? profile : nil
    }

    /// Decodes only the fields that follow a row's topics, which end at `topicsEnd`. Returns whether they are valid.
    mutating func read(afterTopics bytes: [UInt8], topicsEnd: Int) -> Bool {
        Coder.decode(part: bytes[topicsEnd...]) { codeAfterTopics(&$0) }
    }

    /// Reads only what a start needs from a valid row, whose topics end at `topicsEnd`.
    static func candidate(inRow bytes: [UInt8], topicsEnd: Int) -> StartCandidate {
        let version = bytes.field(at: RegistryKey(bytes).device.upperBound + 1)
        let language = bytes.field(at: version.upperBound)
        let switches: UInt8 = topicsEnd < bytes.count ? bytes[topicsEnd] : 0
        let candidate = StartCandidate()
        candidate.osMajor = major(of: bytes[version])
        candidate.language = Array(bytes[language])
        candidate.activitiesEnabled = flag(in: switches)
        candidate.hasCardFields = topicsEnd + 1 < bytes.count
        return candidate
    }

    /// Encodes or decodes the row's value. A new trait goes just before `laterFields`, where older releases preserve
    /// it.
    private mutating func code(_ coder: inout Coder) {
        codeBeforeTopics(&coder)
        coder.list(&topics, limit: .max, smallest: 1, blank: []) { $1.bytes(&$0, limit: .max, prefix: .oneByte) }
        codeAfterTopics(&coder)
    }

    private mutating func codeBeforeTopics(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        Self.code(&traits.osVersion, &coder)
        Self.code(&traits.language, &coder)
        coder.time(&updatedAtMilliseconds)
    }

    private mutating func codeAfterTopics(_ coder: inout Coder) {
        // Two optional flags and `cardsBit` share one byte, which is left out if it is zero and nothing follows it.
        var switches: UInt8 = Self.bits(of: traits.activitiesEnabled) | Self.bits(of: traits.frequentUpdates) << 2
        if cardsReportedAt != .zero { switches |= Self.cardsBit }
        guard coder.isReading ? coder.remaining > 0 : switches != 0 || hasAppendix else { return }
        coder.field(&switches)
        traits.activitiesEnabled = Self.flag(in: switches)
        traits.frequentUpdates = Self.flag(in: switches >> 2)
        if switches & Self.cardsBit != 0 {
            coder.time(&cardsReportedAt)
            coder.list(&cards, limit: .max, smallest: 8, blank: ReportedCard()) { card, coder in
                coder.bytes(&card.activity, limit: .max)
                coder.field(&card.instance)
                coder.field(&card.generation)
            }
        }
        if coder.isReading ? coder.remaining > 0 : hasAppendix { codeAppendix(&coder) }
    }

    /// Whether the profile uses any of the fields of `codeAppendix`.
    private var hasAppendix: Bool {
        traits.muted != nil || !mutedTopics.isEmpty || !endedTopics.isEmpty || !formerNames.isEmpty
            || !laterFields.isEmpty
            || cards.contains { $0.status != nil }
    }

    /// Encodes or decodes the optional end of the row: mutes, card statuses, ended topics and former names.
    private mutating func codeAppendix(_ coder: inout Coder) {
        traits.muted = Self.flag(in: coder.coded(Self.bits(of: traits.muted)))
        for index in cards.indices {
            cards[index].status = ReportedCard.Status(rawValue: coder.coded(cards[index].status?.rawValue ?? 0))
        }
        coder.list(&mutedTopics, limit: .max, smallest: 1, blank: []) { $1.bytes(&$0, limit: .max, prefix: .oneByte) }
        coder.list(&endedTopics, limit: .max, smallest: 9, blank: EndedTopic()) { topic, coder in
            coder.bytes(&topic.name, limit: .max, prefix: .oneByte)
            coder.time(&topic.atMilliseconds)
        }
        coder.list(&formerNames, limit: .max, smallest: 4, blank: StartTargets.Recipient(user: [])) { name, coder in
            coder.bytes(&name.user, limit: DeviceName.bytesMax)
            coder.bytes(&name.device, limit: DeviceName.bytesMax)
        }
        coder.rest(&laterFields)
    }

    /// Encodes or decodes an optional text. Nil is stored as empty, and empty is read as nil.
    private static func code(_ text: inout [UInt8]?, _ coder: inout Coder) {
        var bytes: [UInt8] = text.take() ?? []
        coder.bytes(&bytes, limit: .max)
        if !bytes.isEmpty { text = bytes }
    }

    /// Encodes an optional flag in two bits: bit 1 says that it is known, and bit 0 that it is true.
    private static func bits(of flag: Bool?) -> UInt8 { flag.map { $0 ? 3 : 2 } ?? 0 }

    private static func flag(in bits: UInt8) -> Bool? { bits & 2 == 0 ? nil : bits & 1 == 1 }

    private static func major(of version: ArraySlice<UInt8>) -> UInt8? {
        let digits = version.prefix { $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") }
        guard (1...3).contains(digits.count) else { return nil }
        return UInt8(exactly: digits.reduce(0) { (sum: Int, digit) in sum * 10 + Int(digit & 0xf) })
    }
}
