package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Finds the reasons for which a producer is warned or advised about an event.
extension CardLayer {
    /// The most starts, recipients or devices that are examined for one event.
    private static let examinedMax: Int = 64

    /// Whether an accepted event, or an entry of its timeline, has a `fallback` that no device can get: the instance
    /// has no start, or none of the devices that its starts name has an ordinary token.
    package func hasUselessFallback(_ event: PublishInput, in keyState: KeyState) -> Bool {
        let isWanted: Bool = event.wantsFallback || event.timeline?.contains(where: \.fallback) == true
        guard isWanted || event.audience?.fallback == true, !keyState.isChannel else { return false }
        guard let plan = records[keyState], plan.instance == keyState.instance, plan.anchor != nil else { return true }
        if let audience = event.audience, !isWanted {
            return lacksOrdinaryTokens([event.targets ?? StartTargets(audience)], app: event.app)
        }
        return plan.requests.count <= Self.examinedMax
            && lacksOrdinaryTokens(plan.requests.all.map(\.value.targets), app: event.app)
    }

    /// Whether the audiences are a few registered iPhones without an ordinary token. Unregistered users have their own
    /// warning, and Android devices need no such token.
    private func lacksOrdinaryTokens(_ audiences: [StartTargets], app: UInt16) -> Bool {
        guard context.knowsDevices, audiences.allSatisfy(\.topics.isEmpty),
            audiences.reduce(0, { $0 + $1.recipients.count }) <= Self.examinedMax
        else { return false }
        let table: DeviceTable = registry.table
        let devices: [DeviceName] = audiences.flatMap(\.recipients).flatMap { table.devices(of: $0, app: app) }
        return !devices.isEmpty
            && devices.allSatisfy { table.provider(of: $0) == .apns && table.token(of: $0, .ordinaryToken, []) == nil }
    }

    /// What to do about a refused start if one of its devices has lost its card, which updates do not bring back; nil
    /// if none has.
    func remedy(forLostCardOn devices: [DeviceName], app: UInt16, in keyState: KeyState) -> String? {
        let lost: [CardReason] = [.tokenLost, .timeLimit, .endedByApp, .endedByProducer]
        let reasons: [CardReason] = devices.prefix(Self.examinedMax).compactMap {
            queries.explain($0, in: keyState)?.reason
        }
        guard let reason = reasons.first(where: lost.contains) else { return nil }
        let fact: String = "a device's card is gone (\(reason.rawValue)) and gets no updates"
        guard context.settings.cardPolicies[app] != nil else {
            return "\(fact); begin a new run with `replace`, or set `identify_cards` to use `cards/restart`"
        }
        return "\(fact); bring it back with `cards/restart`, or begin a new run with `replace`"
    }
}
