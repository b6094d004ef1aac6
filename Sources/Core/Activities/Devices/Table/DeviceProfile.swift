package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonRows
package import Wire

/// What is known of a device apart from its tokens.
package struct DeviceProfile: Hashable, Sendable {
    static let layoutVersion: UInt8 = StoredKind.deviceProfile.newestLayout
    /// Set in the byte of the switches if a report of cards follows.
    private static let cardsBit: UInt8 = 0x10

    package var traits: DeviceTraits = DeviceTraits()
    /// In byte order, without repeats.
    package var topics: [[UInt8]] = []
    package var updatedAtMilliseconds: Int64 = 0
    package var cards: [ReportedCard] = []
    /// In milliseconds since 1970; 0 if the device has never reported its cards.
    package var cardsReportedAt: Int64 = 0
    /// Fields that a later release has appended to the row. They are written back unchanged.
    var laterFields: [UInt8] = []

    package init(
        traits: DeviceTraits = DeviceTraits(), topics: [[UInt8]] = [], updatedAtMilliseconds: Int64 = 0,
        laterFields: [UInt8] = []
    ) {
        (self.traits, self.topics) = (traits, topics)
        (self.updatedAtMilliseconds, self.laterFields) = (updatedAtMilliseconds, laterFields)
    }

    package mutating func apply(_ update: DeviceUpdate, topicScope: [[UInt8]]) {
        traits.apply(update.traits)
        guard update.topics != nil || !update.addedTopics.isEmpty || !update.removedTopics.isEmpty else { return }
        if update.topics != nil, !topics.isEmpty {
            let replaced: PrefixSet? = update.topicPrefixes.map(PrefixSet.init)
            topics.removeAll { topic in
                topicScope.contains { topic.starts(with: $0) } && replaced?.covers(topic) != false
            }
        }
        let wanted: [[UInt8]] = topics + (update.topics ?? []) + update.addedTopics
        let removed = Set(update.removedTopics)
        topics = []
        topics.reserveCapacity(wanted.count)
        for topic in wanted.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            if topic != topics.last, !removed.contains(topic) { topics.append(topic) }
        }
    }

    /// Whether the device has reported its cards, or switched Live Activities back on.
    func mayNeedStart(since old: DeviceProfile) -> Bool {
        cardsReportedAt > old.cardsReportedAt
            || old.traits.activitiesEnabled == false && traits.activitiesEnabled == true
    }

    func row(of name: DeviceName, app: String) -> RowContent {
        var copy = self
        return RegistryKey.row(.deviceProfile, name, app: app) { copy.code(&$0) }
    }

    static func decode(_ row: RowContent) -> DeviceProfile? {
        var profile = DeviceProfile()
        return Coder.decode(part: row.bytes[row.keyCount...]) { profile.code(&$0) } ? profile : nil
    }

    /// Where the topics of a valid row begin, behind their count.
    static func topicField(inRow bytes: [UInt8]) -> (start: Int, count: Int) {
        let version = bytes.field(at: RegistryKey(bytes).device.upperBound + 1)
        let language = bytes.field(at: version.upperBound)
        // The time follows, and then the topics behind a count that has the form of a field's length.
        let topics = bytes.field(at: language.upperBound + MemoryLayout<Int64>.size)
        return (topics.lowerBound, topics.count)
    }

    /// Decodes a valid row as if it had no topics. They end at `topicsEnd`.
    static func decode(withoutTopics bytes: [UInt8], topicsEnd: Int) -> DeviceProfile? {
        let head: ArraySlice<UInt8> = bytes[RegistryKey(bytes).device.upperBound..<topicField(inRow: bytes).start - 2]
        var profile = DeviceProfile()
        return Coder.decode(Array(head) + [0, 0] + bytes[topicsEnd...]) { profile.code(&$0) } ? profile : nil
    }

    /// Reads only what a start needs from a valid row, whose topics end at `topicsEnd`.
    static func candidate(inRow bytes: [UInt8], topicsEnd: Int) -> StartCandidate {
        let version = bytes.field(at: RegistryKey(bytes).device.upperBound + 1)
        let language = bytes.field(at: version.upperBound)
        let switches: UInt8 = topicsEnd < bytes.count ? bytes[topicsEnd] : 0
        return StartCandidate(
            osMajor: major(of: bytes[version]), language: Array(bytes[language]),
            activitiesEnabled: flag(in: switches), frequentUpdates: flag(in: switches >> 2))
    }

    /// A new trait goes just before `laterFields`, where older releases preserve it.
    private mutating func code(_ coder: inout Coder) {
        coder.version(Self.layoutVersion)
        Self.code(&traits.osVersion, &coder)
        Self.code(&traits.language, &coder)
        coder.time(&updatedAtMilliseconds)
        coder.list(&topics, limit: .max, smallest: 1, blank: []) { $1.bytes(&$0, limit: .max, prefix: .oneByte) }
        // The byte with the switches is left out if it is zero and nothing follows.
        var switches: UInt8 = Self.bits(of: traits.activitiesEnabled) | Self.bits(of: traits.frequentUpdates) << 2
        if cardsReportedAt != 0 { switches |= Self.cardsBit }
        guard coder.isReading ? coder.remaining > 0 : switches != 0 || !laterFields.isEmpty else { return }
        coder.field(&switches)
        (traits.activitiesEnabled, traits.frequentUpdates) = (Self.flag(in: switches), Self.flag(in: switches >> 2))
        if switches & Self.cardsBit != 0 {
            coder.time(&cardsReportedAt)
            coder.list(&cards, limit: .max, smallest: 8, blank: ReportedCard()) { card, coder in
                coder.bytes(&card.activity, limit: .max)
                coder.field(&card.instance)
                coder.field(&card.generation)
            }
        }
        coder.rest(&laterFields)
    }

    /// An unknown text is stored as an empty one.
    private static func code(_ text: inout [UInt8]?, _ coder: inout Coder) {
        var bytes: [UInt8] = text.take() ?? []
        coder.bytes(&bytes, limit: .max)
        if !bytes.isEmpty { text = bytes }
    }

    /// Bit 1 says that a switch is known, and bit 0 that it is on.
    private static func bits(of flag: Bool?) -> UInt8 { flag.map { $0 ? 3 : 2 } ?? 0 }

    private static func flag(in bits: UInt8) -> Bool? { bits & 2 == 0 ? nil : bits & 1 == 1 }

    private static func major(of version: ArraySlice<UInt8>) -> UInt8? {
        let digits = version.prefix { $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") }
        guard (1...3).contains(digits.count) else { return nil }
        return UInt8(exactly: digits.reduce(0) { (sum: Int, digit) in sum * 10 + Int(digit & 0xf) })
    }
}

/// What decides how a device is started.
package struct StartCandidate {
    package var token: DeviceToken?
    package var osMajor: UInt8?
    package var language: [UInt8] = []
    package var activitiesEnabled: Bool?
    var frequentUpdates: Bool?
}
