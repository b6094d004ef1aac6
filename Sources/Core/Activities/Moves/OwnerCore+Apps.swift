import Codes
import CoreTypes
package import Delivery
import Wire

/// Apps are added and changed while the node runs. Nodes learn of an app one after the other, so this one may already
/// hold rows that others have written for it.
extension OwnerCore {
    /// Takes what `new` says of apps. The apps known so far must come first in it, in their order.
    package func useApps(of new: OwnerSettings, now: Moment) {
        precondition(new.apps.starts(with: settings.apps), "apps keep their numbers")
        self.now = now
        let changed = settings.appsWithOtherChecksum(in: new)
        for number in settings.apps.count..<new.apps.count {
            appIndex[new.apps[number]] = UInt16(truncatingIfNeeded: number)
            unread.dropChannels(of: new.apps[number])
        }
        settings.apps = new.apps
        settings.startsPerProducerMax = new.startsPerProducerMax
        settings.appChecksums = new.appChecksums
        settings.channelScopes = new.channelScopes
        settings.exclusiveApps = new.exclusiveApps
        settings.endedChannelMilliseconds = new.endedChannelMilliseconds
        retryQuarantined(of: changed)
    }

    /// The apps that have rows or channels here and are not configured, sorted by name.
    package func appsWithoutSettings(now: Moment) -> [UnknownApp] {
        // Rows of a configured app are left out too when they are spoilt.
        unread.apps(now: now).filter { appIndex[$0.name] == nil }.sorted { $0.name < $1.name }
    }

    /// Completes earlier take-overs for the apps from `firstApp` on. Their rows are still as they were then, because
    /// the owner has refused every request for these apps.
    package func adoptUnread(firstApp: Int, now: Moment) {
        self.now = now
        for (key, value) in unread.takeDevices() { _ = observe(key, value) }
        let adoptions = unread.takeAdoptions()
        guard !adoptions.isEmpty else { return }
        var staged = StagedRows()
        var summary = RecoverySummary()
        for adoption in adoptions { summary.rowsUnreadable += restoreRows(of: adoption, &staged).count }
        resume(staged, adoptions, &summary, firstApp: firstApp)
    }

    /// Takes the rows of a shard. Those that cannot be used are kept in `unread`, and their faults returned.
    func restoreRows(of adoption: Adoption, _ staged: inout StagedRows) -> [Fault] {
        var faults: [Fault] = []
        var refused: Set<Int> = []
        for (place, row) in adoption.rows.enumerated() {
            guard let fault = restore(adoption.shard, row, &staged) else { continue }
            faults.append(fault)
            if row.kind != StoredKind.deviceToken.rawValue { refused.insert(place) }
        }
        guard !refused.isEmpty else { return faults }
        var rest = adoption
        rest.rows = []
        for (place, row) in adoption.rows.enumerated()
        where refused.contains(place) || isStagedForUnknownApp(row.kind, row.key, row.value ?? []) {
            rest.rows.append(row)
        }
        unread.keep(rest, now: now)
        return faults
    }

    /// Some rows only add to a record, and `restore` takes them without looking at their app.
    private func isStagedForUnknownApp(_ kind: UInt8, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        let name: [UInt8]?
        switch StoredKind(rawValue: kind) {
        case .beside?, .intent?, .settlement?: name = key
        case .start?: name = DeviceRows.decodeStart(key: key, value: value)?.activity
        default: name = nil
        }
        guard let name, let app = Key(nameBytes: name)?.app else { return false }
        return appIndex[app] == nil
    }
}

extension OwnerSettings {
    /// The apps whose tokens and channels APNs may judge differently under `new`.
    func appsWithOtherChecksum(in new: OwnerSettings) -> Set<UInt16> {
        Set(appChecksums.keys.filter { appChecksums[$0] != new.appChecksums[$0] })
    }
}
