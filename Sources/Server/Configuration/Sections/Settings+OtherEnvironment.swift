/// Decides where to send the sandbox tokens of a production app, and the production tokens of a sandbox app.
extension Settings {
    /// A copy of `app` with sandbox and production swapped, and with its second APNs key if it has one. Nil for a
    /// simulator app, and if the swap would lead from a host that is not Apple's to one that is. All the app's tokens
    /// then go to its own environment.
    package func inOtherEnvironment(_ app: AppSettings) -> AppSettings? {
        guard app.environment != .simulator else { return nil }
        var other: AppSettings = app
        other.environment = app.environment == .sandbox ? .production : .sandbox
        guard isApple(app.environment) || !isApple(other.environment) else { return nil }
        if !app.otherKeyID.isEmpty {
            other.keyID = app.otherKeyID
            other.keyFile = app.otherKeyFile
            other.key = app.otherKey
        }
        return other
    }

    private func isApple(_ environment: PushEnvironment) -> Bool {
        environments[environment].sendHost.lowercased().split(separator: ".").suffix(2) == ["apple", "com"]
    }
}
