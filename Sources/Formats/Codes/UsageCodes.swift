extension Code {
    /// No such command.
    public static let noSuchCommand = Code(
        "CRL-U100", "no-such-command", "Unknown command.", "See carillon --help.", exit: .usage)
    /// No such option.
    public static let noSuchOption = Code(
        "CRL-U101", "no-such-option", "Unknown option.", "See the command's --help.", exit: .usage)
    /// An option without its value.
    public static let optionValueMissing = Code(
        "CRL-U102", "option-value-missing", "The option requires a value.", "Use --option VALUE or --option=VALUE.",
        exit: .usage)
    /// An option's value is invalid, whether given on the command line or in the option's environment variable.
    public static let badOptionValue = Code(
        "CRL-U103", "bad-option-value", "Invalid option value.",
        "See the command's --help for valid values.", exit: .usage)
    /// A positional argument is missing.
    public static let argumentMissing = Code(
        "CRL-U104", "argument-missing", "An argument is missing.", "See the command's --help.", exit: .usage)
    /// More positional arguments than the command takes.
    public static let tooManyArguments = Code(
        "CRL-U105", "too-many-arguments", "Too many arguments.", "See the command's --help.",
        exit: .usage)
    /// A command that lacks its subcommand.
    public static let incompleteCommand = Code(
        "CRL-U106", "incomplete-command", "A subcommand is required.", "Add one of the listed subcommands.",
        exit: .usage)
    /// An input file cannot be opened or read.
    public static let inputUnreadable = Code(
        "CRL-U110", "input-unreadable", "The input cannot be read.", "Check the path and its permissions.",
        exit: .noInput)
    /// An input is larger than the command takes.
    public static let inputTooLarge = Code(
        "CRL-U111", "input-too-large", "The input exceeds this command's size limit.",
        "Use a smaller file.")
    /// The file to import is truncated, or was not written by `carillon export`.
    public static let exportInvalid = Code(
        "CRL-U118", "export-invalid", "The input is not a complete export.",
        "Use a complete file from `carillon export`. Docs/Protocol/Export.md describes the format.", exit: .data)
    /// A CSV file has no usable header or rows.
    public static let badCSV = Code(
        "CRL-U119", "bad-csv", "The file cannot be read as CSV with device tokens.",
        "Nothing was imported. Docs/Migration.md lists the columns.", exit: .data)
    /// A CSV import stopped before the kernel would have killed it, or a node beside it.
    public static let importMemoryShort = Code(
        "CRL-U285", "import-memory-short", "The import stopped because its container is almost out of memory.",
        "Import the whole file again from another machine or container with --url, or raise the memory limit.",
        exit: .temporary)
    /// An output cannot be written.
    public static let outputUnwritable = Code(
        "CRL-U112", "output-unwritable", "The output cannot be written.",
        "Check the path, its permissions and free disk space.", exit: .cannotCreate)

    /// Writing would overwrite an existing file.
    public static let outputExists = Code(
        "CRL-U113", "output-exists", "The file already exists and was not overwritten.",
        "Use the existing file, or choose another directory.", exit: .cannotCreate)

    /// `carillon errors` was asked about a code that does not exist.
    public static let unknownCode = Code(
        "CRL-U120", "unknown-code", "Unknown error code.", "Run carillon errors to list all codes.", exit: .usage)
    /// An internal assumption was violated.
    public static let internalTrouble = Code(
        "CRL-U121", "internal-trouble", "Internal error.",
        "Please report it with the command and its output.", exit: .internalError)
    /// A guarantee that the demo checks did not hold.
    public static let promiseBroken = Code(
        "CRL-U122", "promise-broken", "A guarantee was violated.", "See the output above.", exit: .failed)

    /// The codes of area U: the command line.
    static let usageCodes: [Code] = [
        noSuchCommand, noSuchOption, optionValueMissing, badOptionValue, argumentMissing, tooManyArguments,
        incompleteCommand, inputUnreadable, inputTooLarge, outputUnwritable, outputExists, exportInvalid, unknownCode,
        internalTrouble, promiseBroken, badCSV, importMemoryShort,
    ]
}
