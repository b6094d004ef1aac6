extension Code {
    /// No token came with the request.
    public static let tokenMissing = Code(
        "CRL-W100", "token-missing", "The request has no token.",
        "Send `Authorization: Bearer TOKEN`: a producer's token to publish, or an admin's for the admin commands. "
            + "Create one with carillon keys new --role ROLE --http NAME. Containers take theirs from variables "
            + "(Docs/Reference/Containers.md).",
        exit: .permission
    )
    /// No token file matches the token.
    public static let tokenUnknown = Code(
        "CRL-W101", "token-unknown", "This node does not recognize the token.",
        "Check that the token is complete, and that every node has it: as keys/ROLE/NAME.token, or in a container's "
            + "variable or file.",
        exit: .permission)
    /// The token's expiry time has passed.
    public static let tokenExpired = Code(
        "CRL-W102", "token-expired", "The token has expired.",
        "Create a new one: carillon keys new --role producer --http NAME.", exit: .permission)
    /// There is nothing at the path.
    public static let unknownPath = Code(
        "CRL-W103", "unknown-path", "No route matches this path.",
        "See the routes in /v1/openapi.json or Docs/Protocol/HTTP.md.")
    /// The path exists, but not for the request's HTTP method.
    public static let unknownMethod = Code(
        "CRL-W104", "unknown-method", "The method is not allowed for this path.",
        "Check the path, or use a method from the `Allow` header.")
    /// The HTTP request's body exceeds a size limit.
    public static let bodyTooLong = Code(
        "CRL-W105", "body-too-long", "The request body is too large.", "Send a smaller body, or split the batch.")
    /// A token file without a valid hash or expiry.
    public static let tokenMalformed = Code(
        "CRL-W106", "token-malformed", "The token file does not contain a valid token hash.",
        "Remove it and create a new token: carillon keys new --role producer --http NAME.", exit: .config)
    /// No new HTTP token can be created, because `NAME.next.token` from an unfinished rotation still exists.
    public static let tokenExists = Code(
        "CRL-W107", "token-exists", "A rotation of this token is still in progress.",
        "Once all clients use the new token, run on every node: mv NAME.next.token NAME.token.",
        exit: .cannotCreate)
    /// A compression format that the node cannot decode.
    public static let unsupportedEncoding = Code(
        "CRL-W108", "unsupported-encoding", "The Content-Encoding is not supported.",
        "Send the body uncompressed, or use gzip or deflate.")
    /// A missing, invalid or expired JWT on the phone listener.
    public static let phoneTokenInvalid = Code(
        "CRL-W120", "phone-token-invalid", "The phone's JWT is missing, invalid or expired.",
        "Get a new JWT from your backend (Docs/Protocol/Phones.md).", exit: .permission)
    /// A request outside the claims of a phone's JWT.
    public static let phoneNotAllowed = Code(
        "CRL-W121", "phone-not-allowed", "The phone's JWT does not permit this request.",
        "Check the claims that your backend signs (Docs/Protocol/Phones.md).", exit: .permission)
    /// A device has reached a limit of the phone listener.
    public static let phoneLimit = Code(
        "CRL-W122", "phone-limit", "The device or its user has reached a limit.",
        "Retry after the time in Retry-After.", retryable: true, exit: .temporary)
    /// A file in `phone_keys` that cannot verify JWTs.
    public static let phoneKeyUnusable = Code(
        "CRL-W123", "phone-key-unusable", "A key file in phone_keys cannot be used.",
        "Create a secret with openssl rand -hex 32, or a public key with openssl pkey -pubout.", exit: .config)
    /// A node on a new volume does not know yet whether a credential from the cluster secret has been revoked.
    public static let credentialUnconfirmed = Code(
        "CRL-W220", "credential-unconfirmed", "This new node is waiting for its peers to confirm the credential.",
        "Retry, or use another node. If it lasts, run carillon status.", retryable: true, exit: .temporary)

    /// The codes of area W: HTTP requests, their bearer tokens and the phones' JWTs.
    static let webCodes: [Code] = [
        tokenMissing, tokenUnknown, tokenExpired, unknownPath, unknownMethod, bodyTooLong, tokenMalformed, tokenExists,
        unsupportedEncoding, phoneTokenInvalid, phoneNotAllowed, phoneLimit, phoneKeyUnusable, credentialUnconfirmed,
    ]
}
