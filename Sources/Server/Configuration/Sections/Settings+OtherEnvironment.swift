/// Decides where an app's tokens of the other APNs environment are sent.
extension Settings {
    /// The app's settings for its other environment; nil if all its tokens go to its own endpoint. A token is sent to
    /// one of Apple's hosts only if the app's own environment also uses one.
    package func inOtherEnvironment(_ app: AppSettings) -> AppSettings? {
        guard app.environment != .simulator else { return nil }
        var other: AppSettings = app
        other.environment = app.environment == .sandbox ? .production : .sandbox
        guard isApple(app.environment) || !isApple(other.environment) else { return nil }
        if !app.otherKeyID.isEmpty {
            (other.keyID, other.keyFile, other.key) = (app.otherKeyID, app.otherKeyFile, app.otherKey)
        }
        return other
    }

    private func isApple(_ environment: PushEnvironment) -> Bool {
        environments[environment].sendHost.lowercased().split(separator: ".").suffix(2) == ["apple", "com"]
    }
}
