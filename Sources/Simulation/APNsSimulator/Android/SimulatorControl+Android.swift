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

    package func fcmCounters() throws(Fault) -> FCMCounters {
        let response: JSONValue = try send("fcm-counters")
        var counters = FCMCounters()
        for (name, path) in AndroidReport.counterFields { counters[keyPath: path] = Int(response[name]?.integer ?? 0) }
        for member in response["refused_by_code"]?.object ?? [] {
            counters.refused[member.name] = Int(member.value.integer ?? 0)
        }
        return counters
    }

    func send(_ action: AndroidCommand.Action, _ token: String) throws(Fault) -> JSONValue {
        try send(action.rawValue, [JSONValue.Member("token", .string(token))])
    }
}
