package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
package import Codes
import LiveActivity
package import Wire

/// Compares an audience that a backend states again and again with the starts that a running activity has.
extension CardLayer {
    /// The topics and recipients that no start of the newest instance has. The cost does not depend on their devices.
    package func newNames(in audience: StartTargets, startsCards: Bool, of keyState: KeyState) -> StartTargets {
        guard let plan = records[keyState], plan.instance == keyState.instance else { return audience }
        let app: UInt16 = keyState.account.app
        var new: StartTargets = audience
        guard startsCards else {
            let known = Set<StartTargets.Recipient>(plan.requests.all.flatMap(\.value.targets.recipients))
            new.recipients.removeAll(where: known.contains)
            return new
        }
        new.topics.removeAll { index.requests(topic: $0, app: app).contains { $0.plan === plan } }
        new.recipients.removeAll { recipient in
            let name = DeviceName(app: app, user: recipient.user, device: recipient.device)
            if index.requests(naming: name).contains(where: { $0.plan === plan }) { return true }
            // If the app does not identify its cards, a start is closed after `late_start_ms`, and only records remain.
            return records.policy(of: plan) == nil
                && registry.table.devices(of: recipient, app: app).contains { plan.ledger.ordinal(of: $0) != nil }
        }
        return new
    }

    /// The recipients with a device that could be started now, but has no card because its start failed or it came too
    /// late for one. After a restore, when records may be missing, there are none.
    package func unserved(_ recipients: [StartTargets.Recipient], attributesType: [UInt8], of keyState: KeyState)
        -> [StartTargets.Recipient]
    {
        guard let plan = records[keyState], plan.hasAllRecords else { return [] }
        // Partitions have the records. A split activity sees only that a start has lost a name, as by an erasure.
        guard keyState.share == nil else {
            guard records.policy(of: plan) != nil else { return [] }
            return newNames(in: StartTargets(recipients: recipients), startsCards: true, of: keyState).recipients
        }
        return recipients.filter { recipient in
            registry.table.devices(of: recipient, app: keyState.account.app).contains {
                selector.deservesRetry($0, attributesType: attributesType, in: plan)
            }
        }
    }

    /// Why another start for these targets is refused; nil if the activity has room for it.
    package func roomFault(for targets: StartTargets, in keyState: KeyState) -> Fault? {
        guard let plan = records[keyState],
            plan.requests.count >= Self.keptStartsMax || targets.topics.isEmpty && !limits.hasRoom(in: plan)
        else { return nil }
        return Fault(.producerLimit, "the activity has too many starts for single users; start it by topic")
    }

    /// Whether the device was sent a start for the newest instance, and has yet to register that card's token.
    package func awaitsToken(of device: DeviceName, in keyState: KeyState) -> Bool {
        guard let plan = records[keyState], let ordinal = plan.holders.record(namedBy: device) else { return false }
        return plan.ledger.status(at: ordinal).state.mayGetToken
    }

    /// An upper bound on the newest instance's cards, and whether starts wait to be sent. Both come from counters, and
    /// include a split activity's partitions.
    package func census(of keyState: KeyState) -> (cards: Int, hasPendingStarts: Bool) {
        let others: AudienceTotals? = keyState.share?.others
        var cards: Int = keyState.wholeTokenCount(of: keyState.instance)
        cards += successorCount(of: keyState) + (others?.successorCount ?? 0)
        var hasPendingStarts: Bool = others?.funnel.isInProgress == true
        for starts in startTotals(of: keyState) + (others?.starts ?? []).map({ ($0.state, $0.reason, $0.count) }) {
            if starts.state.mayGetToken || starts.state == .channel { cards += starts.count }
            let isHeldBack: Bool = starts.state == .limited || starts.reason == StartState.phoneFull
            if starts.state == .wanted || isHeldBack { hasPendingStarts = true }
        }
        return (cards, hasPendingStarts || hasScheduledStart(keyState))
    }

    /// An upper bound on the cards that an admin's removal reaches, in any run.
    package func removableCount(of keyState: KeyState) -> Int {
        census(of: keyState).cards + keyState.endingTokenCount + keyState.waitingTokens.count
    }

    /// How many cards were restarted or renewed and have no token yet. Their predecessors may have lost theirs.
    package func successorCount(of keyState: KeyState) -> Int { records[keyState]?.ledger.successorCount ?? 0 }

