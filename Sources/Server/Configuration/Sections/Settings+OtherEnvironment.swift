/// Decides where an app's tokens of the other APNs environment are sent.
extension Settings {
    /// The app as it appears in its other environment; nil if its own endpoint gets all its tokens. A token can lead
    /// to a host of Apple's only if the app itself is configured for one.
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
