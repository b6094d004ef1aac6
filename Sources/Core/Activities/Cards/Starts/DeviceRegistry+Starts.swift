import CarillonActivityTypes
import CarillonDevices

/// What the registry knows of the devices that a start for one user is for.
extension DeviceRegistry {
    /// Whether a start is for a device whose token APNs has refused and that is to be tried.
    func hasRefusedDevice(_ record: EventRecord, _ app: UInt16) -> Bool {
        guard let audience = StartAudience(packed: record.audience) else { return false }
        return table.devices(of: audience, app: app).contains { name in
            guard let token = table.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault != nil && isWorthATrial(token)
        }
    }

    /// Whether none of the devices that a start is for has a token that is in use or worth a trial.
    func findsNoToken(_ record: EventRecord, _ app: UInt16) -> Bool {
        guard let audience = StartAudience(packed: record.audience) else { return false }
        return !table.devices(of: audience, app: app).contains { name in
            guard let token = table.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault == nil || isWorthATrial(token)
        }
    }
}
