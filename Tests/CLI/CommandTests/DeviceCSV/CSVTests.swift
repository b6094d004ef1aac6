import Codes
import Testing
import Wire

@testable import CarillonDeviceCSV
@testable import CarillonImport
@testable import carillon

/// Device tokens in CSV, as spreadsheets and other providers save them. `@`, `%` and `$` stand for tokens.
@Suite struct CSVTests {
    private struct Reading {
        var devices: [DeviceRegistration] = []
        var refused: [Int: String] = [:]
        var ignored: [String] = []
        var skipped: [CSVExclusion: Int] = [:]
        var warning: String?
    }

    private let token = String(repeating: "a1", count: 32)
    private let fcm: String = "dQw4w9WgXcQ:APA91b-" + String(repeating: "x_", count: 60)

    /// Reads one byte at a time, so that every line ending and quote lies at the edge of a chunk.
    private func read(
        _ text: String, _ columns: [String] = [], kind: String? = nil, isPipe: Bool = false, android: Bool = false
    ) throws -> Reading {
        func open() throws -> CSVDeviceReader {
            var bytes = Array(
                text.replacing("@", with: token).replacing("%", with: "b2" + token).replacing("$", with: fcm).utf8)[...]
            let lines = CSVLines { bytes.popFirst().map { [$0] } ?? [] }
            return try CSVDeviceReader(lines, mapping: CSVColumns.mapping(columns), kind: kind)
        }
        let reader = try open()
        if !isPipe { try reader.survey(open()) }
        if !android { reader.skipAndroid() }
        var reading = Reading()
        while let row = try reader.next() {
            let line: Int = row.line
            do {
                let record = try row.record.get()
                if !record.isSuperseded { reading.devices.append(record.device) }
                reading.ignored += record.ignored.map { "\(line) \($0.place)" }
            } catch { reading.refused[line] = error.detail }
        }
        (reading.skipped, reading.warning) = (reader.skipped, reader.columns.warning)
        return reading
    }

    @Test(arguments: [("apns_env", "sandbox"), ("push_environment", "dev"), ("is_sandbox", "t"), ("production", "0")])
    func anEnvironmentIsFoundByItsCells(header: String, cell: String) throws {
        #expect(try read("user,start_token,\(header)\nann,@,\(cell)").devices.map(\.environment) == [.sandbox])
    }

    @Test func theCertainColumnWinsAndSurvivesATypo() throws {
        let rows = ["prod", "dev", "sandbx"].enumerated().map {
            "u\($0),\(String(repeating: "a\($0)", count: 32)),dev,\($1)"
        }
        let file = try read("user,start_token,app_env,apns_env\n" + rows.joined(separator: "\n"))
        #expect(file.warning == nil && file.devices.map(\.environment) == [.production, .sandbox])
    }

