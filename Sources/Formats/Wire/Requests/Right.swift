/// The permission that a request needs. Each request needs exactly one, and each role has a set of them. The
/// configuration separately limits which apps and names a producer may use.
public enum Right: Hashable, Sendable, CaseIterable {
    /// The right to open and keep a session, and to send a batch, whose requests are then authorized one by one.
    case speak
    /// To read the cluster's status and queues. This changes nothing and reveals no complete token; payloads need a
    /// separate permission.
    case look
    /// To publish, register and query, and to create and delete channels.
    case publish
    /// To accept data loss, remove or drain nodes, reload settings, export and import, and adopt or repair APNs
    /// channels.
    case administer
}

extension ProducerMessage {
    /// The right needed to send this message.
    public var right: Right {
        switch self {
        case .hello, .batch, .ping, .bye: .speak
        case .placement(let request): request.action == .status ? .look : .administer
        case .nodeStatus(let query): query.wantsApps ? .speak : .look
        case .recover, .remove, .reload: .administer
        case .channel(let request):
            [.reconcile, .discard, .restore].contains(request.action) || request.isAdoption ? .administer : .publish
        case .devices(let request) where request.transfer != nil: .administer
        case .publish, .get, .status, .register, .unregister, .activity, .forget, .devices: .publish
        }
    }
}
