internal import Codes
internal import Wire

/// The requests about one activity or user. It knows when none of their attempts can still be carried out.
final class RequestGroup {
    /// After this long, no abandoned attempt of a request can still be carried out.
    static let settlingMilliseconds: Int64 = 5_500

    private var openCount: Int = 0
    private var settledAt: Int64 = 0
    private let client: StoryClient

    init(client: StoryClient) { self.client = client }

    var now: Int64 { client.now }
    var clockError: Int64 { client.clockError }
    var isIdle: Bool { openCount == 0 }
    var isSettled: Bool { isIdle && now >= settledAt }

    /// `completion` gets the response, which is a refusal only if its code is among `codes`.
    func send(
        isAdmin: Bool = false, expecting codes: [Code] = [], _ message: @escaping StoryClient.Message,
        completion: @escaping (GatewayMessage) -> Void = { _ in }
    ) {
        var attempts: Int = 0
        openCount += 1
        client.send(isAdmin: isAdmin, expecting: codes) { sequence in
            attempts += 1
            return message(sequence)
        } completion: { [unowned self] response in
            openCount -= 1
            if attempts > 1 { settledAt = now + Self.settlingMilliseconds }
            completion(response)
        }
    }
}
