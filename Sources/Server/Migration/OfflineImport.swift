import CarillonActivityTypes
import CarillonCluster
import CarillonCoreTypes
import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Bootstraps a one-node cluster in memory and imports records into it. It has no network and sends nothing.
final class OfflineImport {
    private static let turnMilliseconds: Int64 = 10
    private static let turnsMax: Int = 10_000

    /// The rows of the node's new database.
    private(set) var writes: [StoreWrite] = []
    /// An error message for each record that the import refused.
    private(set) var refusals: [String] = []
    private let core: NodeCore
    private var now: Moment
    private var reply: Reply?
    /// The response that the core gets, in place of one from APNs, when it looks up a channel that is being imported.
    private var channelResponse: ChannelAnswer = .missing

    init(_ settings: NodeCoreSettings, _ node: NodeDescription, wallMilliseconds: Int64) throws(Fault) {
        var settings = settings
        settings.voters = [node.name]
        settings.seeds = []
        now = Moment(wallMilliseconds: wallMilliseconds, bootMilliseconds: 1_000)
        core = NodeCore(settings: settings, description: node, random: .random(in: 0...UInt64.max))
        let random: [UInt8] = (0..<64).map { _ in .random(in: 0...255) }
        if let fault = core.finishRestore(randomBytes: random, now: now).first { throw fault }
        // Pretending that the lanes are full keeps the core from releasing events for sending, which would record that
        // their alerts may have been sent.
        core.lanesAreFull = true
        try run { (0...Shard.registry).allSatisfy { core.route(shard: $0, now: now) == .here } }
    }

    func add(_ channel: TransferRecord.Channel, app: UInt16) throws(Fault) {
        channelResponse = .policy(channel.storage)
        let input = ChannelInput.adopt(origin: 1, app: app, key: channel.key, channelID: channel.channelID, policy: nil)
        _ = try ask(.channel(input))
    }

    func add(_ records: [TransferRecord], _ options: ImportOptions) throws(Fault) {
        for first in stride(from: 0, to: records.count, by: JSONLines.countMax) {
            var lines = Array(records[first...].prefix(JSONLines.countMax))
            while let record = lines.first {
                let input = TransferInput(
                    origin: 1, shard: record.key.flatMap(core.shard) ?? Shard.registry,
                    .restore(lines.enumerated().map { (line: $0.offset + 1, record: $0.element) }, options))
                guard case .transfer(.restored(let result)) = try ask(.request(.transfer(input))),
                    result.remaining.count < lines.count
                else { throw Fault(.internalTrouble, "the import made no progress") }
                refusals += result.lines.errors.map { "\(Self.subject(lines[$0.line - 1])): \($0.fault.detail)" }
                lines = result.remaining.sorted().map { lines[$0 - 1] }
            }
        }
    }

    private static func subject(_ record: TransferRecord) -> String {
        guard case .device(let device) = record else { return record.key?.name ?? "" }
        return "device \(String(decoding: device.device, as: UTF8.self))"
    }

    private func ask(_ input: NodeInput) throws(Fault) -> Reply? {
        core.handle(input, now: now)
        try run { reply != nil }
        if case .refused(let fault, _) = reply { throw fault }
        return reply.take()
    }

    /// Runs turns of the core until `isDone`, and throws after `turnsMax` turns. The virtual clock advances only after
    /// a turn without effects.
    private func run(until isDone: () -> Bool) throws(Fault) {
        for _ in 0..<Self.turnsMax {
            var effects: [NodeEffect] = []
            core.endTurn(now: now)
            core.takeEffects(into: &effects)
            for effect in effects { carryOut(effect) }
            if isDone() { return }
            guard effects.isEmpty else { continue }
            now = Moment(
                wallMilliseconds: now.wall.milliseconds + Self.turnMilliseconds,
                bootMilliseconds: now.boot.milliseconds + Self.turnMilliseconds)
            core.handle(.tick, now: now)
        }
        throw Fault(.internalTrouble, "the import did not finish")
    }

    private func carryOut(_ effect: NodeEffect) {
        switch effect {
        case .store(let batch, let rows, _):
            writes += rows
            core.handle(.stored(batch: batch), now: now)
        case .reply(1, let response): reply = response
        case .manage(let intent, _, .read):
            core.handle(.channel(.answered(intent: intent, response: channelResponse)), now: now)
        default: break
        }
    }
}
