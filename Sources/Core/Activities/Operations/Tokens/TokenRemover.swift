package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonRows
import Codes

/// Serves requests to unregister update tokens, and records how the app says that their cards ended.
package final class TokenRemover {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let phones: PhoneRules

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, phones: PhoneRules
    ) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.phones = phones
    }

    package func unregister(_ input: RegisterInput, _ end: ActivityEnd?) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        // Several parts of a split activity get the request, and only one of them knows the card.
        let isForOtherPart: Bool = phones.lacksRight(input) && events.keys.states[input.key]?.share != nil
        if !isForOtherPart, let fault = phones.refusal(ofOthers: input) {
            return context.outbox.refuseWithoutRetry(input.origin, fault)
        }
        guard !isForOtherPart, !phones.namesUnownedToken(input) else {
            // Keep a token that nothing shows to be this phone's. APNs will report it dead if the card is really gone.
            return context.buffer.respondAfterWrites(
                shard, input.origin, .unregistered(wasKnown: false, instance: 0, tokens: 0))
        }
        let hasToken = !input.destination.addressRange.isEmpty
        guard hasToken || !input.user.isEmpty || !input.device.isEmpty else {
            return context.outbox.refuse(input.origin, .badField, "name a token, a user or a device", at: "token")
        }
        let keyState: KeyState? = events.keys.states[input.key]
        guard !cards.succession.isOfOldCard(input, end, in: keyState) else {
            // No end is recorded. Without a token, the device's is removed only if it cannot be a newer card's.
            let ownsToken: Bool = !hasToken && cards.succession.namesRetiredCard(input, in: keyState)
            return context.buffer.respondAfterWrites(
                shard, input.origin, ownsToken ? removeDevices(input, nil) : removeToken(input, nil))
        }
        context.buffer.respondAfterWrites(
            shard, input.origin, hasToken ? removeToken(input, end) : removeDevices(input, end))
    }

    /// Removes the tokens that a device, or each device of a user, has for one instance.
    private func removeDevices(_ input: RegisterInput, _ end: ActivityEnd?) -> Reply {
        guard let keyState = events.keys.states[input.key] else {
            return .unregistered(wasKnown: false, instance: 0, tokens: 0)
        }
        let tokens: [TokenEntry] = events.tokens.active.tokens(matching: input.deviceName).filter {
            $0.keyState == keyState
        }
        let isWaiting: Bool =
            keyState.awaitsNextRun(now: context.now) && tokens.contains { $0.owner.instance > keyState.instance }
        let instance = input.instance ?? (isWaiting ? keyState.instance + 1 : keyState.instance)
        var found: [Destination] = tokens.filter { $0.instance == instance }.map(\.destination)
        // A card that waits for its run has no instance to be named by.
        if found.isEmpty || keyState.hasEnded, input.instance == nil {
            found += tokens.filter(\.row.awaitsRun).map(\.destination)
        }
        // An app may register its token without naming the user.
        let withoutUser = TokenOwner(keyState: keyState, instance: instance, user: [], device: input.device)
        if found.isEmpty, let token = events.tokens.active[withoutUser] { found = [token.destination] }
        let devices = registry.table.devices(matching: input.deviceName)
        for device in devices {
            let owner = TokenOwner(keyState: keyState, instance: instance, user: device.user, device: device.device)
            found += events.tokens.quarantine.destinations(of: owner)
        }
        var single = input
        single.instance = instance
        for destination in found {
            single.destination = destination
            _ = removeToken(single, end)
        }
        // Also record the end for devices without an update token, whose card may be on a channel.
        for device in devices where found.isEmpty || input.device.isEmpty {
            // Recording the end could add the device to the activity's report, so skip those that the caller may not
            // list.
            guard
                !input.device.isEmpty || cards.queries.starts(of: keyState).start(on: device) != nil
                    || context.mayManage(device, producer: input.producer)
            else { continue }
            single.device = device.device
            if let end { cards.noteEnd(end, single, nil) }
        }
        let count = keyState.wholeTokenCount(of: instance)
        return .unregistered(wasKnown: !found.isEmpty, instance: instance, tokens: count)
    }

    private func removeToken(_ input: RegisterInput, _ end: ActivityEnd?) -> Reply {
        // Leave the token alone if it now belongs to another activity: the request is late, or the caller has no right
        // to that activity.
        let keyState = events.keys.states[input.key]
        let known = events.tokens.active[input.destination].flatMap { $0.keyState == keyState ? $0 : nil }
        let isQuarantined = events.tokens.quarantine[input.destination].map { $0.keyState == keyState } ?? false
        let owner = known?.owner ?? (isQuarantined ? events.tokens.quarantine[input.destination]?.owner : nil)
        if let known {
            context.buffer.recall(from: known, of: known.keyState)
            events.settler.removeToken(input.destination)
        }
        if isQuarantined { events.tokens.removeQuarantined(input.destination) }
        // A removal without an end that names another user means that the token has passed to that user, in a part of
        // the split activity on another node. Treat the former user as signed out.
        if let owner, end == nil, owner.loses(to: input.user) { cards.reports.noteSignOutEnd(of: owner) }
        if let end { cards.noteEnd(end, input, owner) }
        return .unregistered(
            wasKnown: known != nil || isQuarantined, instance: known?.instance ?? 0,
            tokens: known.map { $0.keyState.wholeTokenCount(of: $0.row.instance) } ?? 0)
    }
}

extension TokenOwner {
    /// Whether registering the token for `next` would take it from a different user.
    func loses(to next: [UInt8]) -> Bool { !user.isEmpty && !next.isEmpty && user != next }
}
