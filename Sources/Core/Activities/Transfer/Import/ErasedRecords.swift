import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Takes out of a batch of export records what an erasure in this cluster would have removed (see `ErasureScope`).
///
/// A state does not name its users, so whether it is removed depends on the other lines of its activity in the batch.
struct ErasedRecords {
    private let importer: RecordImporter
    /// The activities that involve only erased users, and are left out entirely.
    private var whole: Set<Key> = []

    init(among records: some Sequence<TransferRecord>, for importer: RecordImporter) {
        self.importer = importer
        let exportedAt = WallTime(milliseconds: importer.options.exportedAt)
        guard importer.registry.erasures.count > 0 else { return }
        for case (let key?, let lines) in Dictionary(grouping: records, by: \.key) where coversWhole(lines, of: key) {
            // Keep the activity if it has tokens from before the export. An earlier batch has imported those, so they
            // are not an erased user's.
            let earlier = (importer.events.keys.states[key]?.subscribers.tokensByInstance ?? []).joined().contains {
                ($0 as? TokenEntry).map { $0.registeredAtMilliseconds <= exportedAt } ?? false
            }
            if !earlier { whole.insert(key) }
        }
    }

    /// The record without erased users; nil if nothing of it is to be imported. Tokens, start records and devices name
    /// one user each, and `RecordImporter` skips them like those of devices that have signed out.
    func remainder(of record: TransferRecord) -> TransferRecord? {
        guard importer.registry.erasures.count > 0 else { return record }
        if let key = record.key, whole.contains(key) { return nil }
        switch record {
        case .state(var state):
            state.newest = anonymized(state.newest, of: state.key)
            state.previous = state.previous.map { anonymized($0, of: state.key) }
            return .state(state)
        case .audience(let audience): return remainder(of: audience).map(TransferRecord.audience)
        default: return record
        }
    }

    private func remainder(of audience: TransferRecord.Audience) -> TransferRecord.Audience? {
        var rest: TransferRecord.Audience = audience
        rest.event = anonymized(audience.event, of: audience.key)
        rest.recipients.removeAll {
            isErased(
                $0.user, device: $0.device, since: WallTime(milliseconds: audience.event.acceptedAt), key: audience.key)
        }
        guard rest != audience, rest.topics.isEmpty, rest.recipients.isEmpty else { return rest }
        // The activity's start records depend on its first start, so that one is kept, expired and without recipients.
        guard importer.events.keys.states[audience.key].map(importer.cards.importer.hasAudience) != true else {
            return nil
        }
        rest.event.expiresAt = rest.event.acceptedAt
        return rest
    }

    private func anonymized(_ event: TransferRecord.Event, of key: Key) -> TransferRecord.Event {
        var event: TransferRecord.Event = event
        if isErased(event.user, device: event.device, since: WallTime(milliseconds: event.acceptedAt), key: key) {
            event.user = []
            event.device = []
        }
        return event
    }

    private func coversWhole(_ lines: [TransferRecord], of key: Key) -> Bool {
        var hasErased: Bool = false
        var hasStart: Bool = false
        var tokenCount: Int = 0
        var anonymous: [[UInt8]] = []
        var started: Set<[UInt8]> = []
        for line in lines {
            let users: [[UInt8]]
            let time: WallTime
            switch line {
            case .token(let token):
                tokenCount += 1
                if token.user.isEmpty { anonymous.append(token.device) }
                users = token.user.isEmpty ? [] : [token.user]
                time = WallTime(milliseconds: token.registeredAt)
            case .state(let state):
                users = state.newest.user.isEmpty ? [] : [state.newest.user]
                time = WallTime(milliseconds: state.newest.acceptedAt)
            case .audience(let audience):
                guard audience.topics.isEmpty else { return false }
                let isSingle: Bool = !audience.event.user.isEmpty || !audience.event.device.isEmpty
                users = audience.recipients.map(\.user) + (isSingle ? [audience.event.user] : [])
                time = WallTime(milliseconds: audience.event.acceptedAt)
                hasStart = true
            case .start(let start):
                started.insert(start.device)
                users = [start.user]
                time = importer.erasableTime(of: start)
            default: return false
            }
            guard users.allSatisfy({ isErased($0, since: time, key: key) }) else { return false }
            hasErased = hasErased || !users.isEmpty
        }
        // The app of a started user may register its token without naming the user.
        return hasErased && anonymous.allSatisfy { hasStart && ($0.isEmpty ? tokenCount == 1 : started.contains($0)) }
    }

    private func isErased(_ user: [UInt8], device: [UInt8] = [], since time: WallTime, key: Key) -> Bool {
        guard !user.isEmpty || !device.isEmpty, let app = importer.context.appIndex[key.app] else { return false }
        return importer.registry.wasErased(DeviceName(app: app, user: user, device: device), since: time)
    }
}
