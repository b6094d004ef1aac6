/// Whether this node has a certificate for a caller's CURVE key, which decides the caller's role.
package enum CertificateStatus: Sendable {
    /// The node runs without certificates.
    case unchecked
    /// The CURVE key has a certificate. The role is nil if that is a node's certificate.
    case listed(Role?)
    /// The CURVE key has no certificate, or no longer has one.
    case unlisted

    /// The caller's role; nil if the caller is not allowed. Without certificates everybody is an admin.
    package var role: Role? {
        switch self {
        case .unchecked: .admin
        case .listed(let role): role
        case .unlisted: nil
        }
    }

    /// Whether an open connection with this CURVE key may stay. The handshake accepts only listed keys, so an unlisted
    /// one has been revoked since.
    package var keepsConnection: Bool {
        switch self {
        case .unchecked, .listed: true
        case .unlisted: false
        }
    }
}
