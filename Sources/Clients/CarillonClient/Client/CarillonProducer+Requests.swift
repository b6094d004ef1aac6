import Codes
public import Wire

/// Requests other than publishing: queries, tokens, channels and administration.
extension CarillonProducer {
    @inline(never)
    func unexpected(_ message: GatewayMessage) -> Refusal {
        Refusal(Fault(.malformed, "the node sent an unexpected response"))
    }

    /// Waits until a node has let us in and answers; returns the milliseconds of its clock since 1970. Fails with
    /// `connection-refused` or `no-answer` in bounded time.
    @discardableResult
    public func ping() async throws(Refusal) -> Int64 {
        let response = try await ask { .ping(sequence: $0) }
        guard case .pong(_, let now) = response else { throw unexpected(response) }
        return now
    }

    /// The most recent message of a key: what a backend puts into a new activity as its first state.
    public func get(_ target: Target) async throws(Refusal) -> RecordState {
        let response = try await ask { .get(Get(sequence: $0, target: target)) }
        guard case .state(let state) = response else { throw unexpected(response) }
        return state
    }

    /// What became of an event, one of the last 16 of its key.
    public func status(_ target: Target, id: EventID) async throws(Refusal) -> EventReport {
        let response = try await ask { .status(StatusQuery(sequence: $0, target: target, id: id)) }
        guard case .outcome(_, let report) = response else { throw unexpected(response) }
        return report
    }

    /// Lets a token follow an activity; repeating it changes nothing.
    @discardableResult
    public func register(_ registration: Registration) async throws(Refusal) -> Registered {
        let response = try await ask { sequence in
            var registration = registration
            registration.sequence = sequence
            return .register(registration)
        }
        guard case .registered(let registered) = response else { throw unexpected(response) }
        return registered
    }

    /// Takes a token off an activity; repeating it changes nothing.
    @discardableResult
    public func unregister(_ registration: Registration) async throws(Refusal) -> Registered {
        let response = try await ask { sequence in
            var registration = registration
            registration.sequence = sequence
            registration.run = ""
            return .unregister(registration)
        }
        guard case .registered(let registered) = response else { throw unexpected(response) }
        return registered
    }

    /// Who follows an activity, and on which devices it was started.
    public func activity(_ target: Target) async throws(Refusal) -> ActivityReport {
        let response = try await ask { .activity(ActivityQuery(sequence: $0, target: target)) }
        guard case .activity(let report) = response else { throw unexpected(response) }
        return report
    }

    /// Forgets everything known of a channel's or activity's name, tokens included; the channel itself stays. Returns
    /// whether there was anything.
    @discardableResult
    public func forget(_ target: Target) async throws(Refusal) -> Bool {
        let response = try await ask { .forget(Forget(sequence: $0, target: target)) }
        guard case .registered(let registered) = response else { throw unexpected(response) }
        return registered.changed
    }

    /// Creates, deletes, lists or shows channels. For a permanent channel, set the request's `isPermanent`.
    public func channel(_ request: ChannelRequest) async throws(Refusal) -> ChannelsAnswer {
        let response = try await ask { sequence in
            var request = request
            request.sequence = sequence
            return .channel(request)
        }
        guard case .channel(let channels) = response else { throw unexpected(response) }
        return channels
    }

    /// Gives a name to a channel that exists at APNs, without creating another. Needs an admin key; safe to repeat.
    @discardableResult
    public func adoptChannel(_ name: String, id: String, app: String) async throws(Refusal) -> ChannelsAnswer {
        guard !id.isEmpty else { throw Refusal(Fault(.badField, "must not be empty", at: "channel_id")) }
        return try await channel(ChannelRequest(action: .create, app: app, channel: name, channelID: id))
    }

    /// All channels of an app, in the order of their names' bytes.
    public func channels(app: String) async throws(Refusal) -> [ChannelDescription] {
        var all: [ChannelDescription] = []
        while true {
            let page = try await channel(
                ChannelRequest(action: .list, app: app, after: all.last?.channel ?? ""))
            all += page.channels
            guard page.more, !page.channels.isEmpty else { return all }
        }
    }

    /// Where APNs' list of an app's channels and the cluster's catalog differ: `missing` and `unknown` ones, page by
    /// page, and how many of the unknown ones may be the cluster's own. Changes nothing. Needs a certificate with the
    /// role admin.
    public func reconcile(
        app: String
    ) async throws(Refusal) -> (differences: [ChannelDescription], unansweredCreates: Int) {
        var all: [ChannelDescription] = []
        while true {
            let page = try await channel(
                ChannelRequest(action: .reconcile, app: app, after: all.last?.channelID ?? ""))
            all += page.channels
            guard page.more, !page.channels.isEmpty else { return (all, page.unansweredCreates) }
        }
    }

    /// The node's status document, a JSON object. Needs a certificate with the role reader or admin.
    public func nodeStatus() async throws(Refusal) -> [UInt8] { try await document(.status) }

    /// A document about the node that answers, a JSON object (Docs/Protocol/Producer.md, `node-status`). Needs a
    /// certificate with the role reader or admin. If `node` names another member, the question is handed on to it.
    public func document(_ subject: DocumentQuery.Subject, of node: String? = nil) async throws(Refusal) -> [UInt8] {
        try await requestDocument { .nodeStatus(DocumentQuery(sequence: $0, subject, of: node)) }
    }

    /// Accepts the loss of the data in a stuck shard's missing copies; nil means all stuck shards. Returns a JSON
    /// object that lists the affected shards (Docs/Protocol/Producer.md, `shard-recover`). Needs a certificate with the
    /// role admin.
    public func acceptLoss(ofShard shard: UInt16?) async throws(Refusal) -> [UInt8] {
        try await requestDocument { .recover(ShardRecovery(sequence: $0, shard: shard)) }
    }

    /// Makes the node reload its configuration or, with `isTrial`, only check it. Returns the result as a JSON object
    /// (Docs/Protocol/Producer.md, `reload`). Needs a certificate with the role admin.
    public func reload(isTrial: Bool = false) async throws(Refusal) -> [UInt8] {
        try await requestDocument { .reload(Reload(sequence: $0, isTrial: isTrial)) }
    }

    /// Removes a member that will never return. Returns a JSON object that names it (Docs/Protocol/Producer.md,
    /// `member-remove`). Needs a certificate with the role admin.
    public func removeMember(named node: String, acceptsLoss: Bool) async throws(Refusal) -> [UInt8] {
        try await requestDocument { .remove(MemberRemoval(sequence: $0, node: node, acceptsLoss: acceptsLoss)) }
    }
}
