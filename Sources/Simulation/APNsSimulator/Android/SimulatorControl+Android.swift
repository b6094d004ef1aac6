package import CarillonSimulatedFCM
package import Codes
package import LiveActivity

/// The commands for FCM and Android phones. A phone is named by any token that it has had.
extension SimulatorControl {
    /// Adds phones and returns their tokens, or with `fid` their installation IDs.
    package func addAndroidPhones(
        _ count: Int, fid: Bool = false, online: Bool = true, otherProject: Bool = false
    ) throws(Fault) -> [String] {
        let fields: JSONValue = [
            "count": .count(count), "fid": .bool(fid), "online": .bool(online), "other_project": .bool(otherProject),
        ]
        return (try send("android-add", fields.object ?? [])["tokens"]?.array ?? []).compactMap(\.string)
    }

    /// One phone's `shade`, `alerts` and `cards`.
    package func androidPhone(_ token: String) throws(Fault) -> JSONValue { try send(.read, token) }

    /// The shades of all phones, summarized by activity.
    package func androidState() throws(Fault) -> JSONValue { try send("android-state") }

    /// What was delivered to a phone since the last call, in order.
    package func takeAndroidMessages(_ token: String) throws(Fault) -> [JSONValue] {
        try send(.takeMessages, token)["messages"]?.array ?? []
    }

    package func swipe(_ activity: String, android token: String) throws(Fault) {
        _ = try send("android-swipe", [.init("token", .string(token)), .init("activity", .string(activity))])
    }

    package func setOnline(_ online: Bool, android token: String) throws(Fault) {
        _ = try send(online ? .online : .offline, token)
    }

    package func uninstall(android token: String) throws(Fault) { _ = try send(.uninstall, token) }

    /// Unregisters the phone's token and returns its new one.
    package func rotateToken(android token: String) throws(Fault) -> String {
        try send(.rotateToken, token)["token"]?.string ?? ""
    }

    /// Changes the named rules and leaves the others.
    package func setFCMRules(_ values: [FCMRule: Int]) throws(Fault) {
        _ = try send("fcm-rules", values.map { JSONValue.Member($0.key.rawValue, .count($0.value)) })
    }

    /// Replaces the fault of an endpoint; nil clears it.
    package func setFCMFault(_ fault: FCMFault?, on endpoint: FCMFault.Endpoint = .send) throws(Fault) {
        let texts: [(String, String?)] = [
            ("endpoint", endpoint.rawValue), ("error", fault?.error), ("quota", fault?.quota.rawValue),
        ]
        let numbers: [(String, Int?)] = [
            ("status", fault?.status), ("retry_after_s", fault?.retryAfterSeconds),
            ("delay_ms", fault?.delayMilliseconds), ("count", fault?.count),
        ]
        var members: [JSONValue.Member] = []
        for case (let name, let text?) in texts { members.append(.init(name, .string(text))) }
        for case (let name, let number?) in numbers { members.append(.init(name, .count(number))) }
        _ = try send("fcm-fault", members)
    }

    package func revokeAccessTokens() throws(Fault) { _ = try send("fcm-revoke") }

    package func fcmCounters() throws(Fault) -> FCMCounters {
        let response: JSONValue = try send("fcm-counters")
        var counters: FCMCounters = FCMCounters()
        for (name, path) in AndroidReport.counterFields { counters[keyPath: path] = Int(response[name]?.integer ?? 0) }
        for member in response["refused_by_code"]?.object ?? [] {
            counters.refused[member.name] = Int(member.value.integer ?? 0)
        }
        return counters
    }

    private func send(_ action: AndroidCommand.Action, _ token: String) throws(Fault) -> JSONValue {
        try send(action.rawValue, [JSONValue.Member("token", .string(token))])
    }
}
