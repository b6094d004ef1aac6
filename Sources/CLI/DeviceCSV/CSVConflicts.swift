internal import Codes
internal import Wire

/// Finds rows that give one token to two devices, or one device two tokens for the same purpose. The newest row wins.
struct CSVConflicts {
    private var table = CSVClaimTable()

    var byteCount: Int { table.byteCount }

    mutating func add(_ record: CSVRecord, line: Int) {
        for claim in CSVClaim.all(of: record, line: line) {
            let won: [CSVClaim.Subject] = [.owner, .purpose].filter { challenge($0, with: claim) }
            table.promote(claim, in: won)
        }
    }

    /// Whether `claim` is the first or the newest of its key. If the dates cannot tell, the leader stays, in doubt.
    private mutating func challenge(_ subject: CSVClaim.Subject, with claim: CSVClaim) -> Bool {
        guard case (let held, var doubt)? = table.leader(subject, for: claim) else { return true }
        if let old = held.updatedAt, let new = claim.updatedAt, old != new, !doubt.isUndated { return new > old }
        if claim.updatedAt == nil, held.updatedAt != nil { doubt.isUndated = true }
        if held.party(subject) != claim.party(subject) { doubt.rival = claim.line }
        table.setDoubt(doubt, subject, for: claim)
        return false
    }

    /// Keeps an older row of the same user from bringing a token back.
    mutating func noteOptOut(_ record: CSVRecord, line: Int, isInactive: Bool) {
        guard record.updatedAt != 0 else { return }
        for claim in CSVClaim.all(of: record, line: line, isInactive: isInactive) where isInactive || !claim.isStart {
            let held: CSVClaim? = table.leader(.optOut, for: claim)?.claim
            if let held, held.updatedAt ?? .max >= claim.updatedAt ?? .max { continue }
            table.promote(claim, in: [.optOut])
        }
    }

    /// Removes from the record what other rows supersede, and throws if no row wins.
    func resolve(_ record: inout CSVRecord, line: Int) throws(Fault) {
        let moved = "the same token with another user or device"
        let replaced = "another token for the same device"
        for claim in CSVClaim.all(of: record, line: line) {
            // The row's other token leads to the same phone, so it must not stay with a former user.
            if let winner = try winner(.owner, over: claim, moved) { return record.supersede(by: winner, moved) }
            if let optOut = try optOut(over: claim) {
                record.removeToken(isStart: claim.isStart, by: optOut.line, "an opt-out")
                if optOut.isInactive || !record.hasToken { return record.supersede(by: optOut.line, "an opt-out") }
            } else if let winner = try winner(.purpose, over: claim, replaced) {
                record.removeToken(isStart: claim.isStart, by: winner, replaced)
                // Rows are stored in file order, so an old OS version could overwrite the winner's.
                if winner < line { record.device.traits = DeviceTraits() }
            }
        }
        record.isSuperseded = !record.hasToken && record.device.addTopics.isEmpty
    }

    private func winner(_ subject: CSVClaim.Subject, over own: CSVClaim, _ difference: String) throws(Fault) -> UInt32?
    {
        guard let (held, doubt) = table.leader(subject, for: own) else { return nil }
        if let rival = doubt.rival {
            throw Self.tie(with: held.party(subject) == own.party(subject) ? rival : held.line, difference)
        }
        return held.answer(subject) == own.answer(subject) ? nil : held.line
    }

    private func optOut(over claim: CSVClaim) throws(Fault) -> CSVClaim? {
        guard let optOut = table.leader(.optOut, for: claim)?.claim else { return nil }
        guard let other = optOut.updatedAt, let own = claim.updatedAt, other != own else {
            throw Self.tie(with: optOut.line, "an opt-out")
        }
        return other > own ? optOut : nil
    }

    private static func tie(with line: UInt32, _ difference: String) -> Fault {
        let advice = "remove the obsolete row, or import a file with ISO 8601 dates in an updated_at column"
        return Fault(.badField, "line \(line) has \(difference); \(advice)", at: "token")
    }
}
