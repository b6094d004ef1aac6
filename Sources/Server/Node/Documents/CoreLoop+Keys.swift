internal import Gateway
internal import LiveActivity
internal import Loops
internal import Messaging

/// The document that lists a name's allowed keys and the connections using each. `carillon keys rotate` reads it before
/// it withdraws a key.
extension CoreLoop {
    /// Writes the document. The connection `asker` is not counted, because it closes after this query.
    func keysDocument(of name: String, asker: UInt64) -> [UInt8] {
        var connections: [String: Int] = [:]
        for load in port.loads() {
            guard let connection = load.connection, connection.number != asker else { continue }
            connections[connection.userID, default: 0] += 1
        }
        var json = JSONWriter()
        json.beginObject()
        json.member("node", nodeName)
        json.member("own_key", identity?.own.description ?? "")
        json.name("keys")
        json.beginArray()
        let lists = [allowList, identity?.nodes]
        for certificate in lists.compactMap({ $0 }).flatMap({ $0.snapshot.certificates(of: name) }) {
            json.beginObject()
            json.member("role", certificate.role.rawValue)
            json.member("public_key", certificate.publicKey.description)
            // Count connections that have sent no message too: withdrawing the key would also cut them.
            let silent = book.withLock { $0.silentCount(of: name, as: certificate.userID) }
            json.count("connections", (connections[certificate.userID] ?? 0) + silent)
            json.endObject()
        }
        json.endArray()
        json.endObject()
        return json.bytes
    }
}
