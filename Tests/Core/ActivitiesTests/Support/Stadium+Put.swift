import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// A backend that calls `put`.
extension Stadium {
    /// Returns the result or the refusal.
    @discardableResult mutating func put(_ body: String, as kind: EventKind = .update, runs: Bool = true) throws
        -> String?
    {
        let target = try #require(Target(app: "shop", kind: .activity, name: "order"))
        let publish = try PutBody.decode(Array(body.utf8), as: kind, for: target)
        var event = CoreDriver.event("unnamed", kind)
        (event.payload, event.timeline) = (publish.payload, publish.timeline)
        event.wantsFallback = publish.fallback
        event.layout = try #require(
            PayloadInspector().inspect(publish.payload.span, as: .device, nowMilliseconds: 0).layout)
        let audience = StartTargets(
            topics: (publish.audience?.topics ?? []).map { Array($0.utf8) },
            recipients: (publish.audience?.users ?? []).map { .init(user: Array($0.utf8)) })
        let input = PutInput(
            event: event, priority: nil, audience: publish.audience == nil ? nil : audience,
            wantsFallback: publish.fallback, call: try #require(publish.put))
        let effects = send(.put(input))
        if runs { run() }
        for case .put(let response) in effects.replies { return response.result.rawValue }
        return effects.refusals.first
    }
}
