/// The names of the environment variables that override settings.
enum Variables {
    static let prefix = "CARILLON_"

    /// Variables that are not settings but switches for the build and the tests.
    static let exceptions: Set<String> = [
        "CARILLON_BENCHMARKS", "CARILLON_SEED", "CARILLON_UPDATE_DOCS", "CARILLON_BINARY", "CARILLON_FAULTS",
        "CARILLON_FAULT_KEYS", "CARILLON_FAULT_RATE",
    ]

    /// The variable for a key: `delivery.connections` gives `CARILLON_DELIVERY_CONNECTIONS`. Every character other than
    /// a letter or digit becomes `_`.
    static func name(of key: String) -> String {
        prefix + String(decoding: key.utf8.map(variableByte), as: UTF8.self)
    }

    private static func variableByte(_ byte: UInt8) -> UInt8 {
        switch Unicode.Scalar(byte) {
        case "a"..."z": byte - UInt8(ascii: "a") + UInt8(ascii: "A")
        case "A"..."Z", "0"..."9": byte
        default: UInt8(ascii: "_")
        }
    }
}
