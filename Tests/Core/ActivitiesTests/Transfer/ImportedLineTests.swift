import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// Whether a single `token` or `split` line is imported, skipped or refused.
@Suite struct ImportedLineTests {
    private static let partition: Key = CoreDriver.activity().with(partitionShard: 1)

    private var stadium = Stadium()

    private static func token(
        _ digits: String = "0a", _ change: (inout TransferRecord.Token) -> Void = { _ in }
    ) -> TransferRecord {
        var line = TransferRecord.Token()
        (line.key, line.instance, line.registeredAt) = (CoreDriver.activity(), 1, CoreDriver.start)
        (line.digits, line.user, line.device) = (Array(digits.utf8), Array("ann".utf8), Array("iphone".utf8))
        change(&line)
        return .token(line)
    }

    private static func split(_ key: Key, id: Int64 = CoreDriver.start) -> TransferRecord {
        var line = TransferRecord.Split()
        (line.key, line.id, line.shards) = (key, id, [1, 2])
        return .split(line)
    }

    /// Returns `imported`, `skipped`, or the refusal's code and field.
    private mutating func add(_ record: TransferRecord, isDryRun: Bool = false) throws -> String {
        var options = ImportOptions()
        (options.isDryRun, options.exportedAt) = (isDryRun, CoreDriver.start)
        let input = TransferInput(origin: 1, shard: 0, .restore([(1, record)], options))
        guard case .transfer(.restored(let result))? = stadium.send(.transfer(input)).replies.last else {
            throw Fault(.noAnswer)
        }
        if let fault = result.lines.errors.first?.fault {
            return [fault.code.slug, fault.place].filter { !$0.isEmpty }.joined(separator: " ")
        }
        return result.lines.created == 1 ? "imported" : "skipped"
    }

    @Test mutating func aTokenThatItsDeviceHasReplacedIsSkipped() throws {
        stadium.deliver(Stadium.event("first"))
        stadium.reportToken(of: "ann")
        #expect(try add(Self.token()) == "skipped")
    }

    @Test mutating func onlyATokenFromBeforeASignOutIsSkipped() throws {
        stadium.add([Stadium.fan("ann")])
        stadium.send(.signingOut("ann/iphone", ends: false))
        stadium.wait(60_000)
        #expect(try add(Self.token()) == "skipped")
        #expect(try add(Self.token { $0.registeredAt += 30_000 }) == "imported")
    }

    @Test mutating func aTokenOfALaterInstanceIsRefused() throws {
        stadium.deliver(Stadium.event("first"))
        #expect(try add(Self.token { $0.instance = 5 }) == "bad-field instance")
    }

    @Test mutating func aQuarantinedTokenIsStoredOnce() throws {
        let fault = try #require(TokenFault.allCases.first)
        #expect(try add(Self.token { $0.quarantine = "nonsense" }) == "bad-field quarantine")
        #expect(try add(Self.token { $0.quarantine = fault.name }) == "imported")
        #expect(try add(Self.token()) == "skipped")
        #expect(stadium.driver.disk.keys.count { $0.kind == StoredKind.token.rawValue } == 1)
    }

    @Test(arguments: [false, true]) mutating func aPartitionsLineCountsWhileItIsEmpty(getsToken: Bool) throws {
        var source = Stadium()
        source.deliver(Stadium.event("goal"))
        let states: [TransferRecord] = try source.export().compactMap { line in
            guard case .state(var state) = try TransferRecord(line) else { return nil }
            state.key = Self.partition
            return .state(state)
        }
        let content = try #require(getsToken ? Self.token { $0.key = Self.partition } : states.first)
        #expect(try add(content).hasPrefix("bad-field"))
        for _ in 0..<2 { #expect(try add(Self.split(Self.partition)) == "imported") }
        #expect(try add(content) == "imported")
        #expect(try add(Self.split(Self.partition)) == "skipped")
    }

    @Test mutating func anActivitysSplitCountsOnceAndAnotherIsRefused() throws {
        let key = CoreDriver.activity()
        #expect(try add(Self.split(key), isDryRun: true) == "imported")
        #expect(try add(Self.split(key)) == "imported")
        #expect(try add(Self.split(key)) == "skipped")
        #expect(try add(Self.split(key, id: CoreDriver.start - 1)) == "bad-field activity")
        #expect(try add(Self.token()) == "bad-field activity")
    }
}
