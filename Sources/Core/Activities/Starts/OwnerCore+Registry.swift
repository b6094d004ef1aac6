import Codes
import CoreTypes
import Delivery
package import Wire

/// Keeps `deviceTable` equal to the registry: follows its changes, and reads it ahead of its adoption.
extension OwnerCore {
    /// Applies registry changes on a node that does not own the registry. With `isWhole` the rows replace the whole
    /// table. Unusable rows are reported as notices.
    package func observe(registry rows: [RowContent], isWhole: Bool = false) {
        guard !owns(Shard.registry), mutant != .registryNotHeard else { return }
        if isWhole {
            deviceTable = DeviceTable()
            unread.dropDevices()
        }
        let hasUnderWay = starts.isSending || !fallbacks.isEmpty
        let deleted = !hasUnderWay ? [] : rows.filter { !$0.hasValue }.compactMap { registration(ofRow: $0.key) }
        let written = deleted.isEmpty ? [] : rows.filter(\.hasValue)
        defer {
            for former in deleted where hasLost(former, written: written.lazy.map(\.key)) {
                recallStarts(from: former.token)
            }
        }
        for row in rows {
            let isToken = row.kind == StoredKind.deviceToken.rawValue
            guard let fault = isToken ? observe(row.key, row.value) : Fault(.rowUnknown, "kind \(row.kind)") else {
                continue
            }
            effects.append(.notice(.rowLeftOut(shard: Shard.registry, fault)))
        }
    }

    /// A device's token, and what it starts.
    private typealias Registration = (device: DeviceName, type: [UInt8], token: Destination)

    private func registration(ofRow key: [UInt8]) -> Registration? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: appIndex) else { return nil }
        return deviceTable.token(of: name, kind, type).map { (name, type, $0.destination) }
    }

    /// Whether a token is no longer its user's. One that was only replaced by the device's next one keeps its starts.
    private func hasLost(_ former: Registration, written keys: some Sequence<[UInt8]>) -> Bool {
        if let owner = deviceTable.owner(of: former.token) { return owner.user != former.device.user }
        guard deviceTable.token(of: former.device, former.token.kind, former.type) == nil else { return false }
        guard former.token.kind == .startToken,
            deviceTable.token(of: former.device, .startToken, DeviceToken.anyType) != nil
        else { return true }
        // A token for all types has replaced this one only if the same change has written its row.
        let app = settings.apps[Int(former.device.app)]
        return !keys.contains(DeviceRows.tokenKey(former.device, app: app, .startToken, DeviceToken.anyType))
    }

    /// Applies one registry row. Its key names the device, kind and attributes type; its value is the token.
    func observe(_ key: [UInt8], _ value: [UInt8]?) -> Fault? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: appIndex) else {
            unread.keepDevice(key, value)
            return unreadable(.deviceToken, value ?? [])
        }
        var token: DeviceToken?
        let former = deviceTable.token(of: name, kind, type)
        if let value {
            guard let decoded = DeviceRows.decodeToken(key: key, value: value, apps: appIndex)?.token else {
                return unreadable(.deviceToken, value)
            }
            token = decoded
        }
        if let former {
            deviceTable.remove(former.destination)
            if former.destination != token?.destination {
                startTrials[former.destination.app]?.trust(former.destination)
            }
        }
        guard var token else { return nil }
        if token.fault == nil {
            startTrials[token.destination.app]?.trust(token.destination)
        } else if former?.destination == token.destination {
            // The change usually echoes a refusal that this node reported, so keep the local history.
            token.refusal = former?.refusal
        }
        // The token may have belonged to another device, whose row is deleted in the same change.
        deviceTable.remove(token.destination)
        deviceTable.add(token, of: name)
        return nil
    }

    // MARK: Before the adoption

    /// Begins to read so many rows ahead, and drops what was read before.
    package func beginReadingAhead(rowCount: Int) {
        if let table = nextRegistry.take() { discard(table) }
        guard rowCount > 0 else { return }
        nextRegistry = DeviceTable()
    }

    /// Reads rows into the table that the next adoption of the registry begins with. Returns those that are unusable.
    package func readAhead(registry rows: ArraySlice<RowContent>) -> [RowContent] {
        guard mutant != .registryForgotten else { return [] }
        var other = nextRegistry.take() ?? DeviceTable()
        swap(&deviceTable, &other)
        let refused = rows.filter { $0.kind != StoredKind.deviceToken.rawValue || observe($0.key, $0.value) != nil }
        swap(&deviceTable, &other)
        nextRegistry = other
        return refused
    }

    /// The owner's table is the registry, so at its adoption what was heard of it before is replaced.
    func useRegistryReadAhead() {
        discard(deviceTable)
        deviceTable = nextRegistry.take() ?? DeviceTable()
        unread.dropDevices()
    }

    private static let freedPerTurn = 2_000

    private func discard(_ table: DeviceTable) {
        if table.count > Self.freedPerTurn { formerRegistries.append(table) }
    }

    func freeFormerRegistries() {
        guard let last = formerRegistries.indices.last else { return }
        formerRegistries[last].shrink(by: Self.freedPerTurn)
        if formerRegistries[last].count == 0 { formerRegistries.removeLast() }
    }
}
