/// The APNs environment that a simulator imitates. It rejects the tokens, channels and scoped keys of the other
/// environment (Docs/APNs.md 1.1).
package enum Environment: String, Hashable, Sendable, CaseIterable {
    /// `api.push.apple.com`.
    case production
    /// `api.sandbox.push.apple.com`; answers to device pushes carry `apns-unique-id`.
    case sandbox
}
