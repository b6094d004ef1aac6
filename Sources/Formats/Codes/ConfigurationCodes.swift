extension Code {
    /// The file is missing or cannot be read.
    public static let configurationUnreadable = Code(
        "CRL-C100", "configuration-unreadable", "The configuration file cannot be read.",
        "Set its path with --config FILE or CARILLON_CONFIG and check its permissions, or run carillon init.",
        exit: .noInput)
    /// The file is not valid TOML.
    public static let configurationSyntax = Code(
        "CRL-C101", "configuration-syntax", "The configuration file is not valid TOML.",
        "Fix the syntax at that position.", exit: .config)
    /// A section or key that does not exist.
    public static let unknownSetting = Code(
        "CRL-C102", "unknown-setting", "The section or setting does not exist.",
        "See Docs/Reference/Configuration.md for all settings.", exit: .config)
    /// A value of the wrong type.
    public static let wrongType = Code(
        "CRL-C103", "wrong-type", "The value has the wrong type.",
        "Use a value of the expected type.", exit: .config)
    /// A numeric setting is outside its allowed range.
    public static let outOfRange = Code(
        "CRL-C104", "out-of-range", "The value is out of range.",
        "Use a value within the range.", exit: .config)
    /// A setting that has no default is not set.
    public static let settingMissing = Code(
        "CRL-C105", "setting-missing", "A required setting is missing.",
        "Add it to the configuration.", exit: .config)
    /// A setting's value is not one of the allowed words, or has the wrong format.
    public static let badValue = Code(
        "CRL-C106", "bad-value", "The value is not valid for this setting.",
        "See carillon config explain SECTION.KEY for valid values.", exit: .config)
    /// A name that refers to a section that does not exist.
    public static let danglingName = Code(
        "CRL-C107", "dangling-name", "The name refers to a section that does not exist.",
        "Add the section or correct the name.", exit: .config)
    /// Two settings contradict each other.
    public static let conflictingSettings = Code(
        "CRL-C108", "conflicting-settings", "Two settings conflict.",
        "Change one of them.", exit: .config)
    /// A file written for another version of the format.
    public static let configurationVersion = Code(
        "CRL-C109", "configuration-version", "The configuration format version is missing or unsupported.",
        "Set config_version = 1 and compare the file with Docs/Reference/Configuration.md.", exit: .config)
    /// A warning: an environment variable looks like a Carillon setting, but matches none.
    public static let unknownVariable = Code(
        "CRL-C110", "unknown-variable", "The environment variable matches no setting and is ignored.",
        "Correct or remove it.", exit: .config)
    /// A warning: sockets accept connections without certificates.
    public static let insecure = Code(
        "CRL-C111", "insecure", "Authentication is turned off.",
        "Set cluster.insecure = false before exposing the ports.", exit: .config)

    /// A warning: `cluster.voters` lists an even number of nodes.
    public static let evenVoters = Code(
        "CRL-C112", "even-voters", "An even number of voters tolerates no more failures than one voter fewer.",
        "List an odd number of nodes in cluster.voters.", exit: .config)
    /// A secret key or token was given in a setting or argument that is not meant for secrets.
    public static let secretMisplaced = Code(
        "CRL-C114", "secret-misplaced", "A setting or argument contains a key or token.",
        "Remove the secret from there, and rotate it if others could have read it.", exit: .config)

    /// The codes of area C: the configuration.
    static let configurationCodes: [Code] = [
        configurationUnreadable, configurationSyntax, unknownSetting, wrongType, outOfRange, settingMissing, badValue,
        danglingName, conflictingSettings, configurationVersion, unknownVariable, insecure,
        evenVoters, secretMisplaced,
    ]
}
