import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonDevices
@testable import CarillonRows

/// The stored form of records: what is written comes back, whatever else is read gives nil.
@Suite struct EventRecordCodecTests {
    static func record(_ dice: inout Dice) -> EventRecord { EventRecord(fields(&dice)) }

    static func fields(_ dice: inout Dice) -> EventRecordFields {
        let audience = StartAudience(user: [7], device: [8], attributesType: [65], followsChannel: true, fallback: true)
        let payload = (0..<Int(dice.below(200))).map { _ in UInt8(truncatingIfNeeded: dice.next()) }
        let cut = UInt16(dice.below(Int64(payload.count) + 1))
        let originalSequence = dice.next() >> 2
        return EventRecordFields(
            version: Version(epoch: dice.next(), sequence: originalSequence + UInt64(dice.below(9))),
            originalSequence: originalSequence,
            instance: UInt32(dice.between(1, 9)), timestampSeconds: dice.between(0, 1 << 32),
            event: EventKind.allCases[Int(dice.below(3))], important: dice.chance(percent: 50),
            priority: 10, revision: dice.chance(percent: 50) ? dice.below(99) : nil,
            notBeforeMilliseconds: dice.chance(percent: 50) ? WallTime(milliseconds: dice.below(99)) : nil,
            expiresAtMilliseconds: dice.chance(percent: 50) ? WallTime(milliseconds: dice.below(99)) : nil,
            acceptedAtMilliseconds: WallTime(milliseconds: dice.below(99)),
            eventID: [UInt8](repeating: 7, count: Int(dice.below(255))), producer: [1, 2],
            audience: dice.chance(percent: 50) ? audience.packed : [],
            layout: PayloadLayout(
                stampOffset: cut, stampLength: UInt16(payload.count) - cut, stampInsertion: .beforeMembers,
                alertOffset: cut, alertLength: 0), payload: payload,
            lifecycle: dice.chance(percent: 50) ? StoredLifecycle() : nil,
            run: dice.chance(percent: 50) ? dice.next() : nil)
    }

    static func recent(_ dice: inout Dice) -> RecentEvents {
        var recent = RecentEvents()
        for _ in 0..<dice.below(20) {
            let sequence = dice.next()
            recent.append(id: [UInt8](repeating: 3, count: Int(dice.between(1, 64))), sequence: sequence, instance: 2)
            if dice.chance(percent: 50) { recent.settle(sequence, .failed(reason: "BadTopic")) }
        }
        return recent
    }

    @Test func recordsComeBack() {
        var dice = Dice(seed: 1)
        for _ in 0..<300 {
            let fields = Self.fields(&dice)
            let recent = Self.recent(&dice)
            let back = EventRecord.decode(value: EventRecord(fields).value(recent: recent))
            #expect(back?.record.fields == fields && EventRecord(fields).fields == fields)
            #expect(back?.recent == recent)
        }
    }

    @Test func damagedRowsGiveNilOrARecordThatFits() {
        var dice = Dice(seed: 2)
        for _ in 0..<4_000 {
            var row = Self.record(&dice).value(recent: Self.recent(&dice))
            for _ in 0..<dice.between(1, 4) {
                switch dice.below(3) {
                case 0: row[Int(dice.below(Int64(row.count)))] = UInt8(truncatingIfNeeded: dice.next())
                case 1: row.removeLast(Int(dice.between(1, Int64(row.count) - 1)))
                default: row += [UInt8(truncatingIfNeeded: dice.next())]
                }
                if row.count < 2 { break }
            }
            guard let (record, recent) = EventRecord.decode(value: row) else { continue }
            #expect(EventRecord(record.fields) == record)
            #expect(Int(record.layout.stampOffset) + Int(record.layout.stampLength) <= record.payload.count)
            #expect(recent.count <= RecentEvents.countMax && recent.entries.count == recent.count)
        }
    }

    @Test func everyPrefixOfARowIsRefused() {
        var dice = Dice(seed: 3)
        let row = Self.record(&dice).value(recent: Self.recent(&dice))
        for count in 0..<row.count { #expect(EventRecord.decode(value: Array(row[..<count])) == nil) }
    }

    @Test func rowsOfANewerVersionAreRefused() {
        var dice = Dice(seed: 4)
        var row = Self.record(&dice).value(recent: RecentEvents())
        row[0] = EventRecordFields.runLayoutVersion + 1
        #expect(EventRecord.decode(value: row) == nil)
    }

    @Test func smallRowsComeBackAndDamagedOnesDoNotTrap() {
        var dice = Dice(seed: 5)
        for _ in 0..<2_000 {
            let recent = Self.recent(&dice)
            let row = SmallRows.encodeSettlement(recent)
            let back = SmallRows.decodeSettlement(row)
            #expect(back?.map(\.sequence) == recent.entries.filter(\.outcome.isFinal).map(\.sequence))
            #expect(SmallRows.decodeIntent(SmallRows.encodeIntent(originalSequence: 9)) == 9)
            let noise = (0..<Int(dice.below(40))).map { _ in UInt8(truncatingIfNeeded: dice.below(4)) }
            _ = SmallRows.decodeSettlement(noise)
            _ = SmallRows.decodeIntent(noise)
            _ = TokenRow(bytes: noise)
            _ = TokenRow.destination(key: noise, apps: ["": 0])
            _ = ChannelEntry(row: noise, app: 0)
            _ = Coder.decode(noise) { RecentEvents.check(&$0) }
            _ = DeviceRows.decodeTokenKey(noise, apps: ["": 0])
            _ = DeviceRows.decodeToken(key: noise, value: noise, apps: ["": 0])
            _ = DeviceStartRows.decodeStart(key: noise, value: noise)
            _ = DeviceStartRows.decodeTimes(0, key: noise, value: noise, apps: ["": 0])
        }
    }
}
