import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Imports split activities. Each part comes back as it was exported, because moving devices between parts could
/// give a token two senders.
extension RecordImporter {
    func add(_ line: TransferRecord.Split) throws(Fault) -> Bool {
        if let known = try find(line.key) {
            guard known.share?.split.id == line.id else { throw otherSplit(of: line.key) }
            // An imported activity may create its empty partitions before their own lines arrive.
            return known.stem.isOfPartition && known.newest == nil && known.tokenCount == 0
        }
        guard !options.isDryRun else { return true }
        let split = AudienceSplit(id: line.id, shards: line.shards, residents: Set(line.residents))
        partitions.add(try findOrCreate(line.key, usedAt: WallTime(milliseconds: line.id)), to: split)
        return true
    }

    /// Refuses a line whose partition has no `split` line yet, or whose device belongs to another part.
    func checkPart(of record: TransferRecord) throws(Fault) {
        guard let key = record.key, !options.isDryRun else { return }
        let (name, token): (DeviceName?, [UInt8]) = try subject(of: record)
        guard let share = events.keys.states[key]?.share else {
            if case .split = record { return }
            // The channel of a forgotten partition waits for its deletion, and belongs to no instance.
            if case .activityChannel(let link) = record, link.instance == 0 { return }
            guard key.partitionShard == nil else { throw missing("split", of: key) }
            return
        }
        guard share.part == nil, let name, !share.includes(registry.table.home(of: name, token: token)),
            !share.includes(AudienceSplit.home(user: name.user[...], device: name.device[...])),
            !registry.hasSignedOut(name, since: .zero)
        else { return }
        throw otherSplit(of: key)
    }

    /// The device that a line is about, if it is a token or a start record in any state but `ended`.
    private func subject(of record: TransferRecord) throws(Fault) -> (DeviceName?, token: [UInt8]) {
        switch record {
        case .token(let line):
            return (DeviceName(app: try index(ofApp: line.key.app), user: line.user, device: line.device), line.digits)
        case .start(let line) where line.state != StartState.ended.name:
            return (DeviceName(app: try index(ofApp: line.key.app), user: line.user, device: line.device), [])
        default: return (nil, [])
        }
    }

    private func otherSplit(of key: Key) -> Fault {
        let detail: String = "\(key.name) has other partitions here than in the export"
        return Fault(.badField, detail + "; run `carillon activity forget` and import again", at: "activity")
    }
}
