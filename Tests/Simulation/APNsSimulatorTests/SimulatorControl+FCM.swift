import CarillonSimulatedFCM
import Codes
import LiveActivity

@testable import CarillonAPNsSimulator

/// Sends the control commands that change FCM and its phones.
extension SimulatorControl {
    /// The shades of all phones, summarized by activity.
    func androidState() throws -> JSONValue { try send("android-state") }

    /// What was delivered to a phone since the last call, in order.
    func takeAndroidMessages(_ token: String) throws -> [JSONValue] {
        try send(.takeMessages, token)["messages"]?.array ?? []
    }

    func swipe(_ activity: String, android token: String) throws {
        _ = try send("android-swipe", [.init("token", .string(token)), .init("activity", .string(activity))])
    }

    func setOnline(_ online: Bool, android token: String) throws {
        _ = try send(online ? .online : .offline, token)
    }

    func uninstall(android token: String) throws { _ = try send(.uninstall, token) }

    /// Unregisters the phone's token and returns its new one.
    func rotateToken(android token: String) throws -> String {
        try send(.rotateToken, token)["token"]?.string ?? ""
    }

    /// Changes the named rules and leaves the others.
    func setFCMRules(_ values: [FCMRule: Int]) throws {
        _ = try send("fcm-rules", values.map { JSONValue.Member($0.key.rawValue, .count($0.value)) })
    }

    /// Replaces the fault of an endpoint; nil clears it.
    func setFCMFault(_ fault: FCMFault?, on endpoint: FCMFault.Endpoint = .send) throws {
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

    func revokeAccessTokens() throws { _ = try send("fcm-revoke") }
}
