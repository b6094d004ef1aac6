/// Reads the platforms, flags and dates that providers and databases write. Nil means that the value is unclear.
enum CSVValue {
    private static let otherPlatforms: [String] = [
        "android", "amazon", "fire", "huawei", "baidu", "windows", "linux", "mac", "osx", "tv", "watch", "vision",
        "web", "chrome", "safari", "edge", "browser", "desktop", "mail", "sms", "voice", "voip", "gcm", "fcm", "adm",
        "hms", "wns", "inapp", "appletv", "mobileweb", "imac", "google",
    ]
    /// A form factor leaves it to the token to tell.
    private static let formFactors: [String] = ["phone", "smartphone", "tablet", "mobile"]
    private static let applePlatforms: [String] = ["ios", "iphone", "ipad", "ipod", "apn", "apple"]
    private static let ownPlatforms: [String] = applePlatforms + formFactors
    private static let androidPlatforms: [String] = ["android", "gcm", "fcm", "google"]
    private static let otherApplePlatforms: [String] = ["mac", "osx", "tv", "watch", "vision", "safari", "voip"]

    /// Whether the cell is a platform and nothing else, unlike an address that has `mail` in it.
    static func isPlatformName(_ cell: String) -> Bool {
        cell.utf8.count <= 24 && cell.allSatisfy { $0.isLetter || " _-".contains($0) } && isIOS(cell) != nil
    }

    static func usesAPNs(_ platform: String) -> Bool {
        !mentioned(ownPlatforms + otherApplePlatforms, in: platform).isEmpty
    }

    /// Whether an Android platform is more than the name of the service, which iOS apps use too.
    static func namesAndroid(_ platform: String) -> Bool { !mentioned(["android", "google"], in: platform).isEmpty }

    static func isIOS(_ platform: String) -> Bool? {
        let word: String = CSVColumns.normalized(platform)
        if word == "ios" { return true }
        if !mentioned(otherPlatforms, in: platform).isEmpty { return false }
        return ownPlatforms.contains(where: word.hasPrefix) ? true : nil
    }

    /// FCM also serves browsers, televisions and iOS, so a cell that names one of those is not Android.
    static func isAndroid(_ platform: String) -> Bool? {
        if platform.lowercased() == "ios" { return false }
        let names: [String] = mentioned(otherPlatforms + applePlatforms, in: platform)
        return names.isEmpty ? nil : names.allSatisfy(androidPlatforms.contains)
    }

    private static func mentioned(_ names: [String], in platform: String) -> [String] {
        let word: String = CSVColumns.normalized(platform)
        // Short names occur by chance, as "adm" does in "iPad mini".
        let words: [Substring] = platform.lowercased().split { !$0.isLetter } + [word[...]]
        return names.filter { name in name.count > 3 ? word.contains(name) : words.contains { $0.hasPrefix(name) } }
    }

    /// Whether a cell of one of the four status fields lets the device have pushes.
    static func allows(_ text: String, in field: CSVColumns.Field) -> Bool? {
        let isNegated: Bool = field == .optedOut || field == .inactive
        return switch withoutZeroFraction(text).lowercased() {
        case "true", "t", "yes", "y", "1", "on", "all": !isNegated
        case "false", "f", "no", "n", "0", "off", "none": isNegated
        case "subscribed": true
        case "unsubscribed": false
        // Under "opt-out" these describe the opt-out, and elsewhere the device.
        case "enabled", "active": field != .optedOut
        case "disabled", "inactive": field == .optedOut
        default: nil
        }
    }

    /// Data frames write 4001 as `4001.0` once its column has an empty cell.
    static func withoutZeroFraction(_ text: String) -> String {
        guard text.hasSuffix(".0") || text.hasSuffix(",0"), let number = UInt64(text.dropLast(2)) else { return text }
        return String(number) == text.dropLast(2) ? String(number) : text
    }

    /// Reads Unix time in seconds or smaller units, and dates that begin with the year. The default zone is UTC.
    static func seconds(_ text: String) -> Int? {
        if var time = Int(text.prefix { $0 != "." }), time >= 1_000_000_000 {
            while time >= 100_000_000_000 { time /= 1_000 }
            return time
        }
        let zone: Substring = text.dropFirst(11).drop { $0 != "+" && $0 != "-" }
        let parts: [Int] =
            text.dropLast(zone.count).split { !$0.isNumber }.prefix(6).map { Int($0) ?? .max } + [0, 0, 0]
        guard parts.count >= 6, (1971...9999).contains(parts[0]), (1...12).contains(parts[1]),
            parts[2...].allSatisfy({ $0 <= 60 }), text.allSatisfy({ !$0.isLetter || "TZUC".contains($0) }),
            let offset = Int((zone.filter(\.isNumber) + "0000").prefix(4))
        else { return nil }
        // Years that begin in March end with their leap day.
        let year: Int = parts[1] > 2 ? parts[0] : parts[0] - 1
        let month: Int = (parts[1] + 9) % 12
        let leapDays: Int = year / 4 - year / 100 + year / 400
        let dayOfYear: Int = (153 * month + 2) / 5 + parts[2]
        let days: Int = 365 * year + leapDays + dayOfYear - 719_469
        let shift: Int = offset / 100 * 60 + offset % 100
        let minutes: Int = (days * 24 + parts[3]) * 60 + parts[4]
        return (zone.first == "-" ? minutes + shift : minutes - shift) * 60 + parts[5]
    }
}
