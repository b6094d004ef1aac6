extension Code {
    /// Nothing listens at the control socket.
    public static let simulatorUnreachable = Code(
        "CRL-M100", "simulator-unreachable", "No APNs simulator is listening on this control socket.",
        "Start one with carillon apns-simulator, or correct simulator.control_socket.", retryable: true,
        exit: .unavailable)
    /// The simulator did not respond in time.
    public static let simulatorTimeout = Code(
        "CRL-M101", "simulator-timeout", "The APNs simulator did not respond in time.",
        "Try again with a longer timeout.", retryable: true, exit: .temporary)
    /// A control command cannot be read.
    public static let simulatorCommand = Code(
        "CRL-M102", "simulator-command", "The APNs simulator command is invalid.",
        "See the commands in Docs/Simulator.md.", exit: .usage)
    /// A device, channel, app, schema or token that the simulator does not have.
    public static let simulatorUnknown = Code(
        "CRL-M103", "simulator-unknown", "The APNs simulator has no such app, channel, device, schema or token.",
        "List them with carillon apns-simulator state.")
    /// The simulator has reached one of its limits.
    public static let simulatorFull = Code(
        "CRL-M104", "simulator-full", "The APNs simulator has reached its limit of devices, activities or tokens.",
        "Use fewer, or raise simulator.devices.")
    /// The awaited condition did not become true in time.
    public static let simulatorWait = Code(
        "CRL-M105", "simulator-wait", "The wait for a simulator condition timed out.",
        "See what the devices show with carillon apns-simulator state.", exit: .temporary)
    /// The credentials directory cannot be used.
    public static let simulatorCredentials = Code(
        "CRL-M106", "simulator-credentials", "A certificate or key of the APNs simulator cannot be read or written.",
        "Check the permissions of simulator.credentials_dir, or remove the directory to have it recreated.",
        exit: .config)
    /// A schema cannot be read.
    public static let simulatorSchema = Code(
        "CRL-M107", "simulator-schema", "The schema of an activity type cannot be read.",
        "See the format in Docs/Simulator.md.", exit: .config)
    /// The control socket cannot be opened.
    public static let simulatorSocket = Code(
        "CRL-M108", "simulator-socket", "The control socket cannot be opened.",
        "Choose another path (at most 107 bytes), or stop the simulator that uses it.", exit: .config)

    /// The codes of area M: the APNs simulator.
    static let simulatorCodes: [Code] = [
        simulatorUnreachable, simulatorTimeout, simulatorCommand, simulatorUnknown, simulatorFull, simulatorWait,
        simulatorCredentials, simulatorSchema, simulatorSocket,
    ]
}
