package import Codes

/// Which column of a CSV file holds which field of a device.
package struct CSVColumns {
    package enum Field: String, CaseIterable {
        case user, device, token, kind, language, topics, platform, environment, active, inactive
        case startToken = "start_token", ordinaryToken = "ordinary_token", fcmToken = "fcm_token"
        case attributesType = "attributes_type", osVersion = "os_version"
        case optedIn = "opted_in", optedOut = "opted_out", updatedAt = "updated_at"

        /// Other header names, normalized, with the preferred ones first.
        fileprivate var aliases: [String] {
            switch self {
            case .user: ["externaluserid", "externalid", "userid", "nameduserid", "nameduser", "customerid", "uid"]
            case .device: ["deviceid", "installationid", "subscriptionid", "playerid", "endpointid", "idfv"]
            case .token: ["devicetoken", "pushtoken", "apnstoken", "apnsdevicetoken", "pushaddress", "identifier"]
            case .kind: ["tokenkind", "tokentype"]
            case .language: ["lang", "locale", "localeidentifier", "demographiclocale"]
            case .environment: ["apnsenvironment", "apsenvironment"]
            case .topics: ["topic"]
            case .platform: ["devicetype", "os", "osname", "deviceplatform", "channeltype"]
            case .startToken: ["pushtostarttoken", "pushtostart", "liveactivitypushtostarttoken"]
            case .ordinaryToken: ["notificationtoken"]
            case .fcmToken:
                [
                    "fcmregistrationtoken", "registrationtoken", "firebasetoken", "gcmtoken", "androidtoken",
                    "androidpushtoken", "fcmregistrationid", "gcmregistrationid", "firebaseinstallationid", "fid",
                ]
            case .attributesType: ["activitytype", "activityattributes"]
            case .osVersion: ["iosversion", "deviceos", "systemversion", "demographicplatformversion"]
            case .optedIn: ["optin", "subscribed", "pushenabled"]
            case .active: ["enabled", "isactive", "endpointstatus"]
            case .optedOut: ["optout", "unsubscribed", "invalididentifier"]
            case .inactive: ["disabled", "uninstalled", "deleted"]
            case .updatedAt: ["lastactive", "lastseen", "lastseenat", "lastregistration", "effectivedate"]
            }
        }
    }

    /// The values of `--column`: a header name or a column number for each field. An empty one ignores the field.
    package typealias Mapping = [Field: String]

    private(set) var positions: [Field: Int] = [:]
    /// Why this header cannot be used.
    private(set) var problem: String?
    /// Empty if the file has no header.
    let header: [String]
    /// Whether platforms are numbered as by OneSignal. Elsewhere a number may mean anything.
    let isOneSignal: Bool
    /// The fields that `--column` names. The others are guessed from the header.
    let mapped: Set<Field>

    /// Warnings about columns that are not read, but may decide delivery.
    private var doubts: [(field: Field, text: String)] = []

    private var tokenPositions: [Int] {
        [Field.token, .startToken, .ordinaryToken, .fcmToken].compactMap { positions[$0] }
    }
    var hasToken: Bool { !tokenPositions.isEmpty }
    /// Whether `--column fcm_token=` asks for iOS devices only.
    var ignoresAndroid: Bool { mapped.contains(.fcmToken) && positions[.fcmToken] == nil }

    init(header: [String], _ mapping: Mapping) {
        self.header = header
        let names = header.map(Self.normalized)
        isOneSignal = names.contains("devicetype") && names.contains("identifier")
        mapped = Set(mapping.keys)
        for field in Field.allCases {
            guard let name = mapping[field], !name.isEmpty else { continue }
            positions[field] = Int(name).map { $0 - 1 } ?? find(Self.normalized(name), in: names, for: field)
            if positions[field] == nil { problem = "the header has no column '\(name)' for --column \(field.rawValue)" }
        }
        let free = names.enumerated().map { positions.values.contains($0.offset) ? "" : $0.element }
        for field in Field.allCases where mapping[field] == nil {
            // Beside an ID column, "User" and "Device" are display names.
            let own = [Self.normalized(field.rawValue)]
            var candidates = field == .user || field == .device ? field.aliases + own : own + field.aliases
            if field == .user { candidates += ["useruserid", "appuserid", "customeruserid", "identity"] }
            // Only in Pinpoint's export is an address a token.
            if field == .token, names.contains("channeltype") { candidates.append("address") }
            guard let name = candidates.first(where: free.contains) else { continue }
            // Joined tables repeat these headers, and a file can be imported without them.
            let isDispensable: Bool = [.active, .inactive, .optedIn, .optedOut, .updatedAt, .fcmToken].contains(field)
            if isDispensable, free.firstIndex(of: name) != free.lastIndex(of: name) { continue }
            positions[field] = find(name, in: free, for: field)
        }
        if !hasToken, mapping[.startToken] == nil {
            positions[.startToken] = free.firstIndex(where: UnnamedColumn.namesStartTokens)
        }
        // Beside another token column, this is the ID of the row.
        if !hasToken, mapping[.token] == nil { positions[.token] = find("registrationid", in: free, for: .token) }
        takeInstallationID(among: free)
    }

    /// Reads or warns of the other columns that decide delivery. `hasKind` says that the user has named the tokens'
    /// kind.
    mutating func judgeUnnamed(in sample: [[String]], hasKind: Bool) {
        for position in header.indices where !positions.values.contains(position) {
            let cells: [String] = sample.compactMap { $0.dropFirst(position).first }
            guard let (field, isCertain) = UnnamedColumn(header: header[position], cells: cells).field,
                !mapped.contains(field), positions[field] == nil
            else { continue }
            if isCertain, !(hasKind && field == .startToken) {
                positions[field] = position
            } else {
                let text: String =
                    "Warning: the column '\(header[position])' is ignored, but may decide delivery. Read it with "
                    + "\(option(reading: position, as: field)), or confirm with --column \(field.rawValue)=."
                doubts.append((field, text))
            }
        }
        doubts = doubts.filter { positions[$0.field] == nil }
    }

    /// Looks for the platforms in the first rows, if no header names them.
    mutating func findPlatform(in sample: [[String]]) {
        guard !mapped.contains(.platform), positions[.platform] == nil else { return }
        let width: Int = header.isEmpty ? sample.first?.count ?? 0 : header.count
        let candidates: [(position: Int, header: String)] = (0..<width).filter { !positions.values.contains($0) }
            .map { ($0, header.isEmpty ? "" : Self.normalized(header[$0])) }
        positions[.platform] = PlatformColumn(sample: sample, tokenPositions: tokenPositions).best(among: candidates)
    }

    /// The option that reads the column at `position` as `field`.
    func option(reading position: Int, as field: Field) -> String {
        let name: String = position < header.count ? Self.normalized(header[position]) : ""
        let isUsable: Bool = name.contains(where: \.isLetter) && header.count { Self.normalized($0) == name } == 1
        return "--column \(field.rawValue)=\(isUsable ? ShellWord.quoted(header[position]) : String(position + 1))"
    }

    /// Other providers give this header to their device IDs. It is Firebase's only if Android rows have no other token.
    private mutating func takeInstallationID(among names: [String]) {
        guard let position = names.firstIndex(of: "installationid") else { return }
        guard !mapped.contains(.fcmToken), positions[.fcmToken] == nil, positions[.token] == nil else { return }
        let isDevice: Bool = positions[.device] == position
        guard !hasToken || !isDevice && positions[.platform] != nil else { return }
        positions[.fcmToken] = position
        guard isDevice else { return }
        positions[.device] = (Field.device.aliases + ["device"]).compactMap(names.firstIndex).first { $0 != position }
    }

    private mutating func find(_ name: String, in names: [String], for field: Field) -> Int? {
        guard let first = names.firstIndex(of: name), let last = names.lastIndex(of: name) else { return nil }
        if first != last {
            problem =
                "columns \(first + 1) and \(last + 1) are both named '\(header[first])'; choose one with "
                + "--column \(field.rawValue)=\(first + 1)"
        }
        return first
    }

    /// The columns that are read and those that are not, for the user to check.
    package var summary: String {
        let used: [String] = positions.sorted { $0.value < $1.value }.map { field, position in
            "\(field.rawValue)=\(position < header.count ? header[position] : String(position + 1))"
        }
        let rest = header.indices.filter { !positions.values.contains($0) && !header[$0].isEmpty }.map { header[$0] }
        return "Columns: \(used.joined(separator: ", "))."
            + (rest.isEmpty ? "" : " Ignored: \(rest.joined(separator: ", ")).")
    }

    package var warning: String? {
        let lines: [String] = [userWarning].compactMap(\.self) + doubts.map(\.text)
        return lines.isEmpty ? nil : lines.joined(separator: " ")
    }

    private var userWarning: String? {
        guard !mapped.contains(.user), positions[.user] == nil else { return nil }
        return "Warning: found no user column, so starts by user will not reach these devices. "
            + "Name it with --column user=HEADER, or confirm with --column user=."
    }

    package static func mapping(_ options: [String]) throws(Fault) -> Mapping {
        var mapping: Mapping = [:]
        for option in options {
            let sides = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            let field = Field.allCases.first { normalized($0.rawValue) == normalized(sides[0]) }
            guard sides.count == 2, let field, Int(sides[1]) ?? 1 > 0 else {
                let fields = Field.allCases.map(\.rawValue).joined(separator: ", ")
                let detail = "expected FIELD=HEADER or FIELD=NUMBER, counted from 1; the fields are \(fields)"
                throw Fault(.badOptionValue, detail, at: "--column")
            }
            mapping[field] = sides[1]
        }
        return mapping
    }

    static func normalized(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}
