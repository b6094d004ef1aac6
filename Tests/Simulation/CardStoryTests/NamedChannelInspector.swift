import CarillonAPI
import CarillonDelivery
import LiveActivity

/// Checks what a card would show that an app has started on the channel which each `put` of an activity names.
@MainActor final class NamedChannelInspector {
    private let timeline: Timeline
    private let backend: StoryBackend
    private let names: [String]
    /// The activities, by their channels' IDs.
    private var activities: [String: String] = [:]
    private var shown: [String: (state: Int?, timestamp: Int64, hasEnded: Bool)] = [:]
    private var alerts: Set<String> = []

    init(_ timeline: Timeline, _ backend: StoryBackend, _ names: [String]) {
        (self.timeline, self.backend, self.names) = (timeline, backend, Set(names).sorted())
    }

    func create() async {
        for name in names {
            let target = "/v1/apps/\(StoryNode.app)/channels/\(StoryPoller.channel(of: name))"
            backend.node.serve(HTTPRequest(method: "PUT", target: target, header: [:], body: [])) { [self] response in
                let id = (try? JSONValue(parsing: response.body.span))?["channel_id"]?.string
                activities[id ?? ""] = name
            }
        }
        await timeline.run(for: Time.minute) { activities.count == names.count }
        if activities.count < names.count { timeline.fail("the channels are not created") }
    }

    func receive(_ item: PushItem, for destination: Destination) {
        guard let name = activities[String(decoding: destination.address, as: UTF8.self)],
            let content = Push.Content(payload: item.payload), item.timestampSeconds >= shown[name]?.timestamp ?? 0
        else { return }
        shown[name] = (content.state?.number, item.timestampSeconds, content.event == "end")
        guard let title = content.alert?.title, !title.isEmpty, !item.quiet, content.event != "end" else { return }
        if !alerts.insert(title).inserted { timeline.fail("the channel of \(name) gets \(title) twice") }
    }

    func checkCards() {
        for name in names {
            guard let match = backend.matches.last(where: { $0.name == name }), match.isCalm(at: timeline.now),
                match.isOver || match.isOpen(at: timeline.now),
                match.starts.contains(where: { $0.audience != StoryBackend.nobody })
            else { continue }
            let card = shown[name]
            guard card?.state != match.state || card?.hasEnded != match.isOver else { continue }
            timeline.fail("the channel of \(name) shows \(String(describing: card)), not state \(match.state)")
        }
    }
}
