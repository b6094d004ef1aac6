internal import Codes
internal import Wire

/// Converts the cells of one row to a device. It undoes what spreadsheets add, and refuses what they have damaged.
struct CSVDevice {
    /// What a cell holds. Each is examined once, because the rules ask for it many times.
    private enum Content {
        case nothing, invalid
        case text(String)

        private static let nulls: [String] = ["", "NULL", "null", "\\N", "#N/A", "N/A", "NaN", "<NA>"]

        init(_ cell: String) {
            // The formula ="007" keeps a spreadsheet from reading a cell as a number.
            let isFormula: Bool = cell.hasPrefix("=\"") && cell.hasSuffix("\"")
            let text: String = isFormula ? String(cell.dropFirst(2).dropLast()) : cell
            let isInvalid: Bool = text.utf8.contains { $0 > 0x7F } && text.unicodeScalars.contains("\u{FFFD}")
            self = isInvalid ? .invalid : Self.nulls.contains(text) ? .nothing : .text(text)
        }
    }

    let cells: [String]
    private let contents: [Content]
    let columns: CSVColumns
    /// The kind of the `token` column, unless the row has its own.
    let kind: String?
    private(set) var isAndroid: Bool = false
    /// The fields for APNs tokens that have an FCM token in this row. It counts as the row's `fcm_token`.
    private var strayFields: [CSVColumns.Field] = []

    private static let apnsFields: [CSVColumns.Field] = [.token, .ordinaryToken, .startToken]

    init(cells: [String], columns: CSVColumns, kind: String?) {
        self.cells = cells
        contents = cells.map(Content.init)
        self.columns = columns
        self.kind = kind
        let stated: Bool? = statedAndroid
        strayFields = Self.apnsFields.filter { field in
            // A column of push-to-start tokens says that its rows are iPhones.
            let isShared: Bool = columns.positions[field] == columns.positions[.fcmToken]
            return (field != .startToken || stated == true || isShared) && shape(field) == .fcm
        }
        // An iOS app that uses Firebase has an FCM token beside its APNs tokens.
        isAndroid = fitsHeader && (stated ?? (fcmField != nil && !Self.apnsFields.contains { hasAPNsCell($0) }))
    }

    /// Whether the row's plain token is an iOS device's, and so may be of either kind.
    var needsKind: Bool { !isAndroid && (try? token(.token)) != nil && (try? status())?.isOtherPlatform == false }

    private func hasAPNsCell(_ field: CSVColumns.Field) -> Bool { has(field) && !strayFields.contains(field) }
    private var fcmField: CSVColumns.Field? { has(.fcmToken) ? .fcmToken : strayFields.first }
    private func shape(_ field: CSVColumns.Field) -> TokenShape? { (try? text(field)).flatMap { TokenShape($0) } }

    private var fitsHeader: Bool {
        columns.header.isEmpty || cells.dropFirst(columns.header.count).allSatisfy(\.isEmpty)
    }

    private func has(_ field: CSVColumns.Field) -> Bool { (try? text(field)) != nil }

    func status() throws(Fault) -> CSVStatus {
        guard fitsHeader else {
            let width: Int = columns.header.count
            let detail = "the row has \(cells.count) columns and the header \(width); quote cells that have a delimiter"
            throw Fault(.malformed, detail)
        }
        var unreadable: [Fault] = []
        func passes(_ field: CSVColumns.Field) throws(Fault) -> Bool {
            do { return try field == .platform ? isIOS() : allows(field) } catch {
                if columns.mapped.contains(field) { throw error }
                unreadable.append(error)
                return true
            }
        }
        if !isAndroid, try !passes(.platform) { return CSVStatus(isOtherPlatform: true) }
        guard try passes(.active), try passes(.inactive) else { return CSVStatus(isActive: false) }
        let allowsAlerts: Bool = try passes(.optedIn) ? passes(.optedOut) : false
        return CSVStatus(allowsAlerts: allowsAlerts, unreadable: unreadable)
    }

    /// Nil if the row is to be imported.
    func exclusion(_ status: CSVStatus) throws(Fault) -> CSVExclusion? {
        guard !status.isOtherPlatform else { return .otherPlatform }
        guard status.isActive else { return .optedOut }
        // A Live Update is a notification, and needs the user's permission.
        if isAndroid { return status.allowsAlerts ? nil : .optedOut }
        guard !status.allowsAlerts, try text(.startToken) == nil else { return nil }
        guard try text(.token) != nil, hasAPNsCell(.token), try isStartKind() else { return .optedOut }
        return nil
    }

