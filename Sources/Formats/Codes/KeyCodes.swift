extension Code {
    /// A certificate file is not there or cannot be read.
    public static let certificateMissing = Code(
        "CRL-K100", "certificate-missing", "The certificate file cannot be read.",
        "Check the path, or create a key pair with carillon keys new --role ROLE NAME.", exit: .noInput)
    /// A certificate file is not in the zcert format.
    public static let certificateMalformed = Code(
        "CRL-K101", "certificate-malformed", "The file is not a ZeroMQ CURVE certificate.",
        "Copy it again, or create one with carillon keys new --role ROLE NAME, czmq or pyzmq.", exit: .config)
    /// The file has no secret key where one is needed.
    public static let certificateNoSecret = Code(
        "CRL-K102", "certificate-no-secret", "The certificate has no secret key.",
        "Use the file whose name ends in .key_secret.", exit: .config)
    /// The secret file can be read by others.
    public static let secretPermissions = Code(
        "CRL-K103", "secret-permissions", "Other users can read the secret key.",
        """
        Run chmod 600 on the file, or chmod 440 if root owns it and the process is in its group. Rotate the key if \
        others may have read it.
        """, exit: .config)
    /// Writing would overwrite a certificate.
    public static let certificateExists = Code(
        "CRL-K104", "certificate-exists", "A certificate with this name already exists.",
        "Choose another name, or first remove NAME.key* and NAME.next.key*.", exit: .cannotCreate)
    /// A certificate could not be written.
    public static let certificateNotWritten = Code(
        "CRL-K105", "certificate-not-written", "The certificate could not be written.",
        "Check the directory and its permissions.", exit: .cannotCreate)
    /// A certificate's name or role cannot be used.
    public static let badCertificateName = Code(
        "CRL-K106", "bad-certificate-name", "The certificate's name or role is invalid.",
        "Use 1 to 64 letters, digits, dots, dashes and underscores, and the role producer, reader, admin or node.",
        exit: .usage)
    /// The directory of allowed certificates cannot be read.
    public static let allowListUnreadable = Code(
        "CRL-K107", "allow-list-unreadable", "The directory of authorized certificates cannot be read.",
        "Check the path and its permissions. The certificates loaded earlier remain valid.", exit: .config)
    /// Two certificates in the directory of authorized keys have the same name or key.
    public static let certificateDuplicate = Code(
        "CRL-K108", "certificate-duplicate", "Two authorized certificates share a name or a key.",
        "Remove one. Until then, the first by file name is used.", exit: .config)
    /// libzmq was built without CURVE.
    public static let curveUnavailable = Code(
        "CRL-K109", "curve-unavailable", "This libzmq was built without CURVE.",
        "Install a libzmq that was built with libsodium.", exit: .config)
    /// The name or role inside a public certificate differs from that in its path.
    public static let certificateMisplaced = Code(
        "CRL-K110", "certificate-misplaced",
        "The certificate's name or role does not match its path, so it is ignored.",
        "Verify where it came from, then save it as ROLE/NAME.key in keys.directory.", exit: .config)

    /// The client's key is not in the allow list.
    public static let keyUnknown = Code(
        "CRL-K111", "key-unknown", "The client's public key is not authorized.",
        """
        Unless the key was revoked, save the client's public certificate as ROLE/NAME.key in keys.directory. It takes \
        effect within two seconds.
        """, exit: .permission)
    /// The client's key is authorized, but its role may not use the port to which it connected.
    public static let keyElsewhere = Code(
        "CRL-K112", "key-elsewhere", "The client connected to the wrong port for its role.",
        "Producers, readers and admins connect to `producers` of [node.NAME], nodes to `control` and `data`.",
        exit: .permission)
    /// The CURVE handshake cannot be decrypted: the client has the wrong server key, or a mismatched key pair. libzmq
    /// does not say which.
    public static let serverKeyWrong = Code(
        "CRL-K113", "server-key-wrong",
        "The client has the wrong server key, or its own public and secret keys do not match.",
        """
        Give the client this node's current keys/node/NAME.key, and load both client keys from the same \
        NAME.key_secret.
        """, exit: .permission)
    /// Only one of the client and the node uses CURVE encryption.
    public static let encryptionDiffers = Code(
        "CRL-K114", "encryption-differs", "Only one of the client and the node uses CURVE.",
        "Give the client its certificate and the node's public key, or neither if `insecure = true`.", exit: .permission
    )
    /// The client speaks HTTP, TLS or ZeroMQ before version 4, or has the wrong socket type. libzmq does not say which.
    public static let notZeroMQ = Code(
        "CRL-K115", "not-zeromq", "The client does not use ZeroMQ 4, or has the wrong socket type.",
        "Check the port and libzmq version of the client at that address. Producers need a DEALER or REQ socket.",
        exit: .permission)
    /// A key was not revoked, because its holder may still use it and would be disconnected.
    public static let keyInUse = Code(
        "CRL-K116", "key-in-use", "The key to be revoked may still be in use.",
        "Run carillon keys rotate NAME for the remaining steps, or add --force to disconnect its users.",
        exit: .temporary)
    /// A peer with a node's key uses too much memory, or connects far more often than a node does.
    public static let nodeLimit = Code(
        "CRL-K117", "node-limit", "A peer node exceeded its connection or memory limit.",
        """
        Check that node's log. If the traffic is its own, report a bug. Otherwise its key is compromised: remove \
        keys/node/NAME.key on all nodes.
        """, exit: .permission)
    /// The certificate was removed from the directory, so its connections were closed.
    public static let keyWithdrawn = Code(
        "CRL-K118", "key-withdrawn", "The certificate of an open connection was revoked.",
        "If this was a mistake, restore the public certificate. It takes effect within two seconds.", exit: .permission)
    /// Finishing a key rotation would leave a secret key that matches no public certificate.
    public static let secretOfAnother = Code(
        "CRL-K119", "secret-of-another", "The secret key does not match the public certificate.",
        "Replace the secret file with the matching one, or remove it.", exit: .config)
    /// The new secret key of a rotation has no public file, so it may have been revoked.
    public static let secretLeftOver = Code(
        "CRL-K120", "secret-left-over",
        "The new secret key of a rotation has no public certificate and may have been revoked.",
        "Remove it. If the rotation is still in progress on other machines, copy NAME.next.key from there instead.",
        exit: .config)
    /// The peer disconnected during the handshake. It may be a port check, or a client without CURVE that left before
    /// naming its security mechanism.
    public static let handshakeBrokenOff = Code(
        "CRL-K121", "handshake-broken-off",
        "The handshake was aborted: this was a port check, or only one side uses CURVE.",
        """
        If a client cannot connect, give it its certificate and the node's public key, or neither if `insecure = \
        true`.
        """, exit: .permission)
    /// A ZeroMQ client connected to the node's `http` or `probes` port.
    public static let notHTTP = Code(
        "CRL-K122", "not-http", "A ZeroMQ client connected to an HTTP port.",
        "Connect it to `producers` of [node.NAME], not to `http` or `probes`.", exit: .permission)

    /// The codes of area K: keys and certificates.
    static let keyCodes: [Code] = [
        certificateMissing, certificateMalformed, certificateNoSecret, secretPermissions, certificateExists,
        certificateNotWritten, badCertificateName, allowListUnreadable, certificateDuplicate, curveUnavailable,
        certificateMisplaced, keyUnknown, keyElsewhere, serverKeyWrong, encryptionDiffers, notZeroMQ, keyInUse,
        nodeLimit, keyWithdrawn, secretOfAnother, secretLeftOver, handshakeBrokenOff, notHTTP,
    ]
}
