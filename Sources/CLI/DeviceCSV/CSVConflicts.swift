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

    private var newest: [Int: Claim] = [:]

    /// An opted-out row claims its token for nobody, so that an older row does not bring it back.
    mutating func note(_ record: CSVRecord, line: Int, isOptedOut: Bool = false) {
        var record = record
        if isOptedOut { (record.device.user, record.device.device) = ("\n", "") }
        for (key, claim, _) in Self.claims(of: record, line: line) {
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

    /// Marks the record if another row wins, and throws if none does.
    func resolve(_ record: inout CSVRecord, line: Int) throws(Fault) {
        for (key, claim, difference) in Self.claims(of: record, line: line) {
            guard let held = newest[key] else { continue }
            guard held.rival == 0 else {
                let detail =
                    "line \(held.party == claim.party ? held.rival : held.line) has \(difference); remove the obsolete "
                    + "row, or import a file with ISO 8601 dates in an updated_at column"
                throw Fault(.badField, detail, at: "token")
            }
            guard held.value != claim.value else { continue }
            let detail = "the row is superseded by line \(held.line), which has \(difference)"
            (record.isSuperseded, record.ignored) = (true, [Fault(.badField, detail, at: "token")])
            return
        }
    }

    private static func claims(of record: CSVRecord, line: Int) -> [(key: Int, claim: Claim, difference: String)] {
        func claim(_ value: Int, party: Int) -> Claim {
            Claim(value: value, party: party, updatedAt: record.updatedAt, line: UInt32(clamping: line))
        }
        let device: DeviceRegistration = record.device
        let name: Int = [device.user, device.device].hashValue
        var claims: [(key: Int, claim: Claim, difference: String)] = []
        for case (let kind, let given?) in [device.startToken, device.ordinaryToken].enumerated() {
            let token: Int = [kind, given.hashValue].hashValue
            let purpose: Int = [kind, name, kind == 0 ? device.attributesType.hashValue : 0].hashValue
            let owner: Claim = claim(name, party: device.user.hashValue)
            claims.append((token, owner, "the same token with another user, device or opt-out"))
            claims.append((purpose, claim(token, party: token), "another token for the same device"))
        }
        return claims
    }
}