    func record() throws(Fault) -> CSVRecord {
        var ignored: [Fault] = []
        func trait(_ field: CSVColumns.Field) -> String? {
            do { return try text(field) } catch { ignored.append(error) }
            return nil
        }
        var device: DeviceRegistration = isAndroid ? try androidDevice() : try iOSDevice()
        var version: String? = trait(.osVersion)
        if isAndroid, case .android(let number) = system {
            version = number.isEmpty ? nil : String(decoding: number, as: UTF8.self)
        }
        device.traits = DeviceRegistration(device: device.device, osVersion: version, language: trait(.language)).traits
        // Reading it as a node does lets a dry run show what would be stored.
        let line: DeviceLine
        do throws(WireFault) { line = try DeviceLine(device.line) } catch { throw error.fault }
        device.traits = line.traits
        let time: Int? = if let date = try? text(.updatedAt) { CSVValue.seconds(date) } else { 0 }
        ignored += line.ignored.map(\.fault)
        return CSVRecord(device: device, ignored: ignored, namesAndroid: isAndroid && namesAndroid, updatedAt: time)
    }

    private func iOSDevice() throws(Fault) -> DeviceRegistration {
        var start = try token(.startToken)
        var ordinary = try token(.ordinaryToken)
        if let token = try token(.token) {
            if try isStartKind() { start = start ?? token } else { ordinary = ordinary ?? token }
        }
        guard let first = start ?? ordinary else { throw missingAPNsToken }
        var device: DeviceRegistration = try named(after: first.digits)
        device.startToken = start
        device.ordinaryToken = ordinary
        device.attributesType = try text(.attributesType) ?? ""
        device.environment = try environment()
        return device
    }

    private func androidDevice() throws(Fault) -> DeviceRegistration {
        let field: CSVColumns.Field = try text(.fcmToken) == nil ? strayFields.first ?? .token : .fcmToken
        guard let text = try identifier(field) else { throw Self.noToken }
        guard TokenShape(text) != .expo else { throw fault(field, TokenAdvice.expo) }
        guard let token = FCMToken(text) else { throw fault(field, "is not an FCM token: it " + FCMToken.rule) }
        guard PushToken(text) == nil else {
            guard statedAndroid == true else { throw fault(field, TokenAdvice(field, in: columns).forAPNsToken) }
            throw fault(field, FCMToken.apnsRule + ", but the row says Android")
        }
        var device: DeviceRegistration = try named(after: token.bytes)
        device.fcmToken = token
        return device
    }

    private func named(after token: [UInt8]) throws(Fault) -> DeviceRegistration {
        DeviceRegistration(
            user: try name(.user) ?? "",
            device: try name(.device) ?? "csv-" + String(EventID.mark(of: token), radix: 16),
            addTopics: try list(.topics) ?? [])
    }

    private static var noToken: Fault { Fault(.badField, "the row has no token", at: "token") }

    private var missingAPNsToken: Fault {
        guard let field = fcmField else { return Self.noToken }
        switch shape(field) {
        case .apns: return fault(field, TokenAdvice(field, in: columns).forAPNsToken)
        case .expo: return fault(field, TokenAdvice.expo)
        case .fcm, nil:
            let detail = "the row is an iOS device with only an FCM token; iPhones need an APNs token, so export that"
            return Fault(.badField, detail, at: "token")
        }
    }

    private var system: PhoneSystem? { (try? text(.osVersion)).flatMap { PhoneSystem(osVersion: Array($0.utf8)) } }

    private var namesAndroid: Bool {
        if case .android = system { return true }
        guard let platform = try? text(.platform) else { return false }
        return oneSignalType(platform) == 1 || CSVValue.namesAndroid(platform)
    }

    /// Whether the cells other than the tokens describe an Android device; nil if they do not tell.
    private var statedAndroid: Bool? {
        if let platform = try? text(.platform) {
            if let number = oneSignalType(platform) { return number == 1 }
            if let isAndroid = CSVValue.isAndroid(platform) { return isAndroid }
        }
        if system == .iOS { return false }
        if let kind = try? text(.kind), CSVValue.isAndroid(kind) == true { return true }
        return system == nil || Self.apnsFields.contains { shape($0) == .apns } ? nil : true
    }

