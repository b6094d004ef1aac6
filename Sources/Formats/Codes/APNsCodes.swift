extension Code {
    /// The provider key file is not there or cannot be read.
    public static let providerKeyMissing = Code(
        "CRL-A100", "provider-key-missing", "The APNs key cannot be read.",
        "Set key_file to the .p8 file from Apple and check its permissions, or set CARILLON_APP_NAME_KEY.",
        exit: .noInput)
    /// The file holds no private key in PEM form.
    public static let providerKeyNotPEM = Code(
        "CRL-A101", "provider-key-not-pem", "The APNs key is not a valid, unencrypted private key.",
        "Use the complete .p8 key from Apple, as PEM or base64.", exit: .config)
    /// The key is not a P-256 key.
    public static let providerKeyNotP256 = Code(
        "CRL-A102", "provider-key-not-p256", "The key is not a P-256 key, which APNs requires.",
        "Use the .p8 key from Apple's developer site.", exit: .config)
    /// A warning: users other than the file's owner can read the APNs provider key.
    public static let providerKeyExposed = Code(
        "CRL-A103", "provider-key-exposed", "Other users of this machine can read the APNs key.",
        "Run chmod 600 on the file, or chmod 440 if root owns it and the process is in its group.", exit: .config)
    /// A newly generated APNs provider key could not be written to its file.
    public static let providerKeyNotWritten = Code(
        "CRL-A104", "provider-key-not-written", "The APNs key could not be written.",
        "Choose a new file name in a writable directory.", exit: .cannotCreate)
    /// OpenSSL failed to sign an APNs provider token.
    public static let providerTokenNotSigned = Code(
        "CRL-A105", "provider-token-not-signed", "The provider token could not be signed.",
        "Report this as a bug: the key was valid when it was loaded.", exit: .internalError)
    /// This node's clock differs from the time in APNs' responses.
    public static let clockSkew = Code(
        "CRL-A106", "clock-skew", "This node's clock differs from the APNs clock.",
        "Synchronize the clock with NTP. Skew makes timestamps wrong, and at one hour APNs rejects provider tokens.",
        retryable: true, exit: .temporary)
    /// This node's clock agrees with APNs again, after a `clockSkew`.
    public static let clockAgrees = Code(
        "CRL-A107", "clock-agrees", "This node's clock matches the APNs clock again.", "No action is needed.")
    /// APNs refused the provider token.
    public static let providerTokenRefused = Code(
        "CRL-A108", "provider-token-refused", "APNs rejected the provider token.",
        "Check the app's key, key_id, team_id and environment, and this node's clock. Run carillon doctor.",
        retryable: true, exit: .config)
    /// The APNs host does not respond, or the handshake failed.
    public static let apnsUnreachable = Code(
        "CRL-A110", "apns-unreachable", "Cannot connect to APNs.",
        "Run carillon doctor to check DNS, the port and TLS. The node keeps retrying.", retryable: true,
        exit: .unavailable)
    /// APNs closed a connection with an HTTP/2 GOAWAY frame that gives a reason.
    public static let apnsGoAway = Code(
        "CRL-A111", "apns-goaway", "APNs closed a connection.",
        "If this repeats, look up the reason in Docs/APNs.md, section 3.4.",
        retryable: true, exit: .temporary)
    /// A response did not arrive in time.
    public static let apnsTimeout = Code(
        "CRL-A112", "apns-timeout", "APNs did not respond in time.", "Try again. If this repeats, check the network.",
        retryable: true, exit: .temporary)
    /// APNs refused the request permanently.
    public static let apnsRefused = Code(
        "CRL-A113", "apns-refused", "APNs rejected the request.",
        "Run carillon doctor, or look up the reason in Docs/APNs.md, section 3.4.")
    /// APNs is throttling requests or is temporarily unavailable.
    public static let apnsBusy = Code(
        "CRL-A114", "apns-busy", "APNs is temporarily unavailable or is throttling requests.", "Try again later.",
        retryable: true,
        exit: .temporary)
    /// The connection was lost after the request was sent, or APNs failed while it created a channel.
    public static let apnsAnswerLost = Code(
        "CRL-A115", "apns-answer-lost",
        "The outcome is unknown: APNs did not respond, or failed while creating a channel.",
        "Check with carillon channel reconcile --app APP before you retry.", retryable: true,
        exit: .temporary)
    /// The response of APNs cannot be parsed.
    public static let apnsAnswerUnreadable = Code(
        "CRL-A116", "apns-answer-unreadable", "The APNs response is malformed.",
        "Check the hosts and ports in [environment.NAME].", exit: .unavailable)
    /// The queue of channel management requests for APNs is full.
    public static let apnsManagementFull = Code(
        "CRL-A117", "apns-management-full", "Too many channel operations are waiting for APNs.", "Try again later.",
        retryable: true, exit: .temporary)
    /// The node's APNs client is stopping or has not started.
    public static let apnsStopped = Code(
        "CRL-A118", "apns-stopped", "This node's APNs client is not running.", "Send the request to another node.",
        retryable: true, exit: .unavailable)
    /// The settings of an app cannot work.
    public static let apnsSettingsInvalid = Code(
        "CRL-A119", "apns-settings-invalid", "The app's APNs settings are invalid.",
        "Correct the named setting.", exit: .config)
    /// APNs does not know a device token, usually because it belongs to the other environment (sandbox or production).
    public static let wrongEnvironment = Code(
        "CRL-A120", "wrong-environment", "APNs does not know the device token in this environment.",
        "Debug builds have sandbox tokens; TestFlight and App Store builds have production tokens. Register "
            + "the token with an app in the matching environment.")

    /// Connections to APNs work again, after an `apnsUnreachable`.
    public static let apnsReachable = Code(
        "CRL-A121", "apns-reachable", "APNs is reachable again.", "No action is needed.")
    /// The channel ID is malformed.
    public static let badChannelID = Code(
        "CRL-A122", "bad-channel-id", "The channel ID is not valid base64.",
        "Copy the ID from carillon channel list --app APP.")

    /// The node has opened so many APNs connections recently that its own rate limit delays the next.
    public static let apnsConnectionsLimited = Code(
        "CRL-A123", "apns-connections-limited", "This node has reached its own rate limit for new APNs connections.",
        "Check the log for why connections close. APNs treats frequent reconnects as an attack.", retryable: true,
        exit: .temporary)

    /// An open APNs connection was replaced because its requests kept failing.
    public static let apnsConnectionReplaced = Code(
        "CRL-A124", "apns-connection-replaced",
        "An APNs connection was replaced because its requests were failing.",
        "If this repeats, check the reason, the network path to APNs and Apple's system status.",
        retryable: true, exit: .temporary)

    /// The service account file is missing or invalid.
    public static let fcmKeyInvalid = Code(
        "CRL-A125", "fcm-key-invalid", "The Firebase service account cannot be used.",
        "Set fcm_key_file to the JSON key from Firebase (Project settings, Service accounts).", exit: .config)
    /// Google is unreachable, or refuses the service account or the project.
    public static let fcmUnavailable = Code(
        "CRL-A126", "fcm-unavailable", "Cannot send to FCM.", "Run carillon doctor. The node keeps retrying.",
        retryable: true, exit: .unavailable)
    /// FCM accepts requests again.
    public static let fcmReachable = Code(
        "CRL-A127", "fcm-reachable", "FCM is reachable again.", "No action is needed.")

    /// A warning: users other than the owner can read the service account's key.
    public static let fcmKeyExposed = Code(
        "CRL-A128", "fcm-key-exposed", "Other users of this machine can read the Firebase service account's key.",
        "Run chmod 600 on the file, or chmod 440 if root owns it and the process is in its group.", exit: .config)

    /// The codes of area A: the APNs and FCM clients.
    static let apnsCodes: [Code] = [
        providerKeyMissing, providerKeyNotPEM, providerKeyNotP256, providerKeyExposed, providerKeyNotWritten,
        providerTokenNotSigned, clockSkew, clockAgrees, providerTokenRefused, apnsUnreachable, apnsGoAway,
        apnsTimeout, apnsRefused, apnsBusy, apnsAnswerLost, apnsAnswerUnreadable, apnsManagementFull, apnsStopped,
        apnsSettingsInvalid, wrongEnvironment, apnsReachable, badChannelID,
        apnsConnectionsLimited, apnsConnectionReplaced, fcmKeyInvalid, fcmUnavailable, fcmReachable, fcmKeyExposed,
    ]
}
