import Testing
import Wire

@testable import CarillonGateway

@Suite struct AccessControlTests {
    private func access(insecure: Bool = false) -> AccessControl {
        AccessControl(
            producers: [
                "scores": .init(
                    apps: ["cricket"], prefixes: ["match/", "final"], devices: ["fan-"], starts: ["fan-1"]),
                "all": .init(apps: ["*"], prefixes: [""], devices: [], starts: []),
            ], admins: ["ops": .init(apps: ["cricket"], prefixes: [""], devices: [""], starts: [""])],
            insecure: insecure)
    }

    @Test(arguments: [
        (Role.producer, [Right.speak, .publish]), (.reader, [.speak, .inspect]),
        (.admin, Right.allCases),
    ])
    func eachRoleHasItsRights(role: Role, rights: [Right]) {
        #expect(Right.allCases.filter(role.has) == rights)
    }

    @Test(arguments: [
        ("scores", Role?.some(.producer), "cricket", "match/1", true),
        ("scores", .producer, "cricket", "final", true),
        ("scores", .producer, "cricket", "match", false),
        ("scores", .producer, "cricket", "Match/1", false),
        ("scores", .producer, "rugby", "match/1", false),
        ("scores", .admin, "cricket", "match/1", false),
        ("all", .producer, "rugby", "anything", true),
        ("nobody", .producer, "cricket", "match/1", false),
        ("ops", .admin, "cricket", "other", true),
        ("ops", .admin, "rugby", "other", false),
        ("ops", .producer, "cricket", "other", false),
        ("scores", nil, "cricket", "match/1", false),
        ("ops", .reader, "cricket", "other", false),
    ])
    func grantsHoldForTheirRoleAppAndNames(
        user: String, role: Role?, app: String, name: String, isAllowed: Bool
    ) {
        let access = self.access()
        #expect(access.allows(user: user, role: role, app: app, name: Array(name.utf8)[...]) == isAllowed)
    }

    @Test(arguments: [
        ("scores", Role?.some(.producer), "cricket", "fan-7", true),
        ("scores", .producer, "cricket", "alice", false),
        ("scores", .producer, "cricket", "", false),
        ("scores", .producer, "rugby", "fan-7", false),
        ("all", .producer, "cricket", "alice", false),
        ("ops", .admin, "cricket", "", true),
        ("ops", nil, "cricket", "alice", false),
    ])
    func tokensOfDevicesNeedARightOfTheirOwn(
        user: String, role: Role?, app: String, owner: String, isAllowed: Bool
    ) {
        let access = self.access()
        #expect(access.allows(user: user, role: role, app: app, devicesOf: Array(owner.utf8)) == isAllowed)
    }

    @Test func startsNeedARightOfTheirOwn() {
        let access = self.access()
        func mayStart(_ user: String, _ role: Role?, _ owner: String) -> Bool {
            access.allows(user: user, role: role, app: "cricket", startsFor: Array(owner.utf8))
        }
        #expect(mayStart("scores", .producer, "fan-17") && !mayStart("scores", .producer, "fan-7"))
        #expect(!mayStart("all", .producer, "fan-17") && mayStart("ops", .admin, ""))
        #expect(access.allowsForwarded(user: "scores", app: "cricket", startsFor: Array("fan-17".utf8)))
        #expect(!access.allowsForwarded(user: "scores", app: "cricket", startsFor: Array("alice".utf8)))
    }

    /// A forwarded request says who asks, not in which role.
    @Test func otherNodesCallersHaveTheRightsOfTheirName() {
        let access = self.access()
        func mayUse(_ user: String, _ app: String, _ name: String) -> Bool {
            access.allowsForwarded(user: user, app: app, name: Array(name.utf8)[...])
        }
        #expect(mayUse("scores", "cricket", "match/1") && !mayUse("scores", "rugby", "match/1"))
        #expect(!mayUse("scores", "cricket", "other"))
        #expect(mayUse("ops", "cricket", "other") && !mayUse("nobody", "cricket", "match/1"))
        #expect(access.isAdmin(forwarded: "ops") && !access.isAdmin(forwarded: "scores"))
    }

    @Test func withoutAuthenticationEverybodyMay() {
        let access = self.access(insecure: true)
        #expect(access.allows(user: "", role: .admin, app: "any", name: Array("x".utf8)[...]))
    }
}