    private func oneSignalType(_ platform: String) -> Int? {
        columns.isOneSignal ? Int(CSVValue.withoutZeroFraction(platform)) : nil
    }

    private func isStartKind() throws(Fault) -> Bool {
        switch CSVColumns.normalized(try text(.kind) ?? kind ?? "") {
        case "start", "pushtostart": return true
        case "ordinary", "notification", "alert": return false
        default: throw fault(.kind, "must be start or ordinary")
        }
    }

    private func isIOS() throws(Fault) -> Bool {
        guard let platform = try text(.platform) else { return true }
        if let number = oneSignalType(platform) { return number == 0 }
        guard let isIOS = CSVValue.isIOS(platform) else { throw unknown(.platform, platform, "a name such as ios") }
        return isIOS
    }

    private func allows(_ field: CSVColumns.Field) throws(Fault) -> Bool {
        guard let text = try text(field) else { return true }
        guard let flag = CSVValue.allows(text, in: field) else { throw unknown(field, text, "true or false") }
        return flag
    }

    private func list(_ field: CSVColumns.Field) throws(Fault) -> [String]? {
        guard let text = try text(field) else { return nil }
        guard let items = CSVList.items(text) else { throw unknown(field, text, "a list of names such as a,b") }
        return items
    }

    private func name(_ field: CSVColumns.Field) throws(Fault) -> String? {
        guard let text = try identifier(field) else { return nil }
        let name: String = CSVValue.withoutZeroFraction(text)
        guard name == text || name.count <= 15 else { throw fault(field, "is \(text): " + Self.numberAdvice) }
        return name
    }

    private func environment() throws(Fault) -> TokenEnvironment? {
        guard let word = try text(.environment) else {
            return try text(.platform)?.lowercased().hasSuffix("sandbox") == true ? .sandbox : nil
        }
        let header: String = columns.positions[.environment].flatMap { columns.header.dropFirst($0).first } ?? ""
        guard let environment = UnnamedColumn.environment(word, header: header) else {
            throw fault(.environment, TokenEnvironment.rule + "; to ignore the column, add --column environment=")
        }
        return environment
    }

    private func text(_ field: CSVColumns.Field) throws(Fault) -> String? {
        guard let position = columns.positions[field], position < cells.count else { return nil }
        switch contents[position] {
        case .nothing: return nil
        case .invalid: throw fault(field, "is not UTF-8; save the file as CSV UTF-8")
        case .text(let text): return text
        }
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
        guard !strayFields.contains(field), let text = try identifier(field) else { return nil }
        // Apps have long logged tokens as <0123abcd 4567…>, and databases print binary columns with a prefix.
        let digits = text.utf8.dropFirst(["0x", "\\x", "\\\\x"].first(where: text.hasPrefix)?.count ?? 0)
        guard let token = PushToken(digits.filter { !Self.isDecoration($0) }) else {
            let isSecond: Bool = field != .startToken && columns.positions[.startToken] != nil
            let advice: String = isSecond ? "; to ignore the column, add --column \(field.rawValue)=" : ""
            let mayBeAndroid: Bool = statedAndroid == nil && Self.apnsFields.count { has($0) } == 1
            throw fault(field, TokenAdvice(field, in: columns).forOther(text, mayBeAndroid: mayBeAndroid) + advice)
        }
        let zero = UInt8(ascii: "0")
        if token.digits.count > 32, token.digits[0] != zero, token.digits.allSatisfy({ $0 <= zero + 9 }),
            token.digits.dropFirst(17).allSatisfy({ $0 == zero })
        {
            throw fault(field, "was rounded: " + Self.numberAdvice)
        }
        return token
    }

    private static func isDecoration(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case " ", "<", ">", "'": true
        default: false
        }
    }

    private func unknown(_ field: CSVColumns.Field, _ text: String, _ expected: String) -> Fault {
        fault(field, "is '\(text.prefix(24))', not \(expected); to ignore the column, add --column \(field.rawValue)=")
    }

    private func fault(_ field: CSVColumns.Field, _ detail: String) -> Fault {
        Fault(.badField, "`\(field.rawValue)` \(detail)", at: field.rawValue)
    }
}
