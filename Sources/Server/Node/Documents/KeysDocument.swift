internal import CarillonAPI
internal import CarillonGateway
internal import Loops
internal import Messaging

/// The document that lists a caller's allowed CURVE keys and the connections that use each. `carillon keys rotate`
/// reads it before it revokes a key.
struct KeysDocument {
    private let port: ProducerPort
    private let quotaTracker: Lock<QuotaTracker>
    private let ownKey: PublicKey?
    private let allowLists: [AllowList]

    init(port: ProducerPort, quotaTracker: Lock<QuotaTracker>, ownKey: PublicKey?, allowLists: [AllowList]) {
        self.port = port
        self.quotaTracker = quotaTracker
        self.ownKey = ownKey
        self.allowLists = allowLists
    }

    /// Returns the JSON that lists the CURVE keys of the caller `name`, each with its number of connections. The
    /// connection `asker` is not counted, because it closes after this query.
    func bytes(of name: String, asker: UInt64, nodeName: String) -> [UInt8] {
        var connections: [String: Int] = [:]
        for load in port.loads() {
            guard let connection = load.connection, connection.number != asker else { continue }
            connections[connection.userID, default: 0] += 1
        }
        var report = KeysReport()
        report.node = nodeName
        report.ownKey = ownKey?.description ?? ""
        for certificate in allowLists.flatMap({ $0.snapshot.certificates(of: name) }) {
            // Also count connections that have sent no message, because revoking the key would close them too.
            let silent = quotaTracker.withLock { $0.silentCount(of: name, as: certificate.userID) }
            report.keys.append(
                KeysReport.Entry(
                    role: certificate.role.rawValue, publicKey: certificate.publicKey.description,
                    connections: (connections[certificate.userID] ?? 0) + silent))
        }
        return report.bytes
    }
}
