import CarillonActivityTypes
import Testing

@testable import CarillonOperations

/// The pure decisions of a registration.
@Suite struct RegistrationRulesTests {
    @Test func onlyATokenThatItsInstanceLacksIsAdded() {
        func decide(_ placement: TokenPlacement, held: UInt32?, isUnowned: Bool = false, isBeingEnded: Bool = false)
            -> RegistrationRules.Decision
        {
            RegistrationRules.decide(
                placement: placement, heldInstance: held, isUnowned: isUnowned, isBeingEnded: isBeingEnded)
        }
        #expect(decide(.join(2), held: nil) == .add)
        #expect(decide(.join(2), held: 1) == .add)
        #expect(decide(.join(2), held: 2) == .renew)
        #expect(decide(.join(2), held: 2, isUnowned: true) == .renew)
        #expect(decide(.wait(.runNotOpen), held: TokenPlacement.noInstance) == .renew)
        #expect(decide(.end, held: TokenPlacement.noInstance) == .add)
        #expect(decide(.join(2), held: 1, isUnowned: true) == .ignore)
        #expect(decide(.join(2), held: nil, isBeingEnded: true) == .ignore)
    }

    @Test func aKnownTokenFollowsItsLatestName() {
        func name(_ user: String, _ device: String) -> DeviceName {
            DeviceName(app: 0, user: Array(user.utf8), device: Array(device.utf8))
        }
        let ann = name("ann", "a")
        let annsNew = name("ann", "b")
        let bob = name("bob", "a")
        let guest = name("", "a")
        func decide(
            _ stored: DeviceName, _ given: DeviceName, hasFormerID: Bool = false, lacksEnd: Bool = false,
            changesHost: Bool = false, isOutdated: Bool = false, nameHasToken: Bool = false
        ) -> KnownTokenRules.Decision {
            KnownTokenRules(
                storedName: stored, name: given, hasFormerID: hasFormerID, lacksEnd: lacksEnd, changesHost: changesHost
            ).decide(isOutdated: isOutdated, nameHasToken: nameHasToken)
        }
        #expect(decide(ann, ann) == .store)
        #expect(decide(ann, ann, isOutdated: true) == .store)
        #expect(decide(ann, ann, lacksEnd: true) == .rejoin)
        #expect(decide(ann, ann, changesHost: true) == .rejoin)
        #expect(decide(guest, ann, isOutdated: true) == .rename(to: ann))
        #expect(decide(ann, annsNew) == .rename(to: annsNew))
        #expect(decide(ann, annsNew, nameHasToken: true) == .store)
        #expect(decide(ann, annsNew, hasFormerID: true, isOutdated: true) == .end)
        #expect(decide(guest, annsNew, hasFormerID: true, nameHasToken: true) == .store)
        #expect(decide(ann, bob, nameHasToken: true) == .transfer(to: bob))
        #expect(decide(ann, bob, isOutdated: true) == .end)
    }
}