    /// Whether devices that `census` does not count depend on the activity: their start is held back, or they get
    /// notifications in place of a card. `hasFallback` says whether the present call asks for those.
    package func hasCardlessWatchers(_ keyState: KeyState, hasFallback: Bool) -> Bool {
        guard let plan = records[keyState] else { return false }
        let requests: [StartRequest] = plan.someRequests()
        if requests.contains(where: { $0.closure == nil && (!$0.outcome.isFinal || $0.wait == .timer(.pause)) }) {
            return true
        }
        guard hasFallback || plan.hasSentFallbacks || requests.contains(where: \.options.fallback) else { return false }
        return startTotals(of: keyState).contains(where: \.state.hasFailed)
            || keyState.share?.others.starts.contains(where: \.state.hasFailed) == true
    }

    /// Whether an update token of this holder names no device, although Carillon may start or notify its phone.
    package func mayDouble(cardOf holder: DeviceName, in keyState: KeyState) -> Bool {
        guard holder.device.isEmpty else { return false }
        guard !holder.user.isEmpty else { return records[keyState]?.anchor?.options.isLasting == true }
        return registry.table.devices(matching: holder).contains(where: \.isNamed)
    }

    /// The start that followed the update with this sequence, and opened the instance with it; nil for other updates.
    package func openingStart(after sequence: UInt64, in keyState: KeyState) -> EventRecord? {
        guard let anchor = records[keyState]?.anchor, anchor.options.isLasting, !anchor.options.startsNoCards,
            anchor.storedEvent.originalSequence == sequence + 1
        else { return nil }
        return anchor.storedEvent.record
    }

    /// The start's payload without its alert.
    package static func silenced(start: [UInt8]) -> [UInt8] { CardLabel.silenced(start) }
}

extension StartState {
    /// Whether the start may have created a card whose update token has not come.
    fileprivate var mayGetToken: Bool { self == .sending || self == .overdue || awaitsToken }
}

/// Finds what the starts of a running activity have asked for beyond, or short of, one call.
extension CardLayer {
    /// How many starts have their attributes compared, which takes a scan of each payload.
    private static let comparedStartsMax: Int = 8

    /// Changes whenever `difference` may; nil if the activity has nothing but the one open start of a `put`.
    package func revisionOfStarts(in keyState: KeyState) -> UInt64? {
        guard let plan = records[keyState], plan.requests.count > 1 || !plan.isLasting || !plan.hasAllRecords else {
            return nil
        }
        return StableHash.of(words: plan.id, UInt64(plan.requests.count), plan.hasAllRecords ? 1 : 0)
    }

    /// How the cards differ from those that the call alone would have started; nil if they do not.
    package func difference(from call: PutDigest, for audience: StartTargets, in keyState: KeyState) -> Dispute.Cause? {
        guard let plan = records[keyState], plan.instance == keyState.instance else { return nil }
        let starts: [StartRequest] = plan.someRequests().filter { !$0.isCancelled }
        if call.startsCards, !plan.hasAllRecords {
            let open: [StartRequest] = starts.filter { !$0.storedEvent.isRetired && !$0.options.startsNoCards }
            if !Self.covers(open.map(\.targets), [audience]) { return .restored }
        }
        if call.startsCards,
            plan.someRequests(Self.comparedStartsMax).contains(where: { $0.startsOtherCards(than: call) })
        {
            return .attributes
        }
        return Self.covers([audience], starts.map(\.targets)) ? nil : .audience
    }

    /// Whether the newest instance's starts name all of this audience, even if they are closed.
    package func hasNamed(_ audience: StartTargets, in keyState: KeyState) -> Bool {
        Self.covers(records[keyState]?.someRequests().map(\.targets) ?? [], [audience])
    }

    private static func covers(_ wider: [StartTargets], _ others: [StartTargets]) -> Bool {
        let topics = Set<[UInt8]>(wider.flatMap(\.topics))
        let recipients = Set<StartTargets.Recipient>(wider.flatMap(\.recipients))
        return others.allSatisfy { targets in
            topics.isSuperset(of: targets.topics)
                && targets.recipients.allSatisfy {
                    recipients.contains($0) || recipients.contains(.init(user: $0.user))
                }
        }
    }
}

extension StartRequest {
    fileprivate func startsOtherCards(than call: PutDigest) -> Bool {
        guard !isCancelled, !options.startsNoCards else { return false }
        let aps = RawObject(RawObject(Array(storedEvent.record.payload))?["aps"] ?? [])
        return StableHash.of(String(decoding: options.attributesType, as: UTF8.self)) != call.attributesType
            || StableHash.of(json: aps?["attributes"]) != call.attributes
    }
}
