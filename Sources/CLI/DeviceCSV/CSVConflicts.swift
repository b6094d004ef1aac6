internal import Codes
internal import Wire

/// Finds rows that give one token to two devices, or one device two tokens for the same purpose. The newest row wins.
/// It keeps only hashes, so that large files fit in memory.
struct CSVConflicts {
    /// A row's statement that a token has a certain device, or a device a certain token.
    private struct Claim {
        let value: Int
        /// Equally new claims that agree on this are harmless, and the first wins: one user's token under two IDs.
        let party: Int
        var updatedAt: Int?
        let line: UInt32
        /// An equally new line that contradicts this one; 0 if there is none.
        var rival: UInt32 = 0
    }

    private struct OptOut {
        let updatedAt: Int?
        let line: UInt32
        let isInactive: Bool
    }

    /// One token of a row: its claims, and the keys under which they meet those of other rows.
    private struct Entry {
        let isStart: Bool
        let owner: (key: Int, claim: Claim)
        let purpose: (key: Int, claim: Claim)
        var optOutKey: Int { [owner.key, owner.claim.party].hashValue }
    }

    private var newest: [Int: Claim] = [:]
    private var optOuts: [Int: OptOut] = [:]

    mutating func add(_ record: CSVRecord, line: Int) {
        for (key, claim) in Self.entries(of: record, line: line).flatMap({ [$0.owner, $0.purpose] }) {
            var held: Claim = newest[key] ?? claim
            if let old = held.updatedAt, let new = claim.updatedAt, old != new {
                if new > old { held = claim }
            } else {
                // An unreadable date may be the newest, so no later row can win by its date.
                if claim.updatedAt == nil { held.updatedAt = nil }
                if held.party != claim.party { held.rival = claim.line }
            }
            newest[key] = held
        }
    }

    /// Keeps an older row of the same user from bringing a token back.
    mutating func noteOptOut(_ record: CSVRecord, line: Int, isInactive: Bool) {
        guard record.updatedAt != 0 else { return }
        let optOut = OptOut(updatedAt: record.updatedAt, line: UInt32(clamping: line), isInactive: isInactive)
        for entry in Self.entries(of: record, line: line) where isInactive || !entry.isStart {
            if let held = optOuts[entry.optOutKey], held.updatedAt ?? .max >= optOut.updatedAt ?? .max { continue }
            optOuts[entry.optOutKey] = optOut
        }
    }

    /// Removes from the record what other rows supersede, and throws if no row wins.
    func resolve(_ record: inout CSVRecord, line: Int) throws(Fault) {
        let (moved, replaced) = ("the same token with another user or device", "another token for the same device")
        for entry in Self.entries(of: record, line: line) {
            // The row's other token leads to the same phone, so it must not stay with a former user.
            if let winner = try winner(over: entry.owner, moved) { return record.supersede(by: winner, moved) }
            if let optOut = try optOut(over: entry) {
                record.removeToken(isStart: entry.isStart, by: optOut.line, "an opt-out")
                if optOut.isInactive || !record.hasToken { return record.supersede(by: optOut.line, "an opt-out") }
            } else if let winner = try winner(over: entry.purpose, replaced) {
                record.removeToken(isStart: entry.isStart, by: winner, replaced)
                // Rows are stored in file order, so an old OS version could overwrite the winner's.
                if winner < line { record.device.traits = DeviceTraits() }
            }
        }
        record.isSuperseded = !record.hasToken && record.device.addTopics.isEmpty
    }

    private func winner(over own: (key: Int, claim: Claim), _ difference: String) throws(Fault) -> UInt32? {
        guard let held = newest[own.key] else { return nil }
        guard held.rival == 0 else {
            throw Self.tie(with: held.party == own.claim.party ? held.rival : held.line, difference)
        }
        return held.value == own.claim.value ? nil : held.line
    }

    private func optOut(over entry: Entry) throws(Fault) -> OptOut? {
        guard let optOut = optOuts[entry.optOutKey] else { return nil }
        guard let other = optOut.updatedAt, let own = entry.owner.claim.updatedAt, other != own else {
            throw Self.tie(with: optOut.line, "an opt-out")
        }
        return other > own ? optOut : nil
    }

    private static func tie(with line: UInt32, _ difference: String) -> Fault {
        let advice = "remove the obsolete row, or import a file with ISO 8601 dates in an updated_at column"
        return Fault(.badField, "line \(line) has \(difference); \(advice)", at: "token")
    }

    private static func entries(of record: CSVRecord, line: Int) -> [Entry] {
        func claim(_ value: Int, party: Int) -> Claim {
            Claim(value: value, party: party, updatedAt: record.updatedAt, line: UInt32(clamping: line))
        }
        let device: DeviceRegistration = record.device
        let name: Int = [device.user, device.device].hashValue
        var entries: [Entry] = []
        let hashes: [Int?] = [
            device.startToken?.hashValue, device.ordinaryToken?.hashValue, device.fcmToken?.hashValue,
        ]
        for case (let kind, let given?) in hashes.enumerated() {
            let token: Int = [kind, given].hashValue
            let purpose: Int = [kind, name, kind == 0 ? device.attributesType.hashValue : 0].hashValue
            let owner: Claim = claim(name, party: device.user.hashValue)
            let use: Claim = claim(token, party: token)
            entries.append(Entry(isStart: kind == 0, owner: (token, owner), purpose: (purpose, use)))
        }
        return entries
    }
}
