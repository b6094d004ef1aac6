import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
import Wire

/// The profile and tokens that the device registry has under one `DeviceName`. Two records merge when a token shows
/// that they are the same phone.
struct DeviceRecord {
    private static let cardLifetimeMilliseconds: Int64 = 8 * 3_600_000

    let name: DeviceName
    let isNew: Bool
    private(set) var profile: DeviceProfile?
    private(set) var tokens: [DeviceToken]

    init(of name: DeviceName, in table: DeviceTable) {
        let slot: Int? = table.slot(of: name)
        self.name = name
        isNew = slot == nil
        profile = slot.flatMap { table.profile(at: $0) }
        tokens = slot.map { table.tokens(at: $0) } ?? []
    }

    /// How much the device adds to `DeviceTable.load`: its number of tokens, but at least 1. 0 for a new device.
    var load: Int { isNew ? 0 : max(1, tokens.count) }

    /// Whether the device's last list has a card that may still run.
    func listsRunningCard(now: WallTime) -> Bool {
        guard let profile, profile.cards.contains(where: { $0.status == nil || $0.status == .running }) else {
            return false
        }
        let hasTimeLimit: Bool = tokens.first?.destination.provider.limitsCardLifetime ?? true
        return !hasTimeLimit || now - profile.cardsReportedAt < Self.cardLifetimeMilliseconds
    }

    /// Orders the devices that no push can reach first, and then those that were heard from least recently.
    static func isLessUsed(_ left: DeviceRecord, _ right: DeviceRecord) -> Bool {
        left.isReachable == right.isReachable ? left.heardAt < right.heardAt : right.isReachable
    }

    private var isReachable: Bool { tokens.contains { $0.fault != .dead } }

    /// A token's time counts only without a profile, because a push that APNs accepts renews it too.
    private var heardAt: WallTime {
        guard let profile else { return tokens.map(\.registeredAtMilliseconds).max() ?? .zero }
        return max(profile.updatedAtMilliseconds, profile.cardsReportedAt)
    }

    /// Clears the stored OS version if the update turns an Android device into an iPhone, because it would be read as
    /// an iOS version.
    mutating func leaveAndroid(for update: DeviceUpdate) {
        guard tokens.first?.destination.provider == .fcm, update.tokens.first?.destination.provider == .apns else {
            return
        }
        profile?.traits.osVersion = nil
    }

    /// Merges in `former`, the same phone's record under its previous name. Newer values win, and the older tokens and
    /// topics are dropped if there are too many.
    mutating func merge(_ former: DeviceRecord) {
        let all: [DeviceToken] = (tokens + former.tokens).sorted {
            $0.registeredAtMilliseconds > $1.registeredAtMilliseconds
        }
        tokens = []
        for token in all where tokens.count < DeviceTable.tokensPerDeviceMax {
            if !tokens.contains(where: { Self.replaces($0, token) }) { tokens.append(token) }
        }
        let own: DeviceProfile = profile ?? DeviceProfile()
        let old: DeviceProfile = former.profile ?? DeviceProfile()
        var merged: DeviceProfile =
            own.updatedAtMilliseconds >= old.updatedAtMilliseconds
            ? Self.merged(own, over: old) : Self.merged(old, over: own)
        // Take the former list of cards only under the same device ID. A new ID may be a new installation, without
        // cards.
        let lister: DeviceProfile =
            former.name.device == name.device && old.cardsReportedAt > own.cardsReportedAt ? old : own
        merged.cards = lister.cards
        merged.cardsReportedAt = lister.cardsReportedAt
        let names: [StartTargets.Recipient] =
            own.formerNames + old.formerNames + [
                StartTargets.Recipient(user: former.name.user, device: former.name.device)
            ]
        var seen: Set<StartTargets.Recipient> = [StartTargets.Recipient(user: name.user, device: name.device)]
        merged.formerNames = names.reversed().filter { seen.insert($0).inserted }.reversed()
        profile = merged
    }

    private static func replaces(_ newer: DeviceToken, _ older: DeviceToken) -> Bool {
        guard newer.destination.kind == older.destination.kind else { return false }
        return newer.attributesType == older.attributesType
            || newer.attributesType == DeviceToken.anyType
                && newer.registeredAtMilliseconds > older.registeredAtMilliseconds
    }

    private static func merged(_ newer: DeviceProfile, over older: DeviceProfile) -> DeviceProfile {
        var result: DeviceProfile = newer
        result.traits = older.traits
        result.traits.apply(newer.traits)
        let ended = Set<[UInt8]>(newer.endedTopics.map(\.name))
        result.topics = union(newer.topics, older.topics.filter { !ended.contains($0) })
        result.mutedTopics = union(newer.mutedTopics, older.mutedTopics, bytesMax: DeviceProfile.mutedBytesMax)
        let decided: Set<[UInt8]> = ended.union(newer.topics)
        result.endedTopics = older.endedTopics.filter { !decided.contains($0.name) } + newer.endedTopics
        return result
    }

    private static func union(_ newer: [[UInt8]], _ older: [[UInt8]], bytesMax: Int = .max) -> [[UInt8]] {
        let known = Set<[UInt8]>(newer)
        var room: Int = bytesMax
        let all: [[UInt8]] = (newer + older.filter { !known.contains($0) }).prefix { topic in
            room -= topic.count
            return room >= 0
        }
        return all.prefix(DeviceUpdate.topicsMax).sorted { $0.lexicographicallyPrecedes($1) }
    }
}