    @Test func aPrefixedStartTokenIsReadAsOne() throws {
        let expected = try read("user_id,push_token,start_token\nann,%,@").devices
        #expect(
            try read("user_id,push_token,la_push_to_start_token\nann,%,@").devices == expected && expected.count == 1)
    }

    @Test(arguments: [("app_env", "dev", "environment"), ("is_revoked", "1", "inactive"), ("g", "$", "fcm_token")])
    func aDoubtfulColumnIsNamedWithItsOption(header: String, cell: String, field: String) throws {
        let text = "user,start_token,\(header)\nann,@,\(cell)"
        #expect(try read(text).warning?.contains("--column \(field)=\(header)") == true)
        #expect(try read(text, ["\(field)="]).warning == nil)
    }

    @Test(arguments: [
        "user,device,start_token,os_version\n007,d,@,18.2",
        "\u{FEFF}\"User ID\";\"Device ID\";\"Push-to-Start Token\";iOS Version\r\n\"007\";d;\"@\";18,2\r\n;;;\r\n",
        "sep=\t\rDevices, all\r\rexternal_id\tdeviceId\tstartToken\tdevice_os\r=\"007\"\t d \t<@>\tiOS 18.2\r",
        "note,user,device,token,kind,os_version,os\n\"a\n\"\"b\"\"\",007,d,@,start,18.2,iOS\n,u,d,x:y,,,Android\n",
    ])
    func dialectsGiveTheSameDevice(text: String) throws {
        let file = try read(text)
        #expect(file.devices == [.init(user: "007", device: "d", osVersion: "18.2", startToken: PushToken(token))])
        #expect(file.refused.isEmpty)
    }

    @Test func badLinesAreNamedAndTheOthersKept() throws {
        let rounded: String = "123456789012345" + String(repeating: "0", count: 49)
        let file = try read(
            "user,start_token\r\na,1.23E+63\r\n\"b,@\r\nc,@\r\n\"d\",%\r\n1.2E+11,@\r\ne,@,x\r\nf,\r\ng,\(rounded)")
        #expect(file.devices.map(\.user) == ["c", "d"])
        let reasons = [2: "scientific", 3: "quote", 6: "scientific", 7: "3 columns", 8: "no token", 9: "rounded"]
        #expect(file.refused.keys.sorted() == reasons.keys.sorted())
        for (line, reason) in reasons { #expect(file.refused[line]?.contains(reason) == true, "line \(line)") }
    }

    @Test(arguments: ["a,d,@\nb,d,@", "a,d,@\na,d,%", ",d,@\na,d,@"]) func conflictsNameEachOther(rows: String) throws {
        let file = try read("user,device,start_token\n" + rows)
        #expect(file.devices.isEmpty && file.refused.mapValues { $0.prefix(6) } == [2: "line 3", 3: "line 2"])
        let pipe = try read("user,device,start_token\n" + rows, isPipe: true)
        #expect(pipe.devices.count == 1 && pipe.refused.mapValues { $0.prefix(6) } == [3: "line 2"])
    }

    @Test func repeatedRowsAndOtherTypesAreNoConflict() throws {
        let file = try read("user,device,start_token,attributes_type\na,d,@,A\na,d,@,A\na,d,%,B\na,e,@,A")
        #expect(file.devices.count == 3 && file.refused.isEmpty && file.ignored == ["5 token"])
    }

    @Test(arguments: ["old,d,@,2026-01-05", "new,d,%,2026-01-05"]) func theNewestRowWins(old: String) throws {
        for rows in ["\(old)\nnew,d,@,2026-12-01", "new,d,@,2026-12-01\n\(old)"] {
            let file = try read("user,device,start_token,updated_at\n" + rows)
            #expect(file.devices == [.init(user: "new", device: "d", startToken: PushToken(token))])
            #expect(file.refused.isEmpty && file.ignored.count == 1)
        }
    }

    @Test func anUnreadableDateDecidesNothing() throws {
        let file = try read("user,start_token,updated_at\na,@,2026-01-05\nb,@,12/11/2026\na,@,2026-02-05")
        #expect(file.refused.keys.sorted() == [2, 3, 4])
    }

    @Test func datesAreComparedInUTCAndNeverGuessed() {
        let dates = ["1767571200000", "2026-01-05", "2026-01-05T05:30:00.123+05:30", "2026-01-04 16:00:00-08"]
        for date in dates { #expect(CSVValue.seconds(date) == 1_767_571_200, "\(date)") }
        for date in ["01/05/2026", "46027", "2026-01-05 1:00 PM"] { #expect(CSVValue.seconds(date) == nil) }
    }

    @Test(arguments: [
        "external_user_id,identifier,device_type,invalid_identifier\na,@,0,f\nb,%,7,f\nc,%,0,t\nd,x,11,f",
        "User.UserId,Address,ChannelType,OptOut\na,@,APNS,NONE\nb,%,APNS_VOIP,NONE\nc,%,APNS,ALL\nd,x,GCM,NONE",
        "identity,token,platform,opt_in\na,@,iPadOS,TRUE\nb,%,macOS,1\nc,%,iOSPush,0\nd,%,Apple TV,",
    ])
    func otherPlatformsAndOptOutsAreCounted(text: String) throws {
        let file = try read(text, kind: "ordinary")
        #expect(file.devices.map(\.user) == ["a"] && file.refused.isEmpty)
        #expect(file.skipped == [.otherPlatform: 2, .optedOut: 1])
    }

    @Test func shortPlatformNamesMatchOnlyAtTheStartOfAWord() {
        for name in ["iPad mini", "iPadMini6", "iPod touch"] { #expect(CSVValue.isIOS(name) == true, "\(name)") }
        for name in ["ADM", "tvOS", "AppleTV", "OS X", "iOS web"] { #expect(CSVValue.isIOS(name) == false, "\(name)") }
    }

    @Test(arguments: [
        ("push_enabled", "Disabled"), ("opt_in", "0"), ("subscribed", "unsubscribed"), ("opt_out", "unsubscribed"),
    ])
    func anAlertOptOutKeepsTheStartToken(header: String, value: String) throws {
        let file = try read("device,start_token,token,active,\(header)\nd,@,%,1,\(value)\ne,e1,,0,\nf,,,1,\(value)")
        #expect(file.devices == [.init(device: "d", startToken: PushToken(token))] && file.skipped == [.optedOut: 2])
        #expect(try read("device,token,\(header)\nd,@,\(value)", kind: "start").devices == file.devices)
    }

    @Test func anOptOutBeatsOnlyOlderRowsOfItsUser() throws {
        let rows: String = "user,start_token,token,active,opt_in,updated_at\na,@,%,1,1,2026-02-05\n"
        #expect(try read(rows + "a,@,,0,1,2026-12-01").devices.isEmpty)
        #expect(try read(rows + "a,@,%,1,0,2026-12-01").devices.map(\.ordinaryToken) == [nil, nil])
        #expect(try read(rows + "a,@,%,0,1,2026-02-05").refused[2]?.hasPrefix("line 3") == true)
        for row in ["former,@,%,0,1,2026-12-01", "a,@,%,0,1,2026-01-01"] {
            let file = try read(rows + row)
            #expect(file.devices.map(\.user) == ["a"] && file.ignored.isEmpty)
        }
    }

    @Test func aReplacedTokenLeavesTheRestOfItsRow() throws {
        let rows: String = "user,device,start_token,token,topics,os_version,updated_at\na,d,,0b,,18,2026-12-01\n"
        let file = try read(rows + "a,d,@,0a,x,17,2026-01-05\na,d,,0c,y,17,2026-01-04\nformer,d,%,0b,z,,2026-01-03")
        try #require(file.devices.count == 3)
        #expect(file.devices[1] == .init(user: "a", device: "d", addTopics: ["x"], startToken: PushToken(token)))
        #expect(file.devices[2] == .init(user: "a", device: "d", addTopics: ["y"]))
        #expect(file.ignored == ["3 token", "4 token", "5 token"])
    }

    @Test func unknownPlatformsAndFlagsAreRefusedOnlyInNamedColumns() throws {
        let text: String = "start_token,platform,subscribed\n@,APNS_SANDBOX,\n%,0,\n%,ios,maybe\n%,ios,2026-01-05"
        let named = try read(text, ["platform=platform", "opted_in=subscribed"])
        #expect(named.devices.map(\.environment) == [.sandbox] && named.refused.keys.sorted() == [3, 4, 5])
        let guessed = try read(text)
        #expect(guessed.devices.count == 4 && guessed.ignored == ["3 platform", "4 opted_in"])
    }

    @Test func guessedHeadersDoNotCostTheFile() throws {
        let file = try read("start_token,channel_type,device_type,updated_at,updated_at\n@,push,ios\n%,push,android")
        #expect(file.devices.count == 1 && file.ignored.isEmpty && file.skipped == [.otherPlatform: 1])
    }

    @Test func listsAreReadByTheirOwnSyntax() {
        for text in [#"["a\/1","k\u00f6,'n",7]"#, #"{a/1,"kö,'n",NULL,7}"#, #"('a/1', 'kö,\'n', 7)"#] {
            #expect(CSVList.items(text) == ["a/1", "kö,'n", "7"], "\(text)")
        }
        #expect(CSVList.items("[de] a; b|c,") == ["[de] a", "b", "c"])
        for text in [#"{"a":"b"}"#, #"["a","b"#, "[[1]]", "{{a}}"] { #expect(CSVList.items(text) == nil, "\(text)") }
    }

    @Test func usersAreNotLostSilently() throws {
        let file = try read("user,start_token\n4001.0,@\n9007199254740992.0,%")
        #expect(file.devices.map(\.user) == ["4001"] && file.refused[3] != nil && file.warning == nil)
        #expect(try read("Customer No,start_token\nc,@").warning?.contains("--column user=") == true)
        #expect(try read("Customer No,start_token\nc,@", ["user="]).warning == nil)
    }

    @Test func onlyDescriptiveCellsAreLeftOut() throws {
        let file = try read(
            "device,start_token,token,topics,os_version,language\nd,@,,,unknown,?\ne,%,x:APA91\nf,%,,[a")
        #expect(file.devices == [.init(device: "d", startToken: PushToken(token))])
        #expect(file.ignored == ["2 os_version", "2 language"] && file.refused.keys.sorted() == [3, 4])
        #expect(file.refused[3]?.hasSuffix("--column token=") == true)
    }

    @Test func columnsAreMappedByHeaderOrNumber() throws {
        let named = try read("Kunde;Wert\nann;@", ["user=Kunde", "ordinary_token=Wert"]).devices
        #expect(named.map(\.user) == ["ann"] && named.map(\.ordinaryToken) == [PushToken(token)])
        #expect(try read("ann;@", ["user=1", "ordinary_token=2"]).devices == named)
        #expect(try read("user,device_token\nann,@", kind: "ordinary").devices == named)
    }

    @Test(arguments: [
        "user,device,fcm_token,os_version\na,d,$,14", "user,device,Registration Token,os_version\na,d,$,Android 14",
        "user,device,installation_id,os_version\na,d,$,14", "user,device,fid,start_token,os_version\na,d,$,,14",
        "user,device,token,platform,os_version\na,d,$,Android,14", "user,device,token,kind,os_version\na,d,$,fcm,14",
        "external_id,player_id,identifier,device_type,device_os\na,d,$,1,14",
        "user,device,Address,ChannelType,os_version,environment\na,d,$,GCM,14,debug",
    ])
    func androidRowsNeedNoKind(text: String) throws {
        var device = DeviceRegistration(user: "a", device: "d", osVersion: "14")
        device.fcmToken = FCMToken(fcm)
        let file = try read(text, android: true)
        #expect(file.devices == [device] && file.refused.isEmpty)
        #expect(try read(text).skipped == [.otherPlatform: 1])
    }

    @Test func aMixedFileKeepsItsPlatformsApart() throws {
        let rows: [String] = [
            "user,token,fcm_token,platform,opt_in", "a,@,$1,iOS,", "b,$2,,FCM,", "c,%,$3,,", "d,$4,,Android TV,",
            "e,$5,,android,0", "f,x,,android,", "g,%,,android,", "h,,,android,", "i,$6,,fcm_web,",
        ]
        let file = try read(rows.joined(separator: "\n"), kind: "start", android: true)
        #expect(file.devices.map { "\($0.user) \($0.fcmToken != nil)" } == ["a false", "b true", "c false"])
        #expect(file.refused.keys.sorted() == [7, 8, 9] && file.skipped == [.otherPlatform: 2, .optedOut: 1])
        let iOSOnly = try read(rows.joined(separator: "\n"), kind: "start")
        #expect(iOSOnly.devices.count == 2 && iOSOnly.refused.isEmpty && iOSOnly.skipped == [.otherPlatform: 7])
        #expect(throws: Fault.self) { try read(rows.joined(separator: "\n"), android: true) }
    }

    @Test func androidRowsConflictOnlyWithEachOther() throws {
        let rows: String = "user,device,start_token,fcm_token,topics,updated_at\na,d,@,,,2026-01-01\n"
        let file = try read(rows + "a,d,,$1,x,2026-01-02\na,d,,$2,,2026-01-03\nb,d,,$3\nc,d,,$3", android: true)
        #expect(file.devices.map(\.fcmToken) == [nil, FCMToken(fcm + "2")])
        #expect(file.ignored == ["3 token"] && file.refused.keys.sorted() == [5, 6])
    }

    @Test func aHeaderIsNotAnFCMTokenAndADeviceIDStaysOne() throws {
        for text in ["user,registration_token\na,$", "a,$"] {
            #expect(try read(text, ["user=1", "fcm_token=2"], android: true).devices.map(\.user) == ["a"])
        }
        let parse = try read("installation_id,start_token,platform\n\(fcm.prefix(22)),@,ios", android: true)
        #expect(parse.devices == [.init(device: String(fcm.prefix(22)), startToken: PushToken(token))])
    }

    private func platforms(_ file: Reading) -> [String] {
        file.devices.map { "\($0.user) \($0.fcmToken == nil ? "ios" : "android")" }
    }

    /// The values of the `--column` options that a message recommends.
    private func advice(in message: String?) -> [String] {
        let words: [Substring] = (message ?? "").split(separator: " ")
        return zip(words, words.dropFirst()).filter { $0.0 == "--column" }.map { $0.1.filter { !".,".contains($0) } }
    }

    @Test(arguments: [
        "User ID;Push Token;Type;Type (humanized)\na;@;1;iOS\nb;$;3;Android\nc;%;10;Safari\nd;%ff;7;OS X",
        "user_id,token,platform\na,@,apple\nb,$,google\nc,%,macOS\nd,$2,Google Chrome",
        "user_id,registration_id,name,type\na,@,iPhone,ios\nb,$,Pixel,android\nc,$1,,web\nd,$2,,web",
        "user_id,token,email,System\na,@,a.mail.org,iOS\nb,$,b.mail.org,Android\nc,%,,Safari\nd,$2,,Chrome",
    ])
    func thePlatformColumnIsFoundByItsCells(text: String) throws {
        let file = try read(text, kind: "ordinary", android: true)
        #expect(platforms(file) == ["a ios", "b android"] && file.refused.isEmpty)
        #expect(file.skipped == [.otherPlatform: 2])
    }

    @Test(arguments: ["signed_up_on\na,@,ios\nb,%,web", "login\na,@,apple\nb,%,google", "type\na,@,1\nb,%,2"])
    func otherColumnsAreNotTakenForThePlatform(rest: String) throws {
        let file = try read("user,start_token," + rest, android: true)
        #expect(platforms(file) == ["a ios", "b ios"] && file.ignored.isEmpty)
    }

    @Test(arguments: [19, 300]) func aRareOtherPlatformInAnotherColumnSkipsNoPhone(count: Int) throws {
        let rows = (0...count).map { "u\($0),@\(1_000 + $0),\($0 < count ? "ios" : "web")" }
        let file = try read((["user,start_token,signup_source"] + rows).joined(separator: "\n"), android: true)
        #expect(platforms(file).count == count + 1 && file.skipped.isEmpty)
    }

    @Test(arguments: ["token", "registration_id", "notification_token"]) func fcmTokensAreKnownByTheirLook(
        header: String
    )
        throws
    {
        #expect(platforms(try read("user_id,\(header)\nb,$", android: true)) == ["b android"])
        let mixed = try read("user_id,\(header)\na,@\nb,$", kind: "ordinary", android: true)
        #expect(platforms(mixed) == ["a ios", "b android"] && mixed.devices[0].ordinaryToken == PushToken(token))
    }

    @Test(arguments: [
        ("user,fcmToken,platform\na,$,ios", []), ("user,token,os_version\na,$,iOS 18.2", []),
        ("user,registration_id,type\na,$,ios", ["fcm_token=registration_id"]), ("user,start_token\na,$", []),
    ])
    func anIPhoneWithOnlyAnFCMTokenIsRefused(text: String, columns: [String]) throws {
        let file = try read(text, columns, android: true)
        #expect(file.devices.isEmpty && file.refused[2]?.contains("iPhones need an APNs token") == true)
    }

    @Test(arguments: ["token,platform\n#,android", "token,platform\n#,ios", "token\n#", "fcm_token,os\n#,ios"])
    func anExpoTokenIsNamed(text: String) throws {
        let file = try read(text.replacing("#", with: "ExponentPushToken[xxxxxxxxxxxxxxxxxxxxxx]"), android: true)
        #expect(file.refused[2]?.contains("export the native token") == true)
    }

    @Test(arguments: ["start_token\na,@\nb,$", "fcm_token\na,@\nb,$", "fcm_token,os\na,@,ios\nb,$,android"])
    func theAdviceForARowWorks(rest: String) throws {
        let refused: [Int: String] = try read("user," + rest, android: true).refused
        let file = try read("user," + rest, advice(in: refused.values.first), android: true)
        #expect(refused.count == 1 && platforms(file) == ["a ios", "b android"])
    }

    @Test(arguments: ["user,Wert\na,@\nb,$", "Title\nuser,Wert\nb,$\na,@", "a,@\nb,$"])
    func theAdviceForAnUnknownHeaderWorks(text: String) throws {
        let fault: Fault? = #expect(throws: Fault.self) { try read(text) }
        let file = try read(text, advice(in: fault?.detail) + ["user=1"], kind: "ordinary", android: true)
        #expect(platforms(file).sorted() == ["a ios", "b android"])
    }

    @Test func onlyARefusedFCMTokenMeansThatTheAppLacksAndroid() {
        var result = BulkResult()
        result.refuse(line: 1, Fault(.notAllowed, at: "user"))
        #expect(!CSVBatch.refusesAndroid(result))
        result.refuse(line: 2, Fault(.badField, "the app does not send to Android", at: "fcm_token"))
        #expect(CSVBatch.refusesAndroid(result))
    }

    @Test(arguments: ["", "user,token\na,@", "start_token,start_token\n@,@", "a,@", "user,value\na,@"])
    func anAmbiguousFileIsRefusedWhole(text: String) {
        #expect(throws: Fault.self) { try read(text) }
    }
}
