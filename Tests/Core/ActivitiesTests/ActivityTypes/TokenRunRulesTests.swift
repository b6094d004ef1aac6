import CarillonActivityTypes
import Testing
import Wire

/// Every kind of token against every state of its run, which is run 7. The newest instance is 3, and the end of
/// instance 2 is still being delivered.
@Suite struct TokenRunRulesTests {
    /// The columns of `table`.
    private static let states: [(runs: KnownRuns, isOpen: Bool)] = [
        (KnownRuns(latest: .named(7)), true),
        (KnownRuns(latest: .named(7)), false),
        (KnownRuns(latest: .suspended(7)), false),
        (KnownRuns(latest: .named(8), finished: [6, 7]), true),
        (KnownRuns(latest: .named(6), finished: [5]), true),
        (KnownRuns(latest: .suspended(6)), false),
        (KnownRuns(), true),
        (KnownRuns(), false),
    ]

    /// The run is open, has ended, is suspended or is finished. Or it is unknown, while another is open or suspended,
    /// an unnamed one is open, or none is.
    static let table: [(TokenRunRules.Origin, String)] = [
        (.unknown, "                          3   3   wait end wait wait unnamed wait"),
        (.awaited, "                          3   3   3    end wait wait unnamed wait"),
        (.labeled(3), "                       3   3   3    end wait wait unnamed wait"),
        (.labeled(2), "                       end end end  end wait wait unnamed wait"),
        (.registered(in: 1, isOfRun: true), " end end end  end end  end  end     end"),
        (.registered(in: 2, isOfRun: true), " 2   2   2    2   2    2    2       2"),
        (.registered(in: 3, isOfRun: true), " 3   3   3    end 3    3    3       3"),
        (.registered(in: 3, isOfRun: false), "3   3   3    end wait wait unnamed wait"),
        (.registered(in: 4, isOfRun: false), "3   3   wait end wait wait unnamed wait"),
    ]

    @Test(arguments: table) func placement(origin: TokenRunRules.Origin, row: String) {
        let found: [String] = Self.states.map { runs, isOpen in
            switch TokenRunRules(runs: runs, instance: 3, isOpen: isOpen, endingInstance: 2).place(tokenOf: 7, origin) {
            case .join(let instance): String(instance)
            case .end: "end"
            case .wait(.runNotOpen): "wait"
            case .wait(.openRunUnnamed): "unnamed"
            }
        }
        #expect(found == row.split(separator: " ").map(String.init))
    }

    @Test func onlyATokenThatCannotBeOfAnEarlierInstanceReplacesAnother() {
        #expect(TokenRunRules.mayReplace(in: .join(1), .unknown) && TokenRunRules.mayReplace(in: .join(2), .labeled(2)))
        for placement in [TokenPlacement.join(2), .end, .wait(.runNotOpen)] {
            #expect(!TokenRunRules.mayReplace(in: placement, .unknown))
            #expect(!TokenRunRules.mayReplace(in: placement, .awaited))
        }
    }

    @Test(arguments: [KnownRuns.Latest.unnamed, .named(7), .suspended(7)])
    func aPartitionIsToldAndKeepsTheRuns(latest: KnownRuns.Latest) throws {
        let runs = KnownRuns(latest: latest, finished: [5, 6])
        #expect(KnownRuns(runs.memory(of: 2), hasLapsed: false) == runs)
        var feed = PartitionMessage.Feed()
        feed.runs = runs
        let key = try #require(Key(app: "shop", kind: .activity, name: "a")).with(partitionShard: 3)
        #expect(PartitionMessage(PartitionMessage(for: key, splitID: 1, feed: feed).bytes)?.feed == feed)
    }
}
