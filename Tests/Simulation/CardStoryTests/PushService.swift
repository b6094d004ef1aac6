import CarillonDelivery
import CarillonKit
import CarillonPrimitives
import Foundation
import LiveActivity

/// A push that APNs has accepted.
struct Push {
    struct Content: Decodable {
        struct Alert: Decodable { let title: String }
        struct State: Decodable { let number: Int }
        struct Attributes: Decodable {
            let run: Int
            let carillon: CarillonCard?
        }

        enum CodingKeys: String, CodingKey {
            case event, timestamp, alert, attributes
            case state = "content-state"
            case staleDate = "stale-date"
            case dismissalDate = "dismissal-date"
            case channel = "input-push-channel"
            case thread = "thread-id"
        }

        let event, channel, thread: String?
        let timestamp, staleDate, dismissalDate: Double?
        let alert: Alert?
        let state: State?
        let attributes: Attributes?
    }

    let address: String
    let content: Content
    let priority: UInt8
    let acceptedAt: Int64
    let expiresAt: Int64

    /// The title, which differs for every event; nil if the push is quiet.
    var alert: String? { content.alert.flatMap { $0.title.isEmpty ? nil : $0.title } }
}

extension Push.Content {
    init?(payload: [UInt8]) {
        struct Root: Decodable { let aps: Push.Content }
        guard let root = try? JSONDecoder().decode(Root.self, from: Data(payload)) else { return nil }
        self = root.aps
    }
}

/// APNs: it delays and reorders pushes, and stores one for a phone that is offline.
@MainActor final class PushService {
    var onAccepted: (Push, Handset) -> Void = { _, _ in }
    private let timeline: Timeline
    private let story: Story
    private let handsets: [Handset]
    /// For each phone, by channel; the one push for its tokens has the key "".
    private var stored: [[String: Push]]

    init(_ timeline: Timeline, _ story: Story, _ handsets: [Handset]) {
        (self.timeline, self.story, self.handsets) = (timeline, story, handsets)
        stored = handsets.map { _ in [:] }
    }

    func respond(_ item: PushItem, for destination: Destination) -> LaneReport.Outcome {
        var body: [UInt8] = []
        _ = item.layout.render(item.payload.span, stampSeconds: item.timestampSeconds, quiet: item.quiet, into: &body)
        let address = String(decoding: destination.address, as: UTF8.self)
        timeline.trace(
            "APNs gets \(destination.kind) \(address) at \(item.priority) \(String(decoding: body, as: UTF8.self))")
        guard let content = Push.Content(payload: body) else {
            timeline.fail("a push cannot be decoded")
            return .failed(status: 400, reason: "BadPayload")
        }
        let push = Push(
            address: address, content: content, priority: item.priority, acceptedAt: timeline.now,
            expiresAt: item.expirationSeconds * 1_000)
        if story.traits.contains(.notificationKeys), content.event == nil, content.thread != push.alert {
            timeline.fail("the notification \(push.alert ?? "") has the keys of \(content.thread ?? "no call")")
        }
        let isBroadcast = destination.kind == .channel
        if story.traits.contains(.refusesDeadTokens), !isBroadcast,
            !handsets.contains(where: { $0.listens(to: address) })
        {
            return .gone(status: 410, reason: "ExpiredToken", sinceMilliseconds: WallTime(milliseconds: timeline.now))
        }
        for handset in handsets where isBroadcast ? handset.listens(to: address) : handset.hasIssued(address) {
            onAccepted(push, handset)
            deliver(push, to: handset, slot: isBroadcast && !story.traits.contains(.broadcastsDisplace) ? address : "")
        }
        return .accepted
    }

    func deliverStored(to handset: Handset) {
        for (slot, push) in stored[handset.index].sorted(by: { $0.key < $1.key }) where push.expiresAt > timeline.now {
            deliver(push, to: handset, slot: slot)
        }
        stored[handset.index] = [:]
    }

    private func deliver(_ push: Push, to handset: Handset, slot: String) {
        timeline.after(story.traits.contains(.slowPushes) ? 3 * Time.second : timeline.drawPushDelay()) { [self] in
            if handset.isOnline { return handset.receive(push) }
            if stored[handset.index][slot]?.acceptedAt ?? 0 <= push.acceptedAt { stored[handset.index][slot] = push }
        }
    }
}
