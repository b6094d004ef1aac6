import CarillonActivityTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCards

/// Which record holds a phone's card. A name is written as `user/device`.
@Suite struct HolderTests {
    struct Registry: Sessions {
        var registered: [DeviceName] = []
        var signedOut: [DeviceName] = []

        func hasStartToken(_ name: DeviceName) -> Bool { registered.contains(name) }
        func hasEndedCards(of name: DeviceName, since time: WallTime) -> Bool { signedOut.contains(name) }
    }

    let showing = CardRules.showing.sent
    let moved = CardRules.showing.with { $0.apply(.movedAway) }.sent
    let swiped = CardRules.showing.with { $0.apply(.reportedClosed(.dismissed)) }.sent
    let renewed = CardRules.showing.with { ($0.card.sentAt, $0.card.generation) = (now, 2) }
        .sent

    func name(_ text: String) -> DeviceName {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map { Array($0.utf8) }
        return DeviceName(app: 0, user: parts[0], device: parts[1])
    }

    func holders(_ records: KeyValuePairs<String, CardRecord>, moves: [Int: Int] = [:]) -> CardHolders {
        var (ledger, map) = (StartLedger(app: 0, instance: 1), LargeMap<Int, CardHolders.Move>())
        for (text, record) in records {
            name(text).withParts { ledger.append(user: $0, device: $1, record.storedStatus) }
            ledger.setCard(record.storedCard, at: ledger.count - 1)
        }
        for (former, heir) in moves { map.updateValue(CardHolders.Move(heir: heir), forKey: former) }
        return CardHolders(ledger: ledger, moves: map)
    }

    @Test func aGuestSignsIn() {
        let rows: [(Comment, CardHolders, guest: CardHolders.Holder, user: CardHolders.Holder)] = [
            ("no start", holders([:]), .nobody, .nobody),
            ("another phone", holders(["/other": showing, "alice/other": showing]), .nobody, .nobody),
            ("never a guest", holders(["alice/phone": showing]), .namesake(0), .own(0)),
            ("before the record moves", holders(["/phone": showing]), .own(0), .guest(0)),
            ("after a swipe", holders(["/phone": swiped]), .own(0), .guest(0)),
            ("after the move", holders(["/phone": moved, "alice/phone": showing], moves: [0: 1]), .heir(1), .own(1)),
            ("after a renewal", holders(["/phone": moved, "alice/phone": renewed], moves: [0: 1]), .own(0), .own(1)),
            ("a guest again", holders(["/phone": renewed, "alice/phone": showing], moves: [0: 1]), .own(0), .own(1)),
            (
                "as another", holders(["/phone": moved, "bo/phone": showing], moves: [0: 1]), .heir(1),
                .withdrawnGuest(0)
            ),
        ]
        for (comment, holders, guest, user) in rows {
            #expect(holders.holder(ofCardOn: name("/phone")) == guest, comment)
            #expect(holders.holder(ofCardOn: name("alice/phone")) == user, comment)
        }
    }

    @Test func aReportMayLeaveOutOnlyItsUser() {
        let all = holders(["bo/pad": showing, "alice/phone": showing, "/pad": showing])
        let names = ["alice/phone", "/phone", "bo/phone", "/pad", "alice/pad"]
        #expect(names.map { all.record(namedBy: name($0)) } == [1, 1, nil, 2, nil])
    }

    @Test func aNewNameInherits() {
        let (guestLeft, oldInUse) = (Registry(signedOut: [name("/new")]), Registry(registered: [name("alice/old")]))
        let rows: [(Comment, CardHolders, linked: [String], Registry, Int?)] = [
            ("a sign-in", holders(["/new": showing]), ["/new"], Registry(), 0),
            ("that no token has linked", holders(["/new": showing]), [], Registry(), 0),
            ("a guest's card that a sign-out has ended", holders(["/new": showing]), ["/new"], guestLeft, nil),
            ("its own swipe from before that", holders(["/new": swiped]), ["/new"], guestLeft, 0),
            ("another person's", holders(["/new": swiped]), [], guestLeft, nil),
            ("a reinstall", holders(["alice/old": showing]), ["alice/old"], Registry(), 0),
            ("with new tokens", holders(["alice/old": showing]), [], Registry(), nil),
            ("whose old name is in use", holders(["alice/old": showing]), ["alice/old"], oldInUse, nil),
            ("the latest name", holders(["/old": moved, "alice/old": showing]), ["/old", "alice/old"], Registry(), 1),
            ("a failed start", holders(["/new": CardRecord(.failed(.limited))]), ["/new"], Registry(), nil),
        ]
        for (comment, holders, linked, registry, expected) in rows {
            let names = linked.map(name).map { StartTargets.Recipient(user: $0.user, device: $0.device) }
            #expect(holders.predecessor(of: name("alice/new"), formerNames: names, in: registry) == expected, comment)
        }
    }

    @Test func aNewOwnerFindsTheMoves() {
        let all = holders(["/a": moved, "al/a": showing, "/b": moved, "al/b": renewed, "/c": showing, "al/c": showing])
        #expect((0..<6).map(all.guest(inheritedBy:)) == [nil, 0, nil, nil, nil, nil])
    }
}
