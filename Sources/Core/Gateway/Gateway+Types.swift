package import LiveActivity
package import Wire

/// Looks up the linter that checks a key's payloads against the app's attributes types.
extension Gateway {
    /// The linter now configured for a key; nil if its app is unknown. After a reload it may differ from the one that
    /// checked the key's newest state.
    package func currentLinter(of name: Key) -> PayloadLinter? {
        guard let app = settings.apps.firstIndex(of: name.app) else { return nil }
        return settings.linters.linter(app: UInt16(app), name: name.ownNameBytes)
    }
}
