internal import Codes
internal import Wire

/// Converts the cells of one row to a device. It undoes what spreadsheets add, and refuses what they have damaged.
struct CSVDevice {
    private static let otherPlatforms: Set<String> = ["android", "amazon", "huawei", "web", "chrome", "email", "sms"]

    let cells: [String]
    let columns: CSVColumns
    /// The kind of the `token` column, unless the row has its own.
    let kind: String?

    /// Nil if the row is for another platform.
    func registration() throws(Fault) -> DeviceRegistration? {
        let width = columns.header.count
        guard width == 0 || cells.dropFirst(width).allSatisfy(\.isEmpty) else {
            let detail = "the row has \(cells.count) columns and the header \(width); quote cells that have a delimiter"
            throw Fault(.malformed, detail)
        }
        if let platform = try text(.platform), Self.otherPlatforms.contains(platform.lowercased()) { return nil }
        var (start, ordinary) = (try token(.startToken), try token(.ordinaryToken))
        if let token = try token(.token) {
            switch CSVColumns.normalized(try text(.kind) ?? kind ?? "") {
            case "start", "pushtostart": start = start ?? token
            case "ordinary", "notification", "alert": ordinary = ordinary ?? token
            default: throw fault(.kind, "must be start or ordinary")
            }
        }
        guard let token = start ?? ordinary else { throw Fault(.badField, "the row has no token", at: "token") }
        return DeviceRegistration(
            user: try identifier(.user) ?? "",
            device: try identifier(.device) ?? "csv-" + String(EventID.mark(of: token.digits), radix: 16),
            osVersion: try text(.osVersion).map(Self.version), language: try text(.language),
            addTopics: Self.list(try text(.topics) ?? ""), startToken: start,
            attributesType: try text(.attributesType) ?? "", ordinaryToken: ordinary, environment: try environment())
    }

    private func environment() throws(Fault) -> TokenEnvironment? {
        guard let word = try text(.environment) else { return nil }
        guard let environment = TokenEnvironment(word: word.lowercased()) else {
            throw fault(.environment, TokenEnvironment.rule + "; to ignore the column, add --column environment=")
        }
        return environment
    }

    private func text(_ field: CSVColumns.Field) throws(Fault) -> String? {
        guard let position = columns.positions[field], position < cells.count else { return nil }
        var text = cells[position]
        // The formula ="007" keeps a spreadsheet from reading a cell as a number.
        if text.hasPrefix("=\""), text.hasSuffix("\"") { text = String(text.dropFirst(2).dropLast()) }
        guard !text.unicodeScalars.contains("\u{FFFD}") else {
            throw fault(field, "is not UTF-8; save the file as CSV UTF-8")
        }
        return ["", "NULL", "null", "\\N", "#N/A", "N/A"].contains(text) ? nil : text
    }

    private func identifier(_ field: CSVColumns.Field) throws(Fault) -> String? {
        guard let text = try text(field) else { return nil }
        guard text.utf8.contains(UInt8(ascii: "+")) else { return text }
        let parts = text.uppercased().split(separator: "E")
        guard parts.count == 2, parts[0].allSatisfy("0123456789.,".contains), Int(parts[1]) != nil else { return text }
        throw fault(field, "is \(text), in scientific notation: " + Self.numberAdvice)
    }

    private static let numberAdvice: String =
        "a spreadsheet read it as a number and lost digits. Export it again with the column formatted as text"

    private func token(_ field: CSVColumns.Field) throws(Fault) -> PushToken? {
        guard let text = try identifier(field) else { return nil }
        // Apps have long logged tokens as <0123abcd 4567…>, and databases print binary columns with a prefix.
        let digits = text.utf8.dropFirst(text.hasPrefix("0x") || text.hasPrefix("\\x") ? 2 : 0)
        guard let token = PushToken(digits.filter { $0 > 0x3E || !" <>'".utf8.contains($0) }) else {
            throw fault(field, "is not an APNs token: expected an even number of hexadecimal digits, at most 512")
        }
        let zero = UInt8(ascii: "0")
        if token.digits.count > 32, token.digits[0] != zero, token.digits.allSatisfy({ $0 <= zero + 9 }),
            token.digits.dropFirst(17).allSatisfy({ $0 == zero })
        {
            throw fault(field, "was rounded: " + Self.numberAdvice)
        }
        return token
    }

    /// Reads `iOS 18.2` and, with a decimal comma, `18,2`.
    private static func version(_ text: String) -> String {
        let system = ["ios", "ipados"].first(where: text.lowercased().hasPrefix) ?? ""
        return String(CSVRow.trimmed(text.dropFirst(system.count)).map { $0 == "," ? "." : $0 })
    }

    /// Reads `a,b`, `a;b`, `a|b`, `["a","b"]` and `{a,b}`.
    private static func list(_ text: String) -> [String] {
        let isArray = text.first == "[" && text.last == "]" || text.first == "{" && text.last == "}"
        let items: String = isArray ? String(text.dropFirst().dropLast()).filter { $0 != "\"" && $0 != "'" } : text
        return items.split { ",;|\n".contains($0) }.map(CSVRow.trimmed).filter { !$0.isEmpty }
    }

    private func fault(_ field: CSVColumns.Field, _ detail: String) -> Fault {
        Fault(.badField, "`\(field.rawValue)` \(detail)", at: field.rawValue)
    }
}
