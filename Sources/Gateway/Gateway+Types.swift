public import LiveActivity
public import Wire

extension Gateway {
    /// The linter that judges a name by now, which need not be the one that let its newest state in.
    public func currentLinter(of name: Key) -> PayloadLinter? {
        guard let app = settings.apps.firstIndex(of: name.app) else { return nil }
        return settings.linters.linter(app: UInt16(app), name: name.ownNameBytes)
    }
}
