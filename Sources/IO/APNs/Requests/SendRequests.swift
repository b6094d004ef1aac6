internal import CarillonDelivery
internal import CarillonHTTP2

/// Builds the pushes and broadcasts of one app with one provider token (Docs/APNs.md 3.1, 3.2). The headers that
/// requests share are prepared once for each kind of destination and priority.
///
/// Threads: one, the loop that owns it. Made anew when the token changes.
struct SendRequests {
    private static let priorities = [10, 5, 1]

    /// The serial of the provider token that these requests carry; 0 if there is none yet, so that nothing can be sent.
    let serial: UInt32
    /// The reusable requests, in four groups: update tokens, channels, ordinary tokens and push-to-start tokens. Each
    /// group has one request for each of `priorities`.
    private var forms: [PushForm]

    /// Creates an empty value that sends nothing, for use until there is a provider token.
    init() {
        serial = 0
        forms = []
    }

    init(app: APNsApp, token: ProviderToken) {
        serial = token.serial
        let bearer = String(decoding: token.headerValue, as: UTF8.self)
        forms =
            Self.priorities.map { PushForm(device: app, bearer: bearer, priority: $0) }
            + Self.priorities.map { PushForm(broadcast: app, bearer: bearer, priority: $0) }
            + Self.priorities.map { PushForm(alert: app, bearer: bearer, priority: $0) }
        forms += Self.priorities.map { PushForm(device: app, bearer: bearer, priority: $0, starts: true) }
        forms += Self.priorities.map { PushForm(alert: app, bearer: bearer, priority: $0, collapses: true) }
    }

    /// The index in `forms` for an item. APNs knows the priorities 10, 5 and 1; any other is sent as 5, which does not
    /// use up the phone's allowance.
    private static func index(_ item: PushItem, _ destination: Destination) -> Int {
        let base =
            switch destination.kind {
            case .token: 0
            case .channel: priorities.count
            case .ordinaryToken: (item.notificationID.isEmpty ? 2 : 4) * priorities.count
            case .startToken: 3 * priorities.count
            }
        return switch item.priority {
        case 10: base
        case 1: base + 2
        default: base + 1
        }
    }

    /// Submits the request that brings `item` to `destination`; false when the connection does not take it.
    mutating func submit(
        _ item: PushItem, to destination: Destination, identifier: (UInt64, UInt64), body: [UInt8],
        on connection: ClientConnection, tag: UInt64
    ) -> Bool {
        guard !forms.isEmpty else { return false }
        return forms[Self.index(item, destination)].submit(
            item, to: destination, identifier: identifier, body: body, on: connection, tag: tag)
    }

    /// Returns the request that `submit` would send, for tests.
    mutating func request(
        _ item: PushItem, to destination: Destination, identifier: (UInt64, UInt64), body: [UInt8]
    ) -> ClientRequest {
        let index = Self.index(item, destination)
        forms[index].fill(item, to: destination, identifier: identifier, body: body)
        return forms[index].request
    }
}
