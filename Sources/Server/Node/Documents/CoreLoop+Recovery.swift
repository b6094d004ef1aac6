internal import CoreTypes
internal import Delivery
internal import LiveActivity
internal import Telemetry
internal import Wire

/// Logs and answers admin commands that accept a loss: recovering stuck shards, or removing a member.
extension CoreLoop {
    /// Logs which admin accepted a possible loss of data, whether or not the command succeeds.
    func note(_ word: ProducerMessage, by user: [UInt8]) {
        let admin = LogValue.string(String(decoding: user, as: UTF8.self))
        switch word {
        case .recover(let recovery):
            let shard = recovery.shard.map { "\($0)" } ?? "all stuck shards"
            log.warning("an admin accepts loss", stage: .replicate, ["admin": admin, "shard": .string(shard)])
        case .remove(let removal):
            log.warning("an admin removes a member", ["admin": admin, "member": .string(removal.node)])
        default: break
        }
    }

    /// The shards whose loss was accepted, as a JSON object.
    func document(of accepted: [StuckShard]) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("node", nodeName)
        json.name("accepted")
        json.beginArray()
        for group in StuckGroup.groups(accepted, describe) { group.write(&json) }
        json.endArray()
        json.endObject()
        return json.bytes
    }
}

extension CoreLoop {
    /// The member that is about to be removed, as a JSON object.
    func document(ofRemoved name: String) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("node", nodeName)
        json.member("removed", name)
        json.endObject()
        return json.bytes
    }
}

/// Stuck shards that have the same living and the same missing replicas, which are listed by node name.
struct StuckGroup: Equatable {
    let living: [String]
    let missing: [String]
    var shards: [UInt16]

    /// Groups shards, in the order of each group's first shard. `name` gives a node's display name.
    static func groups(_ stuck: [StuckShard], _ name: (NodeID) -> String) -> [StuckGroup] {
        var groups: [StuckGroup] = []
        var places: [[[NodeID]]: Int] = [:]
        for item in stuck {
            let holders = [item.living.sorted(), item.missing.sorted()]
            if let place = places[holders] {
                groups[place].shards.append(item.shard)
                continue
            }
            places[holders] = groups.count
            groups.append(
                StuckGroup(
                    living: item.living.map(name).sorted(), missing: item.missing.map(name).sorted(),
                    shards: [item.shard]))
        }
        return groups
    }

    func write(_ json: inout JSONWriter) {
        json.beginObject()
        for (member, names) in [("living", living), ("missing", missing)] {
            json.name(member)
            json.beginArray()
            for name in names { json.string(name) }
            json.endArray()
        }
        json.name("shards")
        json.beginArray()
        for shard in shards { json.integer(Int64(shard)) }
        json.endArray()
        json.endObject()
    }
}
