package import CarillonActivityTypes
package import CarillonKeys
import CarillonPrimitives
import LiveActivity
package import Wire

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
