import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Imports audiences and start records. An audience is first stored closed to new devices, because it would otherwise
/// start every device whose record has not arrived yet. The client opens it with a second request, after the whole file
/// is stored.
extension RecordImporter {
    private static let states: [StartState] = (0...UInt8.max).compactMap(StartState.init)

    func missing(_ type: String, of key: Key) -> Fault {
        Fault(.badField, "the `\(type)` line of \(key.name) must be imported before this one")
    }

    func add(_ audience: TransferRecord.Audience) throws(Fault) -> Bool {
        let key = audience.key
        let instance = audience.event.instance
        var event = try ImportedEvent(
            audience.event, of: key, epoch: context.shards[context.shards.shard(of: key)].epoch)
        guard let recipient = StartAudience(packed: event.fields.audience) else {
            throw Fault(.badField, "the `event` of an audience must be a start", at: "event")
        }
        try checkLayouts(of: [audience.event])
        let isAlive: Bool = event.survives(loss)
        guard let keyState = try find(key), keyState.newest != nil else {
            guard options.isDryRun else { throw missing("state", of: key) }
            report.add(event.plan, isLost: !isAlive)
            return true
        }
        guard instance <= keyState.instance else { throw conflict(keyState, instance) }
        guard instance == keyState.instance else { return false }
        guard cards.importer.completes(audience, of: keyState, opens: isAlive) ?? !options.opensAudiences else {
            report.add(cards.lostEvent(EventID.mark(of: audience.event.id), in: keyState)?.record.plan, isLost: true)
            return false
        }
        report.add(event.plan, isLost: !isAlive)
        guard !options.isDryRun else { return true }
        if !isAlive || !options.opensAudiences { event.close(by: closure) }
        cards.importer.add(audience, event.fields, options: recipient, outcome: event.outcome, to: keyState)
        return true
    }

    /// The time that decides whether an erasure covers `start`. It is 0, which any erasure covers, unless the device is
    /// registered: a failover can advance the record's own time.
    func erasableTime(of start: TransferRecord.Start) -> WallTime {
        guard let app = context.appIndex[start.key.app] else { return WallTime(milliseconds: start.since) }
        let device = DeviceName(app: app, user: start.user, device: start.device)
        return registry.table.slot(of: device) == nil ? .zero : WallTime(milliseconds: start.since)
    }

    func add(_ start: TransferRecord.Start) throws(Fault) -> Bool {
        let state: StartState = try Self.states.named(start.state, by: \.name, field: "state")
        let known: KeyState? = try find(start.key)
        guard known?.newest != nil || !options.isDryRun else { return true }
        let keyState: KeyState
        if let known {
            keyState = known
        } else {
            keyState = try findOrCreate(start.key, usedAt: WallTime(milliseconds: start.since))
        }
        guard start.instance <= keyState.instance else { throw conflict(keyState, start.instance) }
        let device = DeviceName(app: keyState.account.app, user: start.user, device: start.device)
        let isOfEarlierInstance: Bool = start.instance < keyState.instance && keyState.newest != nil
        if isOfEarlierInstance || start.instance == FormerStart.unknownInstance {
            guard !options.isDryRun, !registry.wasErased(device, since: erasableTime(of: start)) else { return false }
            return cards.importer.add(former: start, as: state, to: keyState)
        }
        guard start.instance == cards.queries.starts(of: keyState).instance,
            cards.queries.starts(of: keyState).start(on: device) == nil,
            !registry.wasErased(device, since: erasableTime(of: start))
        else { return false }
        guard !options.isDryRun else { return true }
        guard try cards.importer.add(start, as: state, to: keyState) else { throw missing("audience", of: start.key) }
        return true
    }
}
