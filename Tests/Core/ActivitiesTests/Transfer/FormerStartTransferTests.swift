import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// The starts of earlier runs that lack their token, in exports.
@Suite struct FormerStartTransferTests {
    @Test(arguments: [false, true]) func aLateTokenJoinsNoOtherUsersRunAfterAnImport(erasesNextUser: Bool) throws {
        var source = Stadium(renewAfter: 0, fans: [Stadium.fan("aa", os: "17.2"), Stadium.fan("bb", os: "17.2")])
        for user in ["aa", "bb"] {
            try source.put(#"{"state":{},"run":"\#(user)","users":["\#(user)"],"attributes_type":"Score"}"#)
        }
        if erasesNextUser {
            source.send(
                .devices(DeviceInput(origin: 1, .erase(DeviceName(app: 0, user: Array("bb".utf8), device: [])))))
            source.run()
        }
        let lines = try source.export()
        var target = Stadium(renewAfter: 0, fans: [])
        target.driver.now = source.driver.now.advanced(byMilliseconds: 20_000)
        #expect(try target.restore(lines, resumes: true).created == lines.count)
        let name = Stadium.fan("aa").name
        let input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("0a"), user: name.user,
            device: name.device)
        target.send(.register(input))
        target.run()
        #expect(target.arrived.filter { $0.address == "0a" }.map(\.item.event) == [.end])
    }
}
