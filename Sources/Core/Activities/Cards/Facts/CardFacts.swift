import CarillonActivityTypes
import CarillonDevices
import CarillonPrimitives

/// What is known about one device and activity in this turn.
struct CardFacts {
    let rules: CardRules
    let name: DeviceName
    /// Nil if the registry does not know the device.
    let device: StartCandidate?
    /// The names under which the same phone was registered before, oldest first.
    let formerNames: [StartTargets.Recipient]
    let provider: PushProvider
    /// The start whose attributes the device gets.
    let request: StartRequest?

    var wanted: Wanted { rules.wanted }
    var sent: CardRecord { rules.sent }
    var seen: Seen { rules.seen }

    /// Whether the next start is exempt from the device's hourly limit, because it retries one that was counted and
    /// then failed for lack of the right Firebase service account.
    var isCounted: Bool {
        rules.wanted.hasGainedKey && rules.sent.phase.failure != .refused(reason: TokenFault.wrongTopic.name)
    }
}

extension Seen.Capabilities {
    init(_ provider: PushProvider) {
        self.init(
            subscribesAtStart: provider.subscribesAtStart, deduplicates: provider.deduplicates,
            limitsCardLifetime: provider.limitsCardLifetime)
    }
}
