import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

/// How the commands take and show Android devices.
@Suite struct AndroidCommandTests {
    private let token: String = "dQw4w9WgXcQ:APA91b-secret"

    private func fcmToken(_ options: [String]) throws -> FCMToken? {
        let arguments: [String] = ["device", "add", "--app", "a", "--device", "d"] + options
        guard case .run(let invocation) = try Grammar.carillon.parse(arguments, environment: [:]).get() else {
            throw Fault(.internalTrouble)
        }
        return try DeviceCommands.fcmToken(invocation)
    }

    private func texts(_ table: Table) -> [[String]] { table.rows.map { $0.map(\.text) } }

    @Test func aDeviceHasAnFCMTokenOrAPNsTokens() throws {
        #expect(try fcmToken(["--fcm-token", token]) == FCMToken(token))
        for options in [[token, "--start-token", "ab"], [token + "/"], [String(repeating: "a1", count: 32)]] {
            let fault: Fault? = #expect(throws: Fault.self) { try fcmToken(["--fcm-token"] + options) }
            #expect(fault?.description.contains("secret") == false)
        }
    }

    @Test func theListNamesPlatformsOnlyBesideAndroid() {
        let devices: JSONValue = [
            ["user": "ann", "device": "a", "platform": "ios", "os_version": "18.2"],
            ["user": "ann", "device": "b", "platform": "android", "os_version": "16"],
        ]
        let entries: [DeviceList.Entry] = DeviceList(["devices": devices]).devices
        let mixed: Table = DeviceCommands.table(entries)
        #expect(mixed.columns.prefix(4).map(\.header) == ["USER", "DEVICE", "PLATFORM", "OS"])
        #expect(texts(mixed).map { Array($0[2...3]) } == [["ios", "18.2"], ["android", "16"]])
        #expect(DeviceCommands.table([entries[0]]).columns.prefix(3).map(\.header) == ["USER", "DEVICE", "IOS"])
    }

    @Test func theBudgetShowsTheProjectsQuota() {
        let fcm: JSONValue = [
            "per_minute": 6_000, "limit_per_second": 32, "share_per_second": 32, "used_per_second": 10,
            "waiting_requests": 2,
        ]
        let responses: [NodeResponse] = SampleResponses.status { _, _ in
            ["budgets": [["app": "both", "android": fcm], ["app": "ios"]]]
        }
        let rows: [[String]] = texts(BudgetCommand.table(BudgetReport(responses)))
        let android: [[String]] = rows.filter { $0[0].hasSuffix("(FCM)") }.map { Array($0.prefix(7)) }
        #expect(android.count == 4 && rows.count == 12)
        #expect(android.first == ["both (FCM)", "(all)", "100", "fcm_per_minute", "-", "30", "6"])
        #expect(android.last == ["both (FCM)", "n3", "32", "share", "32", "10", "2"])
    }

    @Test func theDemoFindsWhatIsWrongWithAPhone() {
        func fault(ball: JSONValue = 9, ongoing: JSONValue = false, alerts: JSONValue = []) -> String? {
            let shade: JSONValue = [["state": ["ball": ball], "ongoing": ongoing]]
            return AndroidCrowd.fault(of: ["shade": shade, "alerts": alerts], finalBall: 9)
        }
        #expect(fault(alerts: [["alert": "out"], ["alert": "won"]]) == nil)
        #expect(fault(ball: 8) == "shows ball 8 of 9" && fault(ongoing: true) == "has not ended")
        #expect(fault(alerts: [["alert": "out"], ["alert": "out"]]) == "has had an alert twice")
        #expect(AndroidCrowd.fault(of: ["shade": []], finalBall: 9) == "has no card")
    }
}
