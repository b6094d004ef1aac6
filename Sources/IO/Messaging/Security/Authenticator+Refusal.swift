import Codes

/// Explains refused ZAP requests, for the log.
extension Authenticator {
    /// Explains why a ZAP request is refused, using the certificates of all domains; nil if it contains no key.
    static func refusal(_ frames: [[UInt8]], _ domains: [Domain]) -> RefusedConnection? {
        guard frames.count == 8, let key = PublicKey(bytes: frames[7]) else { return nil }
        let address = PeerAddress.plain(String(decoding: frames[4], as: UTF8.self))
        func refused(_ name: String, _ fault: Fault) -> RefusedConnection {
            RefusedConnection(address: address, key: key, name: name, fault: fault)
        }
        let asked = domains.first { $0.name == frames[3] }
        for domain in domains {
            let list = domain.allowList.snapshot
            if let owner = list.certificate(key: key.bytes) {
                let port = asked?.roles.contains(.node) == true ? "nodes" : "producers, readers and admins"
                let text = "\(owner.name) is a \(owner.role.rawValue), and this port is for \(port)"
                return refused(owner.name, Fault(.keyElsewhere, text))
            }
            if let fault = list.fault(ofKey: key.bytes) { return refused("", fault) }
        }
        return refused("", Fault(.keyUnknown))
    }

    /// Describes the refusal of a valid certificate that has too many connections or is blocked for abuse.
    static func refusal(of certificate: Certificate, _ frames: [[UInt8]], atLimitOf domain: Domain) -> RefusedConnection
    {
        let code: Code = certificate.role == .node ? .nodeLimit : .producerLimit
        let limit: (name: String, text: String) = domain.limitReached(certificate) ?? ("", "")
        return refusal(of: certificate, frames, Fault(code, limit.text, at: limit.name))
    }

    static func refusal(of certificate: Certificate, _ frames: [[UInt8]], _ fault: Fault) -> RefusedConnection {
        RefusedConnection(
            address: PeerAddress.plain(String(decoding: frames[4], as: UTF8.self)), key: certificate.publicKey,
            name: certificate.name, fault: fault)
    }
}
