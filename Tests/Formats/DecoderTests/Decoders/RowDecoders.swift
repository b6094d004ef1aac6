import CarillonDelivery
import Wire

@testable import CarillonActivityTypes
@testable import CarillonChannels
@testable import CarillonCluster
@testable import CarillonConsensus
@testable import CarillonCoordination
@testable import CarillonCoreTypes
@testable import CarillonReplication

/// What lies on disks and comes as copies from other nodes.
extension Decoder {
    /// Rows of shards, in pairs of parts: kind and key, value. A node takes them over and serves their names.
    static let rows = Decoder("rows") { bytes in
        let parts = Parts.counted(bytes, most: 32)
        var rows: [(kind: UInt8, key: [UInt8], value: [UInt8])] = []
        for index in stride(from: 0, to: parts.count - 1, by: 2) {
            guard let kind = parts[index].first else { continue }
            rows.append((kind, Array(parts[index].dropFirst()), parts[index + 1]))
            if kind == StoredKind.record.rawValue, let complaint = complaint(aboutRecord: parts[index + 1]) {
                return complaint
            }
        }
        let node = SmallCluster.alone.twin(of: "n1")
        node.takeOver(rows)
        node.live()
        // What it has made of them must serve the next owner, too.
        for request in requests { node.ingest(request) }
        node.live()
        return nil
    }

    private static func complaint(aboutRecord value: [UInt8]) -> String? {
        guard var (record, recent) = EventRecord.decode(RowContent(kind: 1, key: [7], value: value)) else { return nil }
        record = EventRecord(record.fields)
        recent.append(id: [1], sequence: 1, instance: 1)
        let again = EventRecord.decode(record.moveIntoRow(.record, key: [], recent: &recent))?.record
        return again == record ? nil : "another record when read again"
    }

    /// Of the name that the rows are about.
    static let requests: [ProducerMessage] = {
        guard let target = Target(app: "cricket", kind: .activity, name: "order/4711"), let id = EventID("next"),
            let token = PushToken("00fc13adff785122b4ad28809a3420")
        else { return [] }
        let payload = Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)
        return [
            .register(Registration(target: target, token: token, user: "u", device: "phone")),
            .publish(Publish(target: target, id: id, payload: payload, begin: true)),
            .activity(ActivityQuery(sequence: 1, target: target)), .get(Get(sequence: 2, target: target)),
        ]
    }()

    /// What the coordinator's log holds: commands, voters, and the rows of consensus and of the node itself.
    static let log = Decoder("log") { bytes in
        if let commands = ClusterCommand.decode(bytes) {
            guard ClusterCommand.decode(ClusterCommand.encode(commands)) == commands else {
                return "other commands when read again"
            }
            var state = SmallCluster.three.state
            _ = state.apply(bytes)
            guard ClusterState(bytes: state.encode()) == state else { return "another state when read again" }
            let node = SmallCluster.three.twin(of: "n1")
            node.become(state)
            node.live([10, 900])
        }
        if let entry = ChannelEntry(row: bytes, app: 0), ChannelEntry(row: entry.row, app: 0) != entry {
            return "another channel when read again"
        }
        if let record = NodeIdentity(row: bytes), NodeIdentity(row: record.write.value ?? []) != record {
            return "another node when read again"
        }
        _ = FormerChannels(row: bytes)
        readSealed(bytes)
        return nil
    }

    /// Reads the input as each kind of row that ends with a checksum, which a fuzzer would not guess.
    private static func readSealed(_ body: [UInt8]) {
        func sealed(_ key: [UInt8]) -> [UInt8] {
            let checksum: UInt32 = Checksum.crc32c(key, body[...])
            return body + [24, 16, 8, 0].map { (shift: UInt32) in UInt8(truncatingIfNeeded: checksum >> shift) }
        }
        let key: [UInt8] = [1]
        let index: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 1]
        let value = sealed(key)
        var stored = StoredLog()
        _ = stored.restore(kind: .consensus, key: key, value: value)
        _ = stored.restore(kind: .logSnapshot, key: key, value: value)
        _ = stored.restore(kind: .logEntry, key: index, value: sealed(index))
        var table = ShardTable()
        _ = StoredShard.readState(value, key: key, into: &table)
        _ = StoredShard.row(kind: .record, key: index, value: sealed(index))
        _ = StoredShard.shard(ofKey: body)
    }

    /// A snapshot of the cluster with some places written over: three bytes say where, the others what.
    static let snapshot = Decoder("snapshot") { bytes in
        var image = whole
        for patch in Parts.counted(bytes, most: 8) where patch.count > 3 {
            let place = patch[..<3].reduce(0) { $0 << 8 | Int($1) } % image.count
            for (offset, byte) in patch[3...].enumerated() where place + offset < image.count {
                image[place + offset] = byte
            }
        }
        guard let state = ClusterState(bytes: image) else { return nil }
        guard ClusterState(bytes: state.encode()) == state else { return "another state when read again" }
        let node = SmallCluster.three.twin(of: "n1")
        node.become(state)
        node.live([10, 900])
        return nil
    }

    private static let whole = SmallCluster.three.state.encode()
}
